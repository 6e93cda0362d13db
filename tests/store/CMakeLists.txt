# SPDX-License-Identifier: MPL-2.0
# These tests use a real LMDB database in a temporary directory and real sockets on 127.0.0.1.
chapterd_add_tests(store "program;node;transport;io;core;proto")
# store_power spends most of its time waiting for the disk.
set_property(TEST store_power APPEND PROPERTY LABELS slow)
set_tests_properties(store_power PROPERTIES COST 100)
