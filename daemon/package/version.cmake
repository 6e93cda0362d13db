# SPDX-License-Identifier: MPL-2.0
# Gives the packages a version that grows with every commit: VERSION+TIME.COUNT.
#
# TIME is that of the newest commit, which shallow clones and archives know too.  COUNT is the number
# of commits, and orders those that share a second.  Sources that come neither from a clone nor from
# `git archive` have the time of the build.
#
# cpack runs the second part of this file each time.  It builds first, so the version describes the
# packed programs even if cpack is the first command after `git pull`.
if(PROJECT_NAME) # not set in cpack
    set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_LIST_FILE})
    set(CPACK_CHAPTERD_SOURCES ${PROJECT_SOURCE_DIR})
    set(CPACK_CHAPTERD_BUILD ${PROJECT_BINARY_DIR})
    return()
endif()

execute_process(COMMAND ${CMAKE_COMMAND} --build ${CPACK_CHAPTERD_BUILD} COMMAND_ERROR_IS_FATAL ANY)
file(STRINGS ${CPACK_CHAPTERD_BUILD}/CMakeCache.txt version REGEX "^CMAKE_PROJECT_VERSION:")
string(REGEX REPLACE ".*=" "" version "${version}")

set(times "$Format:%ct$") # replaced by `git archive`; see .gitattributes
if(EXISTS ${CPACK_CHAPTERD_SOURCES}/.git)
    execute_process(COMMAND git --git-dir=.git log --no-show-signature --format=%ct
        WORKING_DIRECTORY ${CPACK_CHAPTERD_SOURCES} OUTPUT_VARIABLE times RESULT_VARIABLE failed)
    if(failed)
        message(FATAL_ERROR "git could not read the history, which the package version needs. "
            "If git is missing, run: tests/run --install package")
    endif()
endif()
string(REGEX MATCHALL "[0-9]+" times "${times}")
list(LENGTH times count)
if(times)
    list(SORT times COMPARE NATURAL) # the last commit may come from a clock that was behind
    list(GET times -1 newest)
    set(ENV{SOURCE_DATE_EPOCH} ${newest})
endif()
string(TIMESTAMP time %Y%m%d%H%M%S UTC)
set(CPACK_PACKAGE_VERSION ${version}+${time}.${count})

# Delete the packages of earlier builds, so that chapterd_*.deb names one file.
file(GLOB earlier ${CPACK_CHAPTERD_BUILD}/*chapterd*_*.deb)
list(FILTER earlier EXCLUDE REGEX "_${version}[+]${time}[.]${count}-")
if(earlier)
    file(REMOVE ${earlier})
endif()
