# SPDX-License-Identifier: MPL-2.0
# These tests use a real LMDB database in a temporary directory and real sockets on 127.0.0.1.
chapterd_add_tests(store "program;node;transport;io;core;proto" store_power store_transport_many)
