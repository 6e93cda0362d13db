# SPDX-License-Identifier: MPL-2.0
# Table-driven tests that use no files, sockets or clocks.
chapterd_add_tests(unit "core;proto")
add_subdirectory(client)

# Check the statements of proto/*.md against the protocol vectors, with programs that share no code
# with the project.
foreach(name checker pages reader)
    chapterd_register_test(unit_${name} unit
        /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
endforeach()
