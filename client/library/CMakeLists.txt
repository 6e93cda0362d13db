# SPDX-License-Identifier: MPL-2.0
# Build libchapterd-client (chapterd/client.h), which chapterctl and third-party programs link.
file(GLOB sources CONFIGURE_DEPENDS *.c)
foreach(name base/mp base/mp_fields base/mp_map base/mp_write base/status
        digest envelope head record text wire_read zmtp)
    list(APPEND sources ${PROJECT_SOURCE_DIR}/proto/${name}.c)
endforeach()
add_library(chapterd-client-parts OBJECT ${sources})
target_link_libraries(chapterd-client-parts PRIVATE PkgConfig::SODIUM ${CHAPTERD_MSGPACK})
# These objects are partially linked below, which rules out link-time optimization.
target_compile_options(chapterd-client-parts PRIVATE -fno-lto)

# Link them into one object that exports only chapterd_*, so that no other symbol can clash with the
# program's own.  On 32-bit x86, each object has the same helper functions in section groups, and
# the linker keeps only one copy.  Dissolve the groups, so that a local symbol is not dropped too.
# clang's address sanitizer has a common symbol that all objects share.  llvm-objcopy would make it
# local, which leaves it without an address.
set(whole ${CMAKE_CURRENT_BINARY_DIR}/whole.o)
set(client ${CMAKE_CURRENT_BINARY_DIR}/client.o)
add_custom_command(OUTPUT ${client}
    COMMAND ${CMAKE_C_COMPILER} -r -nostdlib -Wl,--force-group-allocation -o ${whole}
        $<TARGET_OBJECTS:chapterd-client-parts>
    COMMAND ${CMAKE_OBJCOPY} --wildcard --keep-global-symbol=chapterd_*
        --keep-global-symbol=___asan_globals_registered ${whole} ${client}
    DEPENDS chapterd-client-parts $<TARGET_OBJECTS:chapterd-client-parts>
    COMMAND_EXPAND_LISTS VERBATIM)
add_library(chapterd-client STATIC ${client})
add_library(chapterd::client ALIAS chapterd-client)
set_target_properties(chapterd-client PROPERTIES LINKER_LANGUAGE C EXPORT_NAME client)
target_include_directories(chapterd-client INTERFACE
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
# The library does not call libzmq, but existing programs may get their flags for it from here.
target_link_libraries(chapterd-client INTERFACE PkgConfig::ZMQ PkgConfig::SODIUM)

if(NOT PROJECT_IS_TOP_LEVEL)
    return()
endif()

# Install the files for pkg-config and find_package(chapterd).  Both use relative paths.
include(CMakePackageConfigHelpers)
set(package ${CMAKE_INSTALL_LIBDIR}/cmake/chapterd)
file(RELATIVE_PATH CHAPTERD_PREFIX /${CMAKE_INSTALL_LIBDIR}/pkgconfig /)
configure_file(chapterd-client.pc.in chapterd-client.pc @ONLY)
write_basic_package_version_file(${CMAKE_CURRENT_BINARY_DIR}/chapterd-config-version.cmake
    COMPATIBILITY AnyNewerVersion) # programs for an earlier version keep working
install(TARGETS chapterd-client EXPORT chapterd-targets
    ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT dev)
install(FILES ${PROJECT_SOURCE_DIR}/include/chapterd/client.h
    DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/chapterd COMPONENT dev)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/chapterd-client.pc
    DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT dev)
install(EXPORT chapterd-targets NAMESPACE chapterd:: DESTINATION ${package} COMPONENT dev)
install(FILES chapterd-config.cmake ${CMAKE_CURRENT_BINARY_DIR}/chapterd-config-version.cmake
    DESTINATION ${package} COMPONENT dev)
