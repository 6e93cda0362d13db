# SPDX-License-Identifier: MPL-2.0
# Table-driven, without files, sockets or clocks; milliseconds.
chapterd_add_tests(unit "core;proto")
if(TARGET client)
    add_subdirectory(client)
endif()
# What proto/*.md says of the vectors, checked by programs that share no code with the project.
foreach(name checker pages reader)
    add_test(NAME unit_${name}
        COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_tests_properties(unit_${name} PROPERTIES LABELS unit
        ENVIRONMENT "PYTHONDONTWRITEBYTECODE=1;LC_ALL=C.UTF-8")
endforeach()
