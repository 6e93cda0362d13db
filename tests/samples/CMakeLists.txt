# SPDX-License-Identifier: MPL-2.0
chapterd_register_test(samples unit /usr/bin/python3 ${CMAKE_CURRENT_SOURCE_DIR}/samples_test.py)
