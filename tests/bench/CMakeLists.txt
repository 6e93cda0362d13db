# SPDX-License-Identifier: MPL-2.0
# The programs that bench.py runs; it finds them beside the daemons' build.
add_executable(limit limit.c limit_store.c limit_write.c limit_receive.c)
target_link_libraries(limit PRIVATE proto PkgConfig::ZMQ PkgConfig::LMDB)
add_executable(probe probe.c)
target_link_libraries(probe PRIVATE proto PkgConfig::ZMQ)

set(slowness 1)
if(CMAKE_C_FLAGS MATCHES "sanitize|coverage")
    set(slowness 4)
endif()

# The whole command in small, so that it cannot rot; the figures of such a run say nothing.
add_test(NAME e2e_bench COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/bench_test.py)
set_tests_properties(e2e_bench PROPERTIES
    LABELS e2e
    RUN_SERIAL TRUE
    TIMEOUT 600
    ENVIRONMENT "CHAPTERD_BIN=${PROJECT_BINARY_DIR}/bin;PYTHONDONTWRITEBYTECODE=1;CHAPTERD_TEST_SLOWNESS=${slowness}")
add_test(NAME e2e_pg_bench
    COMMAND /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/pg.py --members 1000 --changes 3)
get_test_property(e2e_bench ENVIRONMENT environment)
set_tests_properties(e2e_pg_bench PROPERTIES LABELS e2e TIMEOUT 600 ENVIRONMENT "${environment}")
