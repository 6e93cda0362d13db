# SPDX-License-Identifier: MPL-2.0
# Each *_fuzz.c is one fuzzer.  The preset "fuzz" links it with libFuzzer.  Every other preset links
# it with replay.c, which replays the corpus and mutates it with a fixed seed.
# To regenerate corpus/NAME/ from proto/vectors, run unit_vectors with CHAPTERD_UPDATE_VECTORS=1.
add_custom_target(fuzzers)
if(CHAPTERD_FUZZ)
    # Tracing the comparisons in these inner loops takes longer than the loops themselves.
    set(loops csv/guess.c csv/letters.c csv/page.c
        import/languages/key.c import/languages/vocabulary.c)
    list(TRANSFORM loops PREPEND ${PROJECT_SOURCE_DIR}/client/)
    set_source_files_properties(${loops} TARGET_DIRECTORY client
        PROPERTIES COMPILE_OPTIONS -fno-sanitize-coverage=trace-cmp)
endif()
file(GLOB sources CONFIGURE_DEPENDS *_fuzz.c)
foreach(source IN LISTS sources)
    get_filename_component(name ${source} NAME_WE)
    string(REGEX REPLACE "_fuzz$" "" name ${name})
    set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
    if(CHAPTERD_FUZZ)
        # libFuzzer saves new inputs in the first directory, which is outside the source tree.
        set(finds ${CMAKE_CURRENT_BINARY_DIR}/finds/${name})
        file(MAKE_DIRECTORY ${finds})
        add_executable(fuzz_${name} ${source})
        target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
        chapterd_register_test(fuzz_${name} fuzz fuzz_${name} -max_total_time=20 -max_len=4096
            -timeout=5 ${finds} ${corpus})
    else()
        add_executable(fuzz_${name} ${source} replay.c)
        set(effort --rounds=200)
        if(instrumented) # most faults of a parser show only with sanitizers
            set(effort --rounds=2000)
        endif()
        set(labels fuzz)
        if(name MATCHES "^(node|settings)$") # each input runs a node or writes files
            set(effort --rounds=30)
        elseif(name MATCHES "^(list|sheet)$") # each input is unzipped or decoded many times
            set(effort --rounds=100)
            set(labels fuzz slow)
        elseif(name MATCHES "^(backup|store)$") # each input creates a store
            set(effort --rounds=30 --step=16)
        elseif(name STREQUAL age) # each input takes several key exchanges
            list(APPEND effort --step=4)
        elseif(name STREQUAL reply) # each input runs a chapterctl command
            set(effort --rounds=4 --step=64)
        endif()
        chapterd_register_test(fuzz_${name} "${labels}" fuzz_${name} ${effort} ${corpus})
    endif()
    target_link_libraries(fuzz_${name} PRIVATE proto)
    add_dependencies(fuzzers fuzz_${name})
    # Some fuzzers need more than the protocol library.
    if(name STREQUAL backup)
        target_link_libraries(fuzz_${name} PRIVATE io PkgConfig::SODIUM)
    elseif(name MATCHES "^(csv|json|likeness|map|sheet|vcard)$")
        target_link_libraries(fuzz_${name} PRIVATE client)
    elseif(name STREQUAL list)
        target_link_libraries(fuzz_${name} PRIVATE client)
        target_link_options(fuzz_${name} PRIVATE -Wl,--wrap=iconv_open)
    elseif(name STREQUAL reply) # chapterctl with fake sockets
        target_link_libraries(fuzz_${name} PRIVATE client)
        foreach(function connect nanosleep recv send)
            target_link_options(fuzz_${name} PRIVATE -Wl,--wrap=${function})
        endforeach()
    elseif(name STREQUAL core)
        target_link_libraries(fuzz_${name} PRIVATE core)
    elseif(name STREQUAL redo)
        target_link_libraries(fuzz_${name} PRIVATE io LMDB::LMDB)
    elseif(name STREQUAL keys)
        target_link_libraries(fuzz_${name} PRIVATE io)
    elseif(name MATCHES "^(held|store)$")
        target_link_libraries(fuzz_${name} PRIVATE node io core PkgConfig::SODIUM)
    elseif(name STREQUAL settings)
        target_link_libraries(fuzz_${name} PRIVATE program node transport io core)
    elseif(name STREQUAL node)
        target_link_libraries(fuzz_${name} PRIVATE simulator)
    endif()
endforeach()
