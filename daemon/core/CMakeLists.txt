# SPDX-License-Identifier: MPL-2.0
# Pure decisions: links proto and nothing that has a clock, a file or a socket.
file(GLOB sources CONFIGURE_DEPENDS *.c)
add_library(core STATIC ${sources})
target_link_libraries(core PUBLIC proto)
