# SPDX-License-Identifier: MPL-2.0
# Compare the programs' output with the files in expected/.  After an intended change, build the
# target update-golden to rewrite those files.
list(APPEND test_environment CHAPTERD_SERVICE=${PROJECT_BINARY_DIR}/daemon/chapterd.service)
chapterd_register_test(golden_cli golden /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/golden_test.py)
add_custom_target(update-golden
    COMMAND ${CMAKE_COMMAND} -E env ${test_environment} CHAPTERD_UPDATE_GOLDEN=1
        /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/golden_test.py
    COMMAND ${CMAKE_COMMAND} -E env CHAPTERD_UPDATE_GOLDEN=1 sh ${CMAKE_CURRENT_SOURCE_DIR}/alarms_test.sh
    DEPENDS chapterd chapterctl USES_TERMINAL)
file(GLOB golden_scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.sh)
foreach(script IN LISTS golden_scripts)
    get_filename_component(name ${script} NAME_WE)
    chapterd_register_test(golden_${name} golden sh ${script})
endforeach()
