# SPDX-License-Identifier: MPL-2.0
# Debian packages: `cpack -G DEB` in the directory of a build.  It is included last, when all
# install rules are known.  What has no component belongs to the package chapterd; the component
# `dev` (headers, static library) becomes a second package as soon as somebody installs it.
set(CHAPTERD_MAINTAINER "chapterd <chapterd@example.org>" CACHE STRING
    "Who answers for the packages: Name <address>")

# A package depends on the libraries of the release that it was built on, so its version names it.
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
set(CPACK_CHAPTERD_SOURCES ${PROJECT_SOURCE_DIR})

set(CPACK_DEB_COMPONENT_INSTALL ON)
get_cmake_property(CPACK_COMPONENTS_ALL COMPONENTS)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE 1~${release})
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
if(CMAKE_CROSSCOMPILING) # else cpack takes this system's
    execute_process(COMMAND dpkg-architecture -f -t${CMAKE_LIBRARY_ARCHITECTURE} -qDEB_HOST_ARCH
        OUTPUT_VARIABLE CPACK_DEBIAN_PACKAGE_ARCHITECTURE OUTPUT_STRIP_TRAILING_WHITESPACE)
endif()

set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_NAME chapterd)
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_SECTION net)
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_DEPENDS
    "systemd | systemd-standalone-sysusers, systemd | systemd-standalone-tmpfiles")
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_SUGGESTS "pkexec, xdg-utils") # for the menu entry
set(CPACK_DEBIAN_UNSPECIFIED_DESCRIPTION
"membership of a federated association, kept in step
Each chapter of a federation runs one daemon, chapterd.  It stores the
chapter's own members, follows everybody else's, and proves its copies.
There is no central database.
.
chapterctl tells an operator who is in step, who is behind, and what to do.")
file(WRITE ${PROJECT_BINARY_DIR}/generated/conffiles "/etc/chapterd/chapterd.conf\n")
set(CPACK_DEBIAN_UNSPECIFIED_PACKAGE_CONTROL_EXTRA
    ${PROJECT_BINARY_DIR}/generated/conffiles
    ${CMAKE_CURRENT_LIST_DIR}/postinst
    ${CMAKE_CURRENT_LIST_DIR}/prerm
    ${CMAKE_CURRENT_LIST_DIR}/postrm)

set(CPACK_DEBIAN_DEV_PACKAGE_NAME libchapterd-client-dev)
set(CPACK_DEBIAN_DEV_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEV_PACKAGE_DEPENDS "libzmq3-dev, libsodium-dev") # as its pkg-config file says
set(CPACK_DEBIAN_DEV_DESCRIPTION
"programs of your own that talk to chapterd (development files)
Headers and static library for programs that ask the daemon chapterd on the
same machine.")

set(CPACK_DEBIAN_PG_PACKAGE_NAME chapterd-pg)
set(CPACK_DEBIAN_PG_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PG_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PG_PACKAGE_DEPENDS "chapterd (>= ${PROJECT_VERSION})")
set(CPACK_DEBIAN_PG_PACKAGE_SUGGESTS postgresql)
set(CPACK_DEBIAN_PG_DESCRIPTION
"members of a federated association, in PostgreSQL
chapterd-pg keeps a PostgreSQL database equal to what the daemon chapterd on
the same machine may see, for mailing lists, reports and maps.")
file(GLOB CPACK_DEBIAN_PG_PACKAGE_CONTROL_EXTRA ${PROJECT_SOURCE_DIR}/client/pg/package/*)
include(CPack)
