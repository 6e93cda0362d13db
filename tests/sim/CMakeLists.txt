# SPDX-License-Identifier: MPL-2.0
# The simulator: its own transport, clock, randomness and crash points, everything else is real.
file(GLOB sim_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.c)
set(sim_link_options -Wl,--wrap=crypto_sign_verify_detached
    -Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc)

add_executable(sim ${sim_sources})
target_link_libraries(sim PRIVATE node io core proto PkgConfig::SODIUM)
target_link_options(sim PRIVATE ${sim_link_options})

# The same with the deliberate mistakes of proto/bug.h: the daemon's sources once more.
get_target_property(node_sources node SOURCES)
get_target_property(core_sources core SOURCES)
get_target_property(io_sources io SOURCES)
list(FILTER io_sources EXCLUDE REGEX "/(sandbox[a-z_]*|clock|fault)\\.c$") # the simulator has its own
set(bugs_sources ${node_sources} ${core_sources} ${io_sources})
add_executable(sim_bugs ${sim_sources} ${bugs_sources})
target_compile_definitions(sim_bugs PRIVATE CHAPTERD_BUGS)
# Else clang-tidy reads each of these files twice, and editors may take the wrong form.
set_target_properties(sim_bugs PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
target_link_libraries(sim_bugs PRIVATE proto PkgConfig::LMDB PkgConfig::SODIUM
    UNISTRING::UNISTRING PkgConfig::ZSTD m)
target_link_options(sim_bugs PRIVATE ${sim_link_options})

# Seeds by the program that is shipped otherwise, files that once failed, and the mistakes.
# With sanitizers a run costs ten times as much.
set(sim_seeds 400)
if(CMAKE_C_FLAGS MATCHES "sanitize|coverage")
    set(sim_seeds 150)
endif()
add_test(NAME sim_seeds COMMAND sim --seeds ${sim_seeds})
file(GLOB sim_cases CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/cases/*.plan)
add_test(NAME sim_cases COMMAND sim --case ${sim_cases})
add_test(NAME sim_again COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/again_test.sh $<TARGET_FILE:sim>
    $<TARGET_FILE:chapterd>)
set_tests_properties(sim_seeds sim_cases sim_again PROPERTIES LABELS sim TIMEOUT 900)
if(CMAKE_C_FLAGS MATCHES "sanitize|coverage")
    set_target_properties(sim_bugs PROPERTIES EXCLUDE_FROM_ALL TRUE)
else()
    add_test(NAME sim_bugs COMMAND sim_bugs --bugs --seeds 2500)
    set_tests_properties(sim_bugs PROPERTIES LABELS long TIMEOUT 1800)
endif()
