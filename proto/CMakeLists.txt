# SPDX-License-Identifier: MPL-2.0
# What both programs speak: encoding, records, heads, digests, tokens.
file(GLOB sources CONFIGURE_DEPENDS *.c)
add_library(proto STATIC ${sources})
target_link_libraries(proto PUBLIC ${CHAPTERD_MSGPACK} PkgConfig::SODIUM UNISTRING::UNISTRING)
