# SPDX-License-Identifier: MPL-2.0
# Check that the daemon opens a store of each released format.
chapterd_register_test(released e2e /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/released_test.py)
set_tests_properties(released PROPERTIES TIMEOUT 300)
chapterd_register_test(released_history e2e
    /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/history_test.py)
set_tests_properties(released_history PROPERTIES TIMEOUT 300)
