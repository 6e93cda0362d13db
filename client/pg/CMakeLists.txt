# SPDX-License-Identifier: MPL-2.0
# chapterd-pg is a separate program and package, so that other nodes do not need libpq.
if(NOT PQ_FOUND)
    message(STATUS "Without libpq (libpq-dev) chapterd-pg is not built")
    return()
endif()

file(GLOB sources CONFIGURE_DEPENDS *.c)
add_executable(chapterd-pg ${sources})
find_package(Threads REQUIRED)
target_link_libraries(chapterd-pg PRIVATE client PkgConfig::PQ Threads::Threads)
target_link_options(chapterd-pg PRIVATE LINKER:--as-needed) # no spreadsheets, no HTTP
set_target_properties(chapterd-pg PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
install(TARGETS chapterd-pg COMPONENT pg)
install(PROGRAMS sync-mailman DESTINATION ${CMAKE_INSTALL_DATADIR}/chapterd-pg COMPONENT pg)
chapterd_manual(client/doc/chapterd-pg.8.md COMPONENT pg)
configure_file(chapterd-pg.service.in chapterd-pg.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/chapterd-pg.service DESTINATION lib/systemd/system
    COMPONENT pg)
