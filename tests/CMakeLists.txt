# SPDX-License-Identifier: MPL-2.0
# README.md in this directory describes the kinds of tests, their labels and how they are scheduled.

# cmocka 2 deprecates assert_in_range(), but cmocka 1 lacks its successors.
add_compile_definitions(CMOCKA_DISABLE_DEPRECATION_WARNINGS)

# Instrumented programs are slower, so the Python tests multiply their timeouts by "slowness".
set(instrumented FALSE)
set(slowness 1)
if(CMAKE_C_FLAGS MATCHES "sanitize|coverage")
    set(instrumented TRUE)
    set(slowness 4)
endif()
set(test_environment LC_ALL=C.UTF-8 PYTHONPYCACHEPREFIX=${PROJECT_BINARY_DIR}/pycache
    CHAPTERD_BIN=${PROJECT_BINARY_DIR}/bin JOURNAL_STREAM= CHAPTERD_TEST_SLOWNESS=${slowness}
    http_proxy= https_proxy= HTTPS_PROXY= all_proxy= ALL_PROXY= no_proxy= NO_PROXY=)

include(schedule.cmake)

# chapterd_register_test(name labels command...): register a command with ctest.
function(chapterd_register_test name labels program)
    if(TARGET ${program}) # add_test() does this only for the first word of a command
        set(program ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:${program}>)
    endif()
    add_test(NAME ${name} COMMAND ${PROJECT_SOURCE_DIR}/tests/timed ${program} ${ARGN})
    set_tests_properties(${name} PROPERTIES ENVIRONMENT "${test_environment}" SKIP_RETURN_CODE 77)
    schedule_test(${name} "${labels}")
endfunction()

# chapterd_add_tests(label libraries): build and register each *_test.c in the current directory.
# For example, feed_test.c becomes the test <label>_feed.  Further arguments name slow tests.
add_custom_target(units) # builds only the unit tests
function(chapterd_add_tests label libraries)
    file(GLOB sources CONFIGURE_DEPENDS *_test.c)
    foreach(source IN LISTS sources)
        get_filename_component(name ${source} NAME_WE)
        string(REGEX REPLACE "(.*)_test$" "${label}_\\1" name ${name})
        add_executable(${name} ${source})
        if(label STREQUAL unit)
            add_dependencies(units ${name})
        endif()
        target_link_libraries(${name} PRIVATE ${libraries} PkgConfig::CMOCKA)
        # The tests read protocol vectors and examples from the source tree.
        target_compile_definitions(${name} PRIVATE CHAPTERD_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
        if(name IN_LIST ARGN)
            chapterd_register_test(${name} "${label};slow" ${name})
        else()
            chapterd_register_test(${name} ${label} ${name})
        endif()
        # cmocka exits with 0 after a skip.  That must not count as a pass (see skips.h).
        set_tests_properties(${name} PROPERTIES FAIL_REGULAR_EXPRESSION " SKIPPED ")
    endforeach()
endfunction()

chapterd_register_test(style unit ${PROJECT_SOURCE_DIR}/tests/style --build ${PROJECT_BINARY_DIR})

foreach(directory samples unit store sim golden e2e released fuzz bench)
    add_subdirectory(${directory})
endforeach()
