# SPDX-License-Identifier: MPL-2.0
# End to end: real daemons over real sockets.  One at a time, they use both cores, but for those
# that mostly wait.
set(slowness 1)
if(CMAKE_C_FLAGS MATCHES "sanitize|coverage")
    set(slowness 4)
endif()
file(GLOB e2e_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.py)
foreach(test IN LISTS e2e_tests)
    get_filename_component(name ${test} NAME_WE)
    add_test(NAME e2e_${name} COMMAND /usr/bin/python3 ${test})
    set_tests_properties(e2e_${name} PROPERTIES
        LABELS e2e
        RUN_SERIAL TRUE
        TIMEOUT 600
        ENVIRONMENT "CHAPTERD_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1;CHAPTERD_TEST_SLOWNESS=${slowness}")
endforeach()

add_executable(fit_marker fit_marker.c)
target_link_libraries(fit_marker PRIVATE io proto)
set_target_properties(fit_marker PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

add_executable(import_page import_page.c)
target_link_libraries(import_page PRIVATE client)
set_target_properties(import_page PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

foreach(name keep_copy use_library)
    add_executable(${name} ${name}.c)
    target_link_libraries(${name} PRIVATE chapterd::client)
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
endforeach()

foreach(name strike meddle clocks)
    add_library(${name} MODULE ${name}.c)
    set_target_properties(${name} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
    # It is called before the sanitizers' library has begun.
    target_compile_options(${name} PRIVATE -fno-sanitize=all)
    target_link_options(${name} PRIVATE -fno-sanitize=all)
endforeach()
target_link_libraries(meddle PRIVATE ${CMAKE_DL_LIBS})

add_library(names MODULE names.c)
set_target_properties(names PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
target_compile_options(names PRIVATE -fno-sanitize=all)
target_link_options(names PRIVATE -fno-sanitize=all)

# A tenth of its cycles where each costs some times more; all of them run without sanitizers.
if(CMAKE_C_FLAGS MATCHES "sanitize")
    set_property(TEST e2e_crash_test APPEND PROPERTY ENVIRONMENT CHAPTERD_CRASH=0.1)
    # It reads and writes long lists, which takes minutes there on a busy machine.
    set_tests_properties(e2e_import_test PROPERTIES TIMEOUT 1200)
endif()

# The real size, and waits of their own for what heals: longer than the others at the worst.
set_tests_properties(e2e_size_test e2e_churn_test PROPERTIES TIMEOUT 900)
foreach(name browser check claims commands completion config days demo doctor epoch erase explain
        export feeds group idle input keys lists metrics moves operator packed pg pg_once readme redo
        rejects removals report review seats silence spreadsheet terminal tiers transfers trouble
        trust undo unreachable watchdog web)
    set_tests_properties(e2e_${name}_test PROPERTIES RUN_SERIAL FALSE)
endforeach()

# It links what was built here, with the sanitizers that are in it.
set_property(TEST e2e_outside_test APPEND PROPERTY ENVIRONMENT
    "CHAPTERD_BUILD=${PROJECT_BINARY_DIR}" "CFLAGS=${CMAKE_C_FLAGS}" "CC=${CMAKE_C_COMPILER}")

# Those that wait longest begin first, so that none is left to wait alone at the end.
foreach(name explain idle silence terminal tiers unreachable)
    set_tests_properties(e2e_${name}_test PROPERTIES COST 100)
endforeach()
