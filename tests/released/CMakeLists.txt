# SPDX-License-Identifier: MPL-2.0
# Check that the daemon opens a store of each released format.
chapterd_register_test(released e2e /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/released_test.py)
set_tests_properties(released PROPERTIES TIMEOUT 300)
foreach(name erasure history members)
    chapterd_register_test(released_${name} e2e
        /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_tests_properties(released_${name} PROPERTIES TIMEOUT 300)
endforeach()
