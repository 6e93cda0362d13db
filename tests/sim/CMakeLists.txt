# SPDX-License-Identifier: MPL-2.0
# The simulator runs the daemon's code with a simulated network, clock, randomness and crashes.
file(GLOB sim_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/sim_*.c)
list(APPEND sim_sources ${PROJECT_SOURCE_DIR}/daemon/io/transport/backoff.c)
set(sim_link_options -Wl,--wrap=crypto_sign_detached,--wrap=crypto_sign_verify_detached
    -Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=statx,--wrap=fstatfs,--wrap=ioctl)

# The fuzzer of a whole node uses these objects too.
add_library(simulator OBJECT ${sim_sources})
target_link_libraries(simulator PUBLIC node io core proto PkgConfig::SODIUM PkgConfig::ZMQ)
target_link_options(simulator PUBLIC ${sim_link_options})
add_executable(sim sim.c)
target_link_libraries(sim PRIVATE simulator)

# sim_bugs is the simulator with the deliberate bugs of proto/bug.h.  It compiles the daemon's
# sources a second time, so it is built only on request.
get_target_property(node_sources node SOURCES)
get_target_property(core_sources core SOURCES)
get_target_property(io_sources io SOURCES)
list(FILTER io_sources EXCLUDE REGEX "/(sandbox[a-z_]*|clock|fault)\\.c$") # the simulator has its own
set(bugs_sources ${node_sources} ${core_sources} ${io_sources})
add_executable(sim_bugs EXCLUDE_FROM_ALL sim.c ${sim_sources} ${bugs_sources})
target_compile_definitions(sim_bugs PRIVATE CHAPTERD_BUGS)
set_source_files_properties(sim.c PROPERTIES
    COMPILE_DEFINITIONS SIM_CASES="${CMAKE_CURRENT_SOURCE_DIR}/cases")
# Otherwise clang-tidy would check each of these files twice, and editors might use the wrong flags.
set_target_properties(sim_bugs PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
target_link_libraries(sim_bugs PRIVATE proto LMDB::LMDB PkgConfig::SODIUM
    UNISTRING::UNISTRING PkgConfig::ZMQ PkgConfig::ZSTD m)
target_link_options(sim_bugs PRIVATE ${sim_link_options})

# .ci/run runs more seeds of each kind.
chapterd_register_test(sim_seeds sim sim --seeds 50)
chapterd_register_test(sim_dissolutions sim sim --dissolutions --seeds 12)
chapterd_register_test(sim_applications sim sim --applications --seeds 25)
chapterd_register_test(sim_replacements sim sim --replacements --seeds 25)
chapterd_register_test(sim_combined sim
    sim --applications --dissolutions --replacements --restores --seeds 10)
# Each file in cases/ is a plan that once failed.
file(GLOB sim_cases CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/cases/*.plan)
chapterd_register_test(sim_cases sim sim --case ${sim_cases})
chapterd_register_test(sim_again sim
    ${CMAKE_CURRENT_SOURCE_DIR}/again_test.sh $<TARGET_FILE:sim> $<TARGET_FILE:chapterd>)
chapterd_register_test(sim_transfer_grid sim
    ${CMAKE_CURRENT_SOURCE_DIR}/transfer_grid_test.sh $<TARGET_FILE:sim>)
set_tests_properties(sim_seeds sim_dissolutions sim_applications sim_replacements sim_combined
    sim_cases sim_again sim_transfer_grid PROPERTIES TIMEOUT 900)

# 500 nodes take minutes, so README.md has that command.
if(NOT instrumented)
    chapterd_register_test(sim_large "sim;slow" sim --large 150)
    set_tests_properties(sim_large PROPERTIES TIMEOUT 900)
endif()

# Check that the simulator catches every deliberate bug.
if(NOT instrumented)
    chapterd_register_test(sim_bugs_build "sim;slow"
        ${CMAKE_COMMAND} --build ${PROJECT_BINARY_DIR} --target sim_bugs --parallel 2)
    chapterd_register_test(sim_bugs "sim;slow" sim_bugs --bugs --seeds 2500)
    set_tests_properties(sim_bugs_build PROPERTIES FIXTURES_SETUP sim_bugs)
    set_tests_properties(sim_bugs PROPERTIES FIXTURES_REQUIRED sim_bugs)
    set_tests_properties(sim_bugs_build sim_bugs PROPERTIES TIMEOUT 1800)
endif()
