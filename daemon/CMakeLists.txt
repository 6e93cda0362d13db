# SPDX-License-Identifier: MPL-2.0
add_subdirectory(core)
add_subdirectory(io)

# The layers, from top to bottom.  A layer calls only the layers below it.
set(layers upgrade control audit applications erasure dissolution transfers governance held recovery hq
    days members gate own sync records trust turn)
list(TRANSFORM layers APPEND /*.c OUTPUT_VARIABLE patterns)

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS control/diagnosis/alarm_codes.txt)
file(STRINGS control/diagnosis/alarm_codes.txt rows REGEX "^[a-z]")
list(TRANSFORM rows REPLACE "^([a-z-]+) \\| ([a-z]+)[ or]*([a-z]*).*" [[{ "\1", "\2", "\3" }]])
list(JOIN rows ",\n" rows)
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/daemon/control/alarm_levels.h CONTENT "${rows}\n")

# `node` calls transport.h but links no transport: the final program chooses one.
file(GLOB sources CONFIGURE_DEPENDS *.c control/*/*.c ${patterns})
add_library(node STATIC ${sources})
target_link_libraries(node PUBLIC core io proto PkgConfig::ZSTD PRIVATE UNISTRING::UNISTRING m)

# The commands of chapterd are a library without main, so that tests can link them.
file(GLOB sources CONFIGURE_DEPENDS program/*.c program/host/*.c)
list(FILTER sources EXCLUDE REGEX "/main\\.c$")
add_library(program STATIC ${sources})
target_link_libraries(program PUBLIC node PRIVATE PkgConfig::CZMQ PkgConfig::JANSSON)

add_executable(chapterd program/main.c)
target_link_libraries(chapterd PRIVATE program transport)
set_target_properties(chapterd PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
install(TARGETS chapterd)
chapterd_manual(daemon/doc/chapterd.8.md)
configure_file(chapterd.service.in chapterd.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/chapterd.service DESTINATION lib/systemd/system)
include(package/host/units.cmake)
chapterd_host_units(${CMAKE_CURRENT_BINARY_DIR}/host-units)
install(DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/host-units/ DESTINATION lib/systemd/system)
install(FILES package/chapterd.sysusers DESTINATION lib/sysusers.d RENAME chapterd.conf)
install(FILES package/chapterd.tmpfiles DESTINATION lib/tmpfiles.d RENAME chapterd.conf)
