# SPDX-License-Identifier: MPL-2.0
cmake_minimum_required(VERSION 3.22)
project(chapterd VERSION 1.9.0 LANGUAGES C)

option(CHAPTERD_WERROR "Treat warnings as errors (continuous integration)" OFF)
if(PROJECT_IS_TOP_LEVEL)
    option(BUILD_TESTING "Build the tests" ON)
endif()
option(CHAPTERD_PROGRAMS "Build chapterd and chapterctl, not the client library alone"
    ${PROJECT_IS_TOP_LEVEL})
option(CHAPTERD_FUZZ "Build the fuzzers against libFuzzer (preset fuzz)" OFF)

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
set(CMAKE_C_STANDARD 11)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
include(CheckPIESupported)
check_pie_supported(LANGUAGES C)
include(GNUInstallDirs)

add_compile_definitions(_GNU_SOURCE)
if(CMAKE_SIZEOF_VOID_P EQUAL 4) # files above 2 GB, dates after 2038
    add_compile_definitions(_FILE_OFFSET_BITS=64 _TIME_BITS=64)
endif()
add_compile_options(
    -Wall -Wextra -Wpedantic -Wshadow -Wstrict-prototypes -Wmissing-prototypes
    -Wpointer-arith -Wwrite-strings -Wundef -Wvla -Wformat=2 -Wcast-align
    $<$<BOOL:${CHAPTERD_WERROR}>:-Werror>
    # Without this, position-independent code inlines no function that a header declares.
    -fno-semantic-interposition
    # __FILE__ in messages is relative to the sources
    -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)

file(CONFIGURE OUTPUT generated/chapterd/version.h @ONLY CONTENT
"/* SPDX-License-Identifier: MPL-2.0 */
/* version.h - generated from project(VERSION) in CMakeLists.txt. */
#ifndef CHAPTERD_VERSION_H
#define CHAPTERD_VERSION_H

#define CHAPTERD_VERSION \"@PROJECT_VERSION@\"
#define CHAPTERD_VERSION_NUMBER \\
    (@PROJECT_VERSION_MAJOR@u << 16 | @PROJECT_VERSION_MINOR@u << 8 | @PROJECT_VERSION_PATCH@u)

#endif
")
include_directories(${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/include
    ${PROJECT_BINARY_DIR}/generated)

# Dependencies; tests/packages names the Debian packages.
find_package(PkgConfig REQUIRED)
# These two have an -isystem flag, which CMake treats differently when it comes from the cache.
# Without a new search, configuring a second time would recompile a third of the sources.
unset(ZMQ_FOUND CACHE)
unset(CZMQ_FOUND CACHE)

# msgpack-c has had two names, each as a CMake package and as a pkg-config file.
find_package(msgpack-c CONFIG QUIET)
if(NOT TARGET msgpack-c)
    find_package(msgpack CONFIG QUIET)
endif()
if(TARGET msgpack-c)
    set(CHAPTERD_MSGPACK msgpack-c)
elseif(TARGET msgpackc)
    set(CHAPTERD_MSGPACK msgpackc)
else()
    pkg_search_module(MSGPACK REQUIRED IMPORTED_TARGET msgpack-c msgpack)
    set(CHAPTERD_MSGPACK PkgConfig::MSGPACK)
endif()

# Programs that link the client library need these two as well.
pkg_check_modules(ZMQ REQUIRED IMPORTED_TARGET GLOBAL libzmq>=4.3.4)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET GLOBAL libsodium>=1.0.18)

# Inside another project, build only the client library, which needs no other dependencies.
add_subdirectory(client/library)
if(NOT CHAPTERD_PROGRAMS)
    return()
endif()

pkg_check_modules(CZMQ REQUIRED IMPORTED_TARGET libczmq>=4.2.1)
pkg_check_modules(LMDB REQUIRED IMPORTED_TARGET lmdb>=0.9.24 lmdb<1.0) # 1.0 has other pages
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd>=1.4)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson>=2.14)
pkg_check_modules(SECCOMP IMPORTED_TARGET libseccomp>=2.5) # optional: it strengthens the sandbox
pkg_check_modules(XLSXWRITER REQUIRED IMPORTED_TARGET xlsxwriter>=1.1.4) # export --for excel
pkg_check_modules(ZIP REQUIRED IMPORTED_TARGET libzip>=1.7)
pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib) # client/http
pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd>=0.9.75) # client/http
pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl>=7.85) # client/source/fetch
pkg_check_modules(IDN2 REQUIRED IMPORTED_TARGET libidn2>=2.3) # client/base/mailbox.c
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat>=2.4.1) # limits entity expansion

# chapterd_find_library(name header library): find a library that has no pkg-config file
function(chapterd_find_library name header library)
    find_path(${name}_INCLUDE_DIR ${header} REQUIRED)
    find_library(${name}_LIBRARY ${library} REQUIRED)
    add_library(${name}::${name} UNKNOWN IMPORTED GLOBAL)
    set_target_properties(${name}::${name} PROPERTIES
        IMPORTED_LOCATION ${${name}_LIBRARY}
        INTERFACE_INCLUDE_DIRECTORIES ${${name}_INCLUDE_DIR})
endfunction()
chapterd_find_library(CSV csv.h csv)
chapterd_find_library(UNISTRING uninorm.h unistring)

include(daemon/package/manuals.cmake)
add_subdirectory(proto)
add_subdirectory(daemon)
add_subdirectory(client)
if(BUILD_TESTING AND PROJECT_IS_TOP_LEVEL)
    enable_testing()
    add_subdirectory(tests)
endif()
if(PROJECT_IS_TOP_LEVEL)
    include(daemon/package/package.cmake) # last, because it needs all install rules
endif()
