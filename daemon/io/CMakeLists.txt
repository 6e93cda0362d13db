# SPDX-License-Identifier: MPL-2.0
# `io` holds the store, the key files and the platform code.  `transport` is a separate library
# because the simulator replaces it with its own.
file(GLOB sources CONFIGURE_DEPENDS *.c proxy/*.c store/*.c)
add_library(io STATIC ${sources})
target_link_libraries(io PUBLIC proto LMDB::LMDB PRIVATE UNISTRING::UNISTRING)
if(TARGET PkgConfig::SECCOMP)
    target_link_libraries(io PRIVATE PkgConfig::SECCOMP)
    target_compile_definitions(io PUBLIC CHAPTERD_HAVE_SECCOMP)
endif()

file(GLOB sources CONFIGURE_DEPENDS transport/*.c)
add_library(transport STATIC ${sources})
target_link_libraries(transport PUBLIC io proto PkgConfig::ZMQ PRIVATE PkgConfig::CZMQ
    ${CMAKE_DL_LIBS})
