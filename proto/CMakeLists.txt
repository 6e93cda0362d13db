# SPDX-License-Identifier: MPL-2.0
# The code that the daemon and its clients share.  This folder has the replication protocol, members/
# has the formats and rules of membership, and base/ has utilities that know of neither.
file(GLOB sources CONFIGURE_DEPENDS *.c base/*.c members/*.c)
add_library(proto STATIC ${sources})
target_link_libraries(proto PUBLIC ${CHAPTERD_MSGPACK} PkgConfig::SODIUM UNISTRING::UNISTRING)
