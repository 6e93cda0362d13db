# SPDX-License-Identifier: MPL-2.0
# chapterd-pg is a separate program and package, so that other nodes do not need libpq.
if(NOT PQ_FOUND)
    message(STATUS "Without libpq (libpq-dev) chapterd-pg is not built")
    return()
endif()

# Embed the SQL scripts in schema/ as arrays, because C limits the length of string literals.
function(script_as_array name out)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS schema/${name}.sql)
    file(READ schema/${name}.sql digits HEX)
    string(REGEX REPLACE "(..)" "'\\\\x\\1'," bytes ${digits})
    set(${out} "(const char[]){${bytes}0}" PARENT_SCOPE)
endfunction()
foreach(version 1 2 3 4 5 6 7 8 9)
    script_as_array(${version} array)
    string(APPEND versions "${array},\n")
endforeach()
script_as_array(rights rights)
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/client/pg/scripts.h @ONLY CONTENT
"/* scripts.h - generated from client/pg/schema. */
static const char *const versions[] = { @versions@ };
static const char *const rights = @rights@;
")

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
