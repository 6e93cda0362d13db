# SPDX-License-Identifier: MPL-2.0
# One fuzzer each *_fuzz.c.  Preset fuzz links libFuzzer; every other one replays the corpus and
# changes it at random from a fixed seed.  corpus/NAME/ is made from proto/vectors:
# CHAPTERD_UPDATE_VECTORS=1 build/.../unit_vectors
add_custom_target(fuzzers)
file(GLOB sources CONFIGURE_DEPENDS *_fuzz.c)
foreach(source IN LISTS sources)
    get_filename_component(name ${source} NAME_WE)
    string(REGEX REPLACE "_fuzz$" "" name ${name})
    set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
    if(CHAPTERD_FUZZ)
        # New finds go to the build directory, which libFuzzer takes first.
        set(finds ${CMAKE_CURRENT_BINARY_DIR}/finds/${name})
        file(MAKE_DIRECTORY ${finds})
        add_executable(fuzz_${name} ${source})
        target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
        add_test(NAME fuzz_${name} COMMAND fuzz_${name} -max_total_time=20 -max_len=4096
            -timeout=5 ${finds} ${corpus})
    else()
        add_executable(fuzz_${name} ${source} replay.c)
        set(effort --rounds=2000)
        if(name MATCHES "^(node|settings)$") # a whole node; files
            set(effort --rounds=30)
        elseif(name MATCHES "^(list|sheet)$") # each input goes through all code pages, or zip
            set(effort --rounds=100)
        elseif(name MATCHES "^(backup|store)$") # stores
            set(effort --rounds=30 --step=16)
        elseif(name STREQUAL reply) # a whole chapterctl
            set(effort --rounds=4 --step=64)
        endif()
        add_test(NAME fuzz_${name} COMMAND fuzz_${name} ${effort} ${corpus})
    endif()
    target_link_libraries(fuzz_${name} PRIVATE proto)
    add_dependencies(fuzzers fuzz_${name})
    # What is beyond the protocol's own forms.
    if(name STREQUAL backup)
        target_link_libraries(fuzz_${name} PRIVATE io PkgConfig::SODIUM)
    elseif(name MATCHES "^(csv|json|list|sheet)$")
        target_link_libraries(fuzz_${name} PRIVATE client)
    elseif(name STREQUAL reply) # all of chapterctl but its sockets
        target_link_libraries(fuzz_${name} PRIVATE client)
        foreach(function connect nanosleep zmq_close zmq_connect zmq_ctx_new zmq_ctx_term
                zmq_getsockopt zmq_msg_recv zmq_poll zmq_send zmq_setsockopt zmq_socket
                zmq_socket_monitor)
            target_link_options(fuzz_${name} PRIVATE -Wl,--wrap=${function})
        endforeach()
    elseif(name STREQUAL core)
        target_link_libraries(fuzz_${name} PRIVATE core)
    elseif(name STREQUAL redo)
        target_link_libraries(fuzz_${name} PRIVATE io PkgConfig::LMDB)
    elseif(name STREQUAL keys)
        target_link_libraries(fuzz_${name} PRIVATE io)
    elseif(name STREQUAL store)
        target_link_libraries(fuzz_${name} PRIVATE node io core PkgConfig::SODIUM)
    elseif(name STREQUAL settings)
        target_link_libraries(fuzz_${name} PRIVATE program node transport io core)
    elseif(name STREQUAL node)
        file(GLOB simulator CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/sim/sim_*.c)
        target_sources(fuzz_${name} PRIVATE ${simulator})
        target_link_libraries(fuzz_${name} PRIVATE node io core PkgConfig::SODIUM)
        target_link_options(fuzz_${name} PRIVATE
            -Wl,--wrap=crypto_sign_verify_detached,--wrap=malloc,--wrap=calloc,--wrap=realloc)
    endif()
    set_tests_properties(fuzz_${name} PROPERTIES LABELS fuzz)
endforeach()
