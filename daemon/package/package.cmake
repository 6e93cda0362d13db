# SPDX-License-Identifier: MPL-2.0
# Describes the Debian packages, which `cpack -G DEB` creates in a build directory.  This file is
# included last, when all install rules are known.  Files without a component go into the package
# chapterd.  The components `dev` (headers and static library) and `pg` are separate packages.
set(CHAPTERD_MAINTAINER "chapterd <chapterd@example.org>" CACHE STRING
    "Maintainer of the packages, as Name <address>")

# A package depends on the libraries of the release on which it was built, so its version includes
# the name of that release.
set(release local)
if(EXISTS /etc/os-release)
    file(STRINGS /etc/os-release os_release REGEX "^(ID|VERSION_ID)=")
    string(REGEX REPLACE ".*(^|;)ID=\"?([a-z]+).*" "\\2" release "${os_release}")
    string(REPLACE debian deb release "${release}")
    if(os_release MATCHES "VERSION_ID=\"?([0-9.]+)")
        string(APPEND release ${CMAKE_MATCH_1})
    endif()
endif()

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME chapterd)
set(CPACK_PACKAGE_CONTACT "${CHAPTERD_MAINTAINER}")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
    OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_LIST_DIR}/staged.cmake)

set(CPACK_DEB_COMPONENT_INSTALL ON)
get_cmake_property(CPACK_COMPONENTS_ALL COMPONENTS)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE 1~${release})
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
if(CMAKE_CROSSCOMPILING) # otherwise cpack uses the build machine's architecture
    execute_process(COMMAND dpkg-architecture -f -t${CMAKE_LIBRARY_ARCHITECTURE} -qDEB_HOST_ARCH
        OUTPUT_VARIABLE CPACK_DEBIAN_PACKAGE_ARCHITECTURE OUTPUT_STRIP_TRAILING_WHITESPACE)
endif()

set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_NAME chapterd)
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_SECTION net)
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_DEPENDS
    "systemd | systemd-standalone-sysusers, systemd | systemd-standalone-tmpfiles")
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_RECOMMENDS ca-certificates) # for scheduled imports
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_SUGGESTS "pkexec, xdg-utils") # for the menu entry
set(CPACK_DEBIAN_UNSPECIFIED_DESCRIPTION
"membership database for associations with many chapters
Each chapter of a federation runs one daemon, chapterd.  The daemon stores
the chapter's own members and keeps verified copies of the data that the
other chapters publish.  There is no central database.
.
The client, chapterctl, manages members from the command line or in a
browser, and shows whether all chapters are in sync.")
file(WRITE ${PROJECT_BINARY_DIR}/generated/conffiles "/etc/chapterd/chapterd.conf\n")
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_CONTROL_EXTRA
    ${PROJECT_BINARY_DIR}/generated/conffiles
    ${CMAKE_CURRENT_LIST_DIR}/postinst
    ${CMAKE_CURRENT_LIST_DIR}/prerm
    ${CMAKE_CURRENT_LIST_DIR}/postrm)

set(CPACK_DEBIAN_DEV_PACKAGE_NAME libchapterd-client-dev)
set(CPACK_DEBIAN_DEV_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEV_PACKAGE_DEPENDS "libzmq3-dev, libsodium-dev") # as in its pkg-config file
set(CPACK_DEBIAN_DEV_DESCRIPTION
"client library for chapterd (development files)
This package has the headers and the static library for writing programs
that talk to the chapterd daemon on the same machine.")

set(CPACK_DEBIAN_PG_PACKAGE_NAME chapterd-pg)
set(CPACK_DEBIAN_PG_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PG_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PG_PACKAGE_DEPENDS "chapterd (>= ${PROJECT_VERSION}), python3") # for sync-mailman
set(CPACK_DEBIAN_PG_PACKAGE_SUGGESTS postgresql)
set(CPACK_DEBIAN_PG_DESCRIPTION
"PostgreSQL mirror of a federation's membership data
chapterd-pg copies the data that the local chapterd daemon may see into a
PostgreSQL database and keeps it up to date.  Use the database for mailing
lists, reports and maps.")
file(GLOB CPACK_DEBIAN_PG_PACKAGE_CONTROL_EXTRA ${PROJECT_SOURCE_DIR}/client/pg/package/*)
include(${CMAKE_CURRENT_LIST_DIR}/version.cmake)
include(CPack)
