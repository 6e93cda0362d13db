# SPDX-License-Identifier: MPL-2.0
# Generates the units for hosted chapters and for backups.  They take their sandbox and other general
# settings from the plain units, so that each setting is written only once.

# chapterd_shared_settings(VARIABLE UNIT): get the [Service] settings of a plain unit.  Those that
# contain "chapter" are left out, because they name the plain unit's user, paths and command.
function(chapterd_shared_settings variable unit)
    file(STRINGS ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/../../../${unit}.in lines REGEX "^[^#]")
    string(REGEX REPLACE ".*\\[Service\\];|;\\[Install\\].*" "" lines "${lines}")
    list(FILTER lines EXCLUDE REGEX chapter)
    list(JOIN lines "\n" lines)
    cmake_path(GET unit FILENAME name)
    set(${variable} "# These settings are those of ${name}, which explains them.\n${lines}"
        PARENT_SCOPE)
endfunction()

# chapterd_host_units(DIRECTORY): write the units to a directory
function(chapterd_host_units directory)
    chapterd_shared_settings(DAEMON_SETTINGS daemon/chapterd.service)
    chapterd_shared_settings(WEB_SETTINGS client/chapterd-web.service)
    chapterd_shared_settings(SOURCE_SETTINGS client/chapterd-source.service)
    file(GLOB units ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/*.in ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/../*.in)
    foreach(unit IN LISTS units)
        cmake_path(GET unit STEM LAST_ONLY name)
        configure_file(${unit} ${directory}/${name} @ONLY)
    endforeach()
endfunction()
