# SPDX-License-Identifier: MPL-2.0
# Gives the packages a version that grows with every commit: VERSION+TIME.COUNT.
#
# TIME is that of the newest commit, which shallow clones and archives know too.  COUNT is the number
# of commits, and orders those that share a second.  Sources that come neither from a clone nor from
# `git archive` have the time of the build.
#
# Every build runs this file as a script, so the version always describes the programs that cpack
# finds, also in a build directory that was configured before `git pull`.
if(NOT CMAKE_SCRIPT_MODE_FILE)
    set(CPACK_PROJECT_CONFIG_FILE ${PROJECT_BINARY_DIR}/generated/package_version.cmake)
    add_custom_target(package-version ALL VERBATIM
        COMMAND ${CMAKE_COMMAND} -Dsources=${PROJECT_SOURCE_DIR} -Dversion=${PROJECT_VERSION}
            -Doutput=${CPACK_PROJECT_CONFIG_FILE} -P ${CMAKE_CURRENT_LIST_FILE})
    return()
endif()

set(times "$Format:%ct$") # replaced by `git archive`; see .gitattributes
if(EXISTS ${sources}/.git)
    execute_process(COMMAND git -c safe.directory=* log --no-show-signature --format=%ct
        WORKING_DIRECTORY ${sources} OUTPUT_VARIABLE times)
endif()
string(REGEX MATCHALL "[0-9]+" times "${times}")
list(LENGTH times count)
if(times)
    list(SORT times COMPARE NATURAL) # the last commit may come from a clock that was behind
    list(GET times -1 newest)
    set(ENV{SOURCE_DATE_EPOCH} ${newest})
endif()
string(TIMESTAMP time %Y%m%d%H%M%S UTC)

# cpack also deletes the packages of earlier builds, so that chapterd_*.deb names one file.
file(CONFIGURE OUTPUT ${output} @ONLY CONTENT [[
set(CPACK_PACKAGE_VERSION @version@+@time@.@count@)
file(GLOB earlier ${CMAKE_CURRENT_LIST_DIR}/../*chapterd*_*.deb)
list(FILTER earlier EXCLUDE REGEX "_@version@[+]@time@[.]@count@-")
if(earlier)
    file(REMOVE ${earlier})
endif()
]])
