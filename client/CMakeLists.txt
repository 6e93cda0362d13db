# SPDX-License-Identifier: MPL-2.0
# Builds chapterctl, the operator's program.  It has no database or keys and uses no daemon code.
# The layers are a library, so that tests can link their parts.
file(GLOB sources CONFIGURE_DEPENDS */*.c */*/*.c)
list(FILTER sources EXCLUDE REGEX "/client/(library|pg|source/fetch)/")
add_library(client STATIC ${sources})
target_link_libraries(client PUBLIC proto chapterd::client
    PkgConfig::JANSSON XLSXWRITER::XLSXWRITER PkgConfig::ZIP PkgConfig::EXPAT
    PkgConfig::IDN2 PkgConfig::MICROHTTPD PkgConfig::ZLIB CSV::CSV UNISTRING::UNISTRING
    Iconv::Iconv m)
add_executable(chapterctl main.c)
target_link_libraries(chapterctl PRIVATE client)
set_target_properties(chapterctl PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
install(TARGETS chapterctl)
chapterd_manual(client/doc/chapterctl.1.md)
configure_file(chapterd-metrics.service.in chapterd-metrics.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/chapterd-metrics.service DESTINATION lib/systemd/system)
install(FILES monitoring/alerts.yml monitoring/dashboard.json
    DESTINATION ${CMAKE_INSTALL_DATADIR}/chapterd)

add_subdirectory(pg)

# Scheduled imports.  Only chapterd-fetch links libcurl.  chapterctl finds it relative to itself.
file(GLOB sources CONFIGURE_DEPENDS source/fetch/*.c)
add_executable(chapterd-fetch ${sources} base/temporary.c output/json.c)
target_link_libraries(chapterd-fetch PRIVATE proto PkgConfig::CURL PkgConfig::JANSSON PkgConfig::ZLIB)
set_target_properties(chapterd-fetch PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/libexec/chapterd)
add_dependencies(chapterctl chapterd-fetch)
install(TARGETS chapterd-fetch DESTINATION libexec/chapterd)
configure_file(chapterd-source.service.in chapterd-source.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/chapterd-source.service chapterd-source.timer
    DESTINATION lib/systemd/system)

# The files of the web UI are served and installed unchanged.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/chapterd)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR}/web/page ${PROJECT_BINARY_DIR}/share/chapterd/web
    SYMBOLIC)
install(DIRECTORY web/page/ DESTINATION ${CMAKE_INSTALL_DATADIR}/chapterd/web)
configure_file(chapterd-web.service.in chapterd-web.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/chapterd-web.service DESTINATION lib/systemd/system)

# The web UI serves the guides, so that they can be read offline.  They are converted from the
# copies that the target "pages" makes, which include each command's options.
set(guides_dir ${PROJECT_BINARY_DIR}/share/chapterd/guides)
add_custom_command(OUTPUT ${guides_dir}/guide.html
    COMMAND ${CMAKE_COMMAND} -E rm -rf ${guides_dir}
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/web/guides.py ${CHAPTERD_LOWDOWN}
        ${guides_dir} ${copies}
    DEPENDS web/guides.py ${copies} COMMENT "Converting the guides" VERBATIM)
add_dependencies(chapterctl pages)
target_sources(chapterctl PRIVATE ${guides_dir}/guide.html)
install(DIRECTORY ${guides_dir} DESTINATION ${CMAKE_INSTALL_DATADIR}/chapterd)

# The web UI's entry in the desktop menu.
configure_file(desktop/chapterd.desktop.in chapterd.desktop @ONLY)
configure_file(desktop/open-page ${PROJECT_BINARY_DIR}/share/chapterd/open-page COPYONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/chapterd.desktop
    DESTINATION ${CMAKE_INSTALL_DATADIR}/applications)
install(PROGRAMS desktop/open-page DESTINATION ${CMAKE_INSTALL_DATADIR}/chapterd)
install(FILES web/page/icon.svg DESTINATION ${CMAKE_INSTALL_DATADIR}/icons/hicolor/scalable/apps
    RENAME chapterd.svg)

# Install the completion scripts where each shell looks.  Debian's zsh uses its own directory.
set(zsh_completions ${CMAKE_INSTALL_DATADIR}/zsh/site-functions)
if(CMAKE_INSTALL_PREFIX STREQUAL "/usr" AND EXISTS /etc/debian_version)
    set(zsh_completions ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions)
endif()
foreach(script IN ITEMS
        "bash chapterctl ${CMAKE_INSTALL_DATADIR}/bash-completion/completions"
        "zsh _chapterctl ${zsh_completions}"
        "fish chapterctl.fish ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d")
    separate_arguments(script)
    list(GET script 0 shell)
    list(GET script 1 name)
    list(GET script 2 place)
    set(file ${PROJECT_BINARY_DIR}/completion/${name})
    add_custom_command(OUTPUT ${file}
        COMMAND ${CMAKE_COMMAND} -E make_directory ${PROJECT_BINARY_DIR}/completion
        COMMAND chapterctl completion ${shell} > ${file} DEPENDS chapterctl VERBATIM)
    list(APPEND completions ${file})
    install(FILES ${file} DESTINATION ${place})
endforeach()
add_custom_target(completion ALL DEPENDS ${completions})

# Translations.  client/po/update keeps them in sync with the sources.
# They are compiled into chapterctl.  The browser gets a catalog with only the web UI's texts.
file(GLOB catalogues CONFIGURE_DEPENDS po/*.po)
file(GLOB scripts CONFIGURE_DEPENDS web/page/*.js)
set(translations ${PROJECT_BINARY_DIR}/generated/client/po/table.h)
set(page_catalogs ${PROJECT_BINARY_DIR}/share/chapterd/languages)
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/generated/client/po ${page_catalogs})
add_custom_command(OUTPUT ${translations}
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/po/table.py ${catalogues}
        > ${translations}
    DEPENDS po/table.py ${catalogues} VERBATIM)
target_sources(client PRIVATE ${translations})
foreach(catalogue IN LISTS catalogues)
    get_filename_component(language ${catalogue} NAME_WE)
    add_custom_command(OUTPUT ${page_catalogs}/${language}.mo
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/po/update --page ${catalogue}
            ${page_catalogs}/${language}.mo
        DEPENDS po/update ${catalogue} ${scripts} VERBATIM)
    target_sources(chapterctl PRIVATE ${page_catalogs}/${language}.mo)
    install(FILES ${page_catalogs}/${language}.mo
        DESTINATION ${CMAKE_INSTALL_DATADIR}/chapterd/languages)
endforeach()

# The importer's words come from CLDR, from iso-codes and from one file for each language.
set(languages ${CMAKE_CURRENT_SOURCE_DIR}/import/languages)
set(vocabulary_table ${PROJECT_BINARY_DIR}/generated/client/import/languages/vocabulary_table.h)
file(GLOB language_files CONFIGURE_DEPENDS ${languages}/*.txt)
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/generated/client/import/languages)
add_custom_command(OUTPUT ${vocabulary_table}
    COMMAND Python3::Interpreter -B ${languages}/vocabulary.py ${CHAPTERD_CLDR}
        ${CHAPTERD_ISO_CODES} ${language_files} > ${vocabulary_table}
    DEPENDS ${languages}/vocabulary.py ${languages}/names.py ${language_files} VERBATIM)
target_sources(client PRIVATE ${vocabulary_table})
