# SPDX-License-Identifier: MPL-2.0
# bench.py looks for these programs in the build directory of the daemon.
add_executable(limit limit.c limit_store.c limit_write.c limit_receive.c)
target_link_libraries(limit PRIVATE proto PkgConfig::ZMQ LMDB::LMDB)
add_executable(probe probe.c)
target_link_libraries(probe PRIVATE proto)
pkg_check_modules(PQ QUIET IMPORTED_TARGET libpq>=14)
if(PQ_FOUND)
    add_executable(probe_pg probe_pg.c)
    target_link_libraries(probe_pg PRIVATE PkgConfig::PQ)
endif()

# Run the benchmarks on tiny inputs to check that they still work.  The figures are not checked.
chapterd_register_test(e2e_bench "e2e;slow"
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/bench_test.py)
chapterd_register_test(e2e_pg_bench "e2e;slow"
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/pg.py --members 1000 --changes 3)
chapterd_register_test(e2e_edits_bench "e2e;slow"
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/edits.py --members 300 --edits 1 --pause 0)
chapterd_register_test(e2e_dry_run_bench "e2e;slow"
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/dry_run.py ${CMAKE_BINARY_DIR}/bin
    ${CMAKE_BINARY_DIR}/bin --rows 300 --runs 1 --layouts standard windows-1252)
chapterd_register_test(e2e_imports_bench "e2e;slow"
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/imports.py ${CMAKE_BINARY_DIR}/bin
    ${CMAKE_BINARY_DIR}/bin --rows 300 --runs 1)
chapterd_register_test(e2e_counts_bench "e2e;slow"
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/counts.py ${CMAKE_BINARY_DIR}/bin
    ${CMAKE_BINARY_DIR}/bin --people 200 --runs 1)
chapterd_register_test(e2e_applications_bench "e2e;slow"
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/applications.py --people 1500 --chapters 2)
chapterd_register_test(e2e_year_bench "e2e;slow"
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/year.py --people 280 560)
# This list has several pages.
chapterd_register_test(e2e_voters_bench "e2e;slow"
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/voters.py --people 9000 --chapters 2 --runs 1)
chapterd_register_test(unit_commands_bench unit
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/commands.py --check)
set_tests_properties(e2e_bench e2e_pg_bench PROPERTIES TIMEOUT 600)
