# SPDX-License-Identifier: MPL-2.0
# cpack runs this script on the installed files before it packs them.  For each package, the script
# adjusts the result of `cmake --install` to Debian's conventions.
set(here ${CMAKE_CURRENT_LIST_DIR})
set(CMAKE_INSTALL_FULL_BINDIR /usr/bin)
string(TIMESTAMP now "%a, %d %b %Y %H:%M:%S +0000" UTC)
set(version ${CPACK_PACKAGE_VERSION}-${CPACK_DEBIAN_PACKAGE_RELEASE})
if(CPACK_DEBIAN_PACKAGE_ARCHITECTURE) # for dpkg-shlibdeps, which cpack runs next
    set(ENV{DEB_HOST_ARCH} ${CPACK_DEBIAN_PACKAGE_ARCHITECTURE})
endif()

function(compress)
    foreach(file IN LISTS ARGN)
        execute_process(COMMAND gzip -9nf ${file} COMMAND_ERROR_IS_FATAL ANY)
    endforeach()
endfunction()

foreach(component IN LISTS CPACK_COMPONENTS_ALL)
    set(root ${CPACK_TEMPORARY_INSTALL_DIRECTORY}/${component})
    string(TOUPPER ${component} upper)
    set(package ${CPACK_DEBIAN_${upper}_PACKAGE_NAME})
    set(doc ${root}/usr/share/doc/${package})
    configure_file(${here}/copyright ${doc}/copyright COPYONLY)
    configure_file(${CPACK_CHAPTERD_SOURCES}/CHANGELOG.md ${doc}/changelog
        COPYONLY NO_SOURCE_PERMISSIONS)
    file(WRITE ${doc}/changelog.Debian
"chapterd (${version}) unstable; urgency=medium

  * changelog.gz has the changes.

 -- ${CPACK_PACKAGE_CONTACT}  ${now}
")
    # Some compilers, such as conda's, tell each program to load libraries from their own directory.
    file(GLOB programs ${root}/usr/bin/* ${root}/usr/libexec/chapterd/*)
    foreach(program IN LISTS programs)
        file(READ ${program} magic LIMIT 4 HEX)
        if(magic STREQUAL 7f454c46) # ELF
            file(RPATH_REMOVE FILE ${program})
        endif()
    endforeach()
    file(GLOB manuals ${root}/usr/share/man/man*/*.[1-8])
    compress(${doc}/changelog ${doc}/changelog.Debian ${manuals})
endforeach()

file(COPY ${CPACK_CHAPTERD_SOURCES}/client/library/examples NO_SOURCE_PERMISSIONS
    DESTINATION ${CPACK_TEMPORARY_INSTALL_DIRECTORY}/dev/usr/share/doc/${CPACK_DEBIAN_DEV_PACKAGE_NAME})

if(EXISTS ${CPACK_TEMPORARY_INSTALL_DIRECTORY}/pg)
    configure_file(${CPACK_CHAPTERD_SOURCES}/client/pg/chapterd-pg.service.in
        ${CPACK_TEMPORARY_INSTALL_DIRECTORY}/pg/usr/lib/systemd/system/chapterd-pg.service @ONLY)
endif()

set(root ${CPACK_TEMPORARY_INSTALL_DIRECTORY}/Unspecified)
set(units ${root}/usr/lib/systemd/system)
configure_file(${here}/../chapterd.service.in ${units}/chapterd.service @ONLY)
file(GLOB client_units ${CPACK_CHAPTERD_SOURCES}/client/*.service.in)
foreach(unit IN LISTS client_units)
    cmake_path(GET unit STEM LAST_ONLY name)
    configure_file(${unit} ${units}/${name} @ONLY)
endforeach()
include(${here}/host/units.cmake)
chapterd_host_units(${units})
set(CMAKE_INSTALL_FULL_DATADIR /usr/share)
configure_file(${CPACK_CHAPTERD_SOURCES}/client/desktop/chapterd.desktop.in
    ${root}/usr/share/applications/chapterd.desktop @ONLY)
file(RENAME ${root}/usr/share/zsh/site-functions ${root}/usr/share/zsh/vendor-completions)
configure_file(${here}/chapterd.conf ${root}/etc/chapterd/chapterd.conf COPYONLY)
