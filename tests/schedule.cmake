# SPDX-License-Identifier: MPL-2.0
# Decides which tests .ci/run also runs with sanitizers, and which start first or run alone.  Each
# list holds patterns that match whole names of tests.  README.md explains the labels.

# Long series and benchmarks, which only .ci/run --full and tests/run --full run.
set(long_tests "e2e_.*bench" sim_large "sim_bugs.*" e2e_churn_test e2e_strangers_test_slow
    e2e_big_year_test_slow)

# These slow tests take too much processor time for each change.  --full runs them with the others.
set(costly_tests "e2e_(doubts_size|model|catch_up|pg_once)_test"
    "e2e_(demo|import|outsider|applications_unmerge|applications_unmerge_restore)_test_slow")

# These never run with sanitizers.  The first group checks scripts and documents.  The others mostly
# wait, measure the use of resources or check what is displayed.
set(unsanitized_tests style samples "unit_(checker|pages|reader)" ".*bench"
    "golden_(fields|languages|links|manpage|presets|service|version)_test"
    "e2e_(claims|commands|demo|doubts_size|explain|group|guides|idle|keys|moves|operator)_test.*"
    "e2e_(readme|terminal|tiers|trust|long_line|model|unreachable|upgrade|upgrade_older)_test.*"
    "e2e_(api_generated|api_recipes|big_year|building|container|newcomer)_test.*"
    "e2e_web_(actions|days|doubts|download|federation|frame|guides|held|import|member)_test"
    "e2e_web_(problems|proxy|settings|signin|table|year)_test.*")

# With sanitizers, .ci/run runs the tests in C that are not slow, and these.  They bring data from a
# file, a client or a peer to a parser.  --full adds the others.
set(sanitized_tests "fuzz_.*" released "released_(erasure|members)" golden_cli
    "e2e_(hostile|strangers|input|packed|faults|epoch|resume|behind_proxy|feeds|redo)_test"
    "e2e_(import|import_header|import_languages|import_steps|text_files)_test"
    "e2e_(workbook|spreadsheet|source|config|library|metrics|pg|backups)_test"
    "e2e_(api|api_changes|api_members|web|web_server|bulk|member_table)_test"
    "e2e_(days|transfers|erase|dissolve|seats|doctor|versions|gate|merge)_test"
    e2e_input_test_slow)

# .ci/run runs these slow tests only with sanitizers.  Each makes the same checks in both builds.
set(sanitized_only_tests "fuzz_(list|sheet)" store_transport_many
    "e2e_(hostile_peer|source_fetch|silence)_test" "e2e_(hostile|spreadsheet)_test_slow")

# These tests in C take long with sanitizers, so only --full runs them that way.  Smaller tests reach
# the same modules.
set(heavy_tests "sim_(again|applications|cases|dissolutions|replacements|transfer_grid)"
    "store_(erase|first_use|history_expiry|jobs|model|search_index|work)")

# These measure speed or overload the machine, so they run alone.
set(serial_tests "e2e_(churn|doubts_size|hostile_peer|parents|size)_test" e2e_strangers_test_slow
    e2e_bench e2e_big_year_test_slow)

# The longest tests start first, so that none of them is left to run alone at the end.
set(longest_tests store_power store_transport_line "e2e_(explain|epoch|import|operator)_test_slow"
    "e2e_(silence|long_line|idle|pg_stalls|unreachable|crash|quiet|resume|slow_status)_test"
    e2e_hq_keys_test_slow e2e_hq_keys_recovery_test "e2e_(upgrade|upgrade_older)_test"
    "e2e_(guides|behind_proxy|demo|trust|web_year|web_member|web_federation|web_days)_test")

# is_listed(name list): set "listed" to whether a pattern of that list matches the name.
function(is_listed name list)
    set(listed FALSE PARENT_SCOPE)
    foreach(pattern IN LISTS ${list})
        if(name MATCHES "^${pattern}$")
            set(listed TRUE PARENT_SCOPE)
        endif()
    endforeach()
endfunction()

# schedule_test(name labels): give a test its labels and its place in a run.
function(schedule_test name labels)
    foreach(list long costly unsanitized sanitized sanitized_only heavy serial longest)
        is_listed(${name} ${list}_tests)
        set(${list} ${listed})
    endforeach()
    if(long)
        list(APPEND labels long)
    endif()
    if(costly)
        list(APPEND labels costly)
    endif()
    if(unsanitized)
        list(APPEND labels unsanitized)
    elseif(sanitized_only)
        list(APPEND labels ci-sanitized sanitized-only)
    elseif(sanitized OR (labels MATCHES "^(unit|store|sim)$" AND NOT heavy))
        list(APPEND labels ci-sanitized)
    endif()

    # Tests of daemons often wait, so they start before the short tests that keep a core busy.
    set(cost 0)
    if(longest)
        set(cost 200)
    elseif(name MATCHES "^(e2e|golden|sim)_")
        set(cost 100)
    endif()
    set_tests_properties(${name} PROPERTIES LABELS "${labels}" RUN_SERIAL ${serial} COST ${cost})
endfunction()
