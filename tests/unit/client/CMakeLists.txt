# SPDX-License-Identifier: MPL-2.0
# Test the parts of chapterctl that need no daemon.
chapterd_add_tests(unit "client")
# unit_csv measures its memory use, and AddressSanitizer retains 256 MiB of freed memory by default.
if(CMAKE_C_FLAGS MATCHES "sanitize")
    set_property(TEST unit_csv APPEND PROPERTY ENVIRONMENT "ASAN_OPTIONS=quarantine_size_mb=1")
endif()
