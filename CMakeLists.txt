# SPDX-License-Identifier: MPL-2.0
cmake_minimum_required(VERSION 4.4)
project(chapterd VERSION 2.0.0 LANGUAGES C)

if((CMAKE_C_COMPILER_ID STREQUAL GNU AND CMAKE_C_COMPILER_VERSION VERSION_LESS 16) OR
   (CMAKE_C_COMPILER_ID STREQUAL Clang AND CMAKE_C_COMPILER_VERSION VERSION_LESS 22))
    message(FATAL_ERROR "chapterd needs GCC 16 or clang 22, but ${CMAKE_C_COMPILER} is version "
        "${CMAKE_C_COMPILER_VERSION}.  Name a newer compiler in the environment variable CC, and run "
        "cmake again with --fresh.  To get one, see \"Get the build tools\" in "
        "${PROJECT_SOURCE_DIR}/daemon/doc/tutorial.md.")
endif()

option(CHAPTERD_WERROR "Treat warnings as errors (continuous integration)" OFF)
if(PROJECT_IS_TOP_LEVEL)
    option(BUILD_TESTING "Build the tests, as the presets do" OFF)
endif()
option(CHAPTERD_PROGRAMS "Build chapterd and chapterctl, not the client library alone"
    ${PROJECT_IS_TOP_LEVEL})
option(CHAPTERD_FUZZ "Build the fuzzers against libFuzzer (preset fuzz)" OFF)

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
endif()
set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
# Installed programs must find the libraries that are outside the system's directories.
set(CMAKE_INSTALL_RPATH_USE_LINK_PATH ON)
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
# Link only the libraries that a program calls.  Loading libzmq would slow each start of chapterctl.
add_link_options(LINKER:--as-needed)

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

include(daemon/package/dependencies.cmake)

# Inside another project, build only the client library, which needs no other dependencies.
add_subdirectory(client/library)
if(NOT CHAPTERD_PROGRAMS)
    return()
endif()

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
