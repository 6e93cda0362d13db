# SPDX-License-Identifier: MPL-2.0
# End-to-end tests run real daemons over real sockets.  Each NAME_test.py is the test e2e_NAME_test.
# A file runs in full by default unless it is in slow_files, or has a list quick_NAME or slow_NAME.
# A case that needs a release before the last one must be slow, because those take long to build.

# These files run only with tests/run --full.
set(slow_files merger churn claims crash hostile_peer idle long_line outside parents pg_once pg_stalls
    api_generated container host model gate_model source_fetch hq_keys_recovery catch_up
    applications_many applications_unmerge_upgrade first_number links_upgrade upgrade_older
    dissolve_aftermath pg_chapters pg_classes same_answer silence size trouble unreachable upgrade
    web_actions web_applications web_classes web_days web_doubts web_download web_federation web_frame
    web_import web_member web_merge web_new_year web_problems web_proxy web_settings web_signin
    web_held web_review web_source web_table web_calm web_election one_restore doubts_size)

# Only the listed cases of these files run by default.  The others form e2e_NAME_test_slow.
set(quick_api_changes test_a_copy_stays_equal test_long_polling)
set(quick_api_recipes test_curl_from_cron)
set(quick_applications_edges test_undo test_erasure_report)
set(quick_applications_unmerge test_every_pair_of_answers)
set(quick_applications_unmerge_class test_an_approval_during_the_merge)
set(quick_applications_unmerge_erase test_the_other_person_is_not_taken_for_the_erased_one)
set(quick_applications_unmerge_restore test_every_pair_of_answers
    test_a_backup_older_than_the_members)
set(quick_backup_download test_who_may_download)
set(quick_big_year test_a_backup_after_a_count_of_everyone)
set(quick_clock test_a_chapter_that_starts_ahead_loses_nothing test_hq_a_month_ahead_opens_nothing)
set(quick_days test_a_day_with_dues test_a_roll)
set(quick_demo test_short_form test_a_daemon_is_killed test_default_output_on_a_terminal
    test_a_cut_keeps_tables_apart)
set(quick_dissolve test_a_closure_purges_every_node)
set(quick_doctor test_rights_of_files test_a_port_that_is_closed test_from_outside)
set(quick_doubts test_a_healthy_federation_has_no_row test_each_fault_gives_one_row)
set(quick_dues test_withdrawing test_changing_rates test_expired_members_are_reported
    test_voters_and_quorum test_money)
set(quick_epoch test_a_lost_disk test_backup_and_restore test_an_old_copy_is_healed)
set(quick_erase test_canary_erased test_compact)
set(quick_erase_reach test_a_chapter_is_restored test_what_remains)
set(quick_erase_restore test_hq_does_not_wait_for_the_chapter test_the_receiver_knows_of_the_erasure)
set(quick_explain test_all_well_everywhere test_unknown_and_not_yet_here test_behind)
set(quick_faults test_absent_chapter_catches_up_cheaply test_hq_away test_clone_is_seen_and_frozen)
set(quick_gate test_a_number_has_one_member test_writes_between_a_plan_and_its_changes
    test_imports_take_turns test_older_facts)
set(quick_hostile test_a_tap_reads_nothing test_nonsense_at_the_control_socket)
set(quick_hq_keys test_online_chapters_follow)
set(quick_import test_separators_and_marks test_encodings test_modes test_an_export_comes_back
    test_rejected_rows_can_be_mended)
set(quick_merge test_by_hand test_on_arrival)
set(quick_input test_rows_that_cannot_be_taken test_values_and_words test_tokens)
set(quick_keys test_of_a_chapter test_of_hq test_by_the_recovery_key)
set(quick_moves test_hq_moves test_a_chapter_moves)
set(quick_operator test_for_good_is_asked_for test_own_members_lead
    test_wait_for_feeds_that_the_roster_names)
set(quick_outsider test_issued test_released test_amounts test_altered)
set(quick_pg test_tables_and_proof)
set(quick_pg_lists test_views_wait_for_the_whole_copy)
set(quick_shut_out test_revoked)
set(quick_source test_an_unchanged_list_writes_nothing test_a_doubtful_list_stops
    test_the_schedule_and_what_hq_sees)
set(quick_spreadsheet test_cells_of_a_workbook test_cells_of_libreoffice test_which_sheet
    test_files_of_other_kinds test_bounds test_memory)
set(quick_privacy test_preset)
set(quick_strangers test_more_strangers_than_descriptors)
set(quick_terminal test_a_list_at_80_columns test_tables_align_and_fit test_colours test_watch)
set(quick_tiers test_narrowed_and_widened test_who_sees)
set(quick_transfers test_there_and_back test_there_and_back_through_former_nodes
    test_to_a_former_node_and_back test_refused_withdrawn_erased)
set(quick_trust test_revoked test_who_was_away_goes_back test_suspended test_approved
    test_invitation_revoked test_quotas test_size_alarm_outlasts_further_changes
    test_size_alarm_outlasts_changes_at_hq test_edited)
set(quick_voters test_review_and_list)
set(quick_web_year test_a_secretarys_year)

# Only the listed cases of these files form e2e_NAME_test_slow.
set(slow_homes test_a_date_that_version_1_8_opened)
set(slow_import_paid test_lists_go_on_after_an_upgrade)
set(slow_import_changes test_edits_under_an_older_version
    test_notes_that_an_older_version_has_ignored)
set(slow_own_fields test_marks_under_the_old_name_hold)
set(slow_seats test_a_full_shelf_comes_in_pages)
set(slow_undated test_an_upgrade_changes_nobody)

function(add_e2e_test name labels file)
    chapterd_register_test(e2e_${name} "${labels}" /usr/bin/python3 ${file} ${ARGN})
    set_tests_properties(e2e_${name} PROPERTIES TIMEOUT 600)
endfunction()

file(GLOB files CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.py)
foreach(file IN LISTS files)
    string(REGEX REPLACE ".*/(.*)_test\\.py$" "\\1" name ${file})
    if(name IN_LIST slow_files)
        add_e2e_test(${name}_test "e2e;slow" ${file})
    elseif(DEFINED slow_${name})
        add_e2e_test(${name}_test e2e ${file} --except ${slow_${name}})
        add_e2e_test(${name}_test_slow "e2e;slow" ${file} ${slow_${name}})
    else()
        add_e2e_test(${name}_test e2e ${file} ${quick_${name}})
        if(DEFINED quick_${name})
            add_e2e_test(${name}_test_slow "e2e;slow" ${file} --except ${quick_${name}})
        endif()
    endif()
endforeach()

# e2e_set(property value test...): set a property of several tests.
function(e2e_set property value)
    list(TRANSFORM ARGN PREPEND e2e_)
    set_tests_properties(${ARGN} PROPERTIES ${property} ${value})
endfunction()

# These have 86 daemons, and their own timeouts add up to more than the usual limit.
e2e_set(TIMEOUT 900 churn_test size_test doubts_size_test)
e2e_set(TIMEOUT 1800 big_year_test_slow)
if(CMAKE_C_FLAGS MATCHES "sanitize")
    # Importing long lists with sanitizers takes minutes on a busy machine.
    e2e_set(TIMEOUT 1200 import_test_slow)
endif()

# This test links against the library built here, so it needs the same compiler and sanitizers.
set_property(TEST e2e_outside_test APPEND PROPERTY ENVIRONMENT
    "CHAPTERD_BUILD=${PROJECT_BINARY_DIR}" "CFLAGS=${CMAKE_C_FLAGS}" "CC=${CMAKE_C_COMPILER}")

# The tests run these programs from the same directory as chapterd.
function(add_e2e_program name)
    add_executable(${name} ${name}.c)
    target_link_libraries(${name} PRIVATE ${ARGN})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
endfunction()
add_e2e_program(fit_marker io proto)
add_e2e_program(import_page client)
add_e2e_program(keep_copy chapterd::client)
add_e2e_program(use_library chapterd::client)
add_e2e_program(skip_example PkgConfig::CMOCKA)

# The tests load these libraries with LD_PRELOAD.  They are built without sanitizers, because they
# are called before the sanitizers' runtime has started.
foreach(name clocks machine meddle names strike)
    add_library(${name} MODULE ${name}.c)
    set_target_properties(${name} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
    target_compile_options(${name} PRIVATE -fno-sanitize=all)
    target_link_options(${name} PRIVATE -fno-sanitize=all)
endforeach()
target_link_libraries(clocks PRIVATE ${CMAKE_DL_LIBS})
target_link_libraries(meddle PRIVATE ${CMAKE_DL_LIBS})
