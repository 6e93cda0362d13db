# SPDX-License-Identifier: MPL-2.0
# Generates the man pages from the Markdown manuals, and installs the documentation.
# The top-level CMakeLists.txt includes this file.
file(GLOB_RECURSE help_sources CONFIGURE_DEPENDS client/commands/*.[ch] daemon/package/command_help.py)

# chapterd_manual(SOURCE [COMPONENT name]): generate and install a man page.
# SOURCE is a file NAME.SECTION.md, relative to the project's root.  The page is written to
# share/man in the build directory, where man(1) finds it if the build's bin is in PATH.
function(chapterd_manual source)
    cmake_path(GET source STEM LAST_ONLY name)
    string(REGEX REPLACE ".*\\." "man" section ${name})
    set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/manual.py)
    set(page ${PROJECT_BINARY_DIR}/share/man/${section}/${name})
    file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/man/${section})
    add_custom_command(OUTPUT ${page}
        COMMAND Python3::Interpreter -B ${script} --lowdown ${CHAPTERD_LOWDOWN}
            --version ${PROJECT_VERSION} ${source} ${page}
        WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
        DEPENDS ${script} ${PROJECT_SOURCE_DIR}/${source} ${help_sources} VERBATIM)
    add_custom_target(man-${name} ALL DEPENDS ${page})
    install(FILES ${page} DESTINATION ${CMAKE_INSTALL_MANDIR}/${section} ${ARGN})
endfunction()

# Install the Markdown pages for users.  pages.py keeps the relative links between them working.
file(GLOB pages RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS
    README.md client/doc/* client/web/*.png daemon/doc/* proto/*.md)
set(copies_dir ${PROJECT_BINARY_DIR}/share/doc/chapterd)
list(TRANSFORM pages PREPEND ${copies_dir}/ OUTPUT_VARIABLE copies)
add_custom_command(OUTPUT ${copies}
    COMMAND ${CMAKE_COMMAND} -E rm -rf ${copies_dir}
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_LIST_DIR}/pages.py ${copies_dir} ${pages}
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    DEPENDS ${CMAKE_CURRENT_LIST_DIR}/pages.py ${pages} ${help_sources}
    COMMENT "Copying the Markdown pages" VERBATIM)
add_custom_target(pages ALL DEPENDS ${copies})
install(DIRECTORY ${copies_dir}/ DESTINATION ${CMAKE_INSTALL_DOCDIR})
