# SPDX-License-Identifier: MPL-2.0
# Finds the libraries and tools that the build needs, and reports all missing ones at once.
# The top-level CMakeLists.txt includes this file.  tests/packages names the Debian packages.
find_package(PkgConfig)
# These two have an -isystem flag, which CMake treats differently when it comes from the cache.
# Without a new search, configuring a second time would recompile a third of the sources.
unset(ZMQ_FOUND CACHE)
unset(CZMQ_FOUND CACHE)

set(missing "")

# chapterd_require(VARIABLE what package): report `what` as missing unless the variable is true.
macro(chapterd_require variable what package)
    if(NOT ${variable})
        string(APPEND missing "  ${what} (Debian: ${package})\n")
    endif()
endmacro()

# chapterd_find_module(NAME module package): find a library with pkg-config, as PkgConfig::NAME.
# The module may end in >=VERSION.
macro(chapterd_find_module name module package)
    if(PKG_CONFIG_FOUND)
        pkg_check_modules(${name} IMPORTED_TARGET GLOBAL ${module})
    endif()
    string(REPLACE ">=" " >= " what ${module})
    chapterd_require(${name}_FOUND "${what}" "${package}")
endmacro()

# chapterd_find_library(NAME header library package): find a library that may have no usable
# pkg-config file, as NAME::NAME.  If there is such a file, it only says where to look.
macro(chapterd_find_library name header library package)
    if(PKG_CONFIG_FOUND)
        pkg_check_modules(PC_${name} QUIET ${library})
    endif()
    find_path(${name}_INCLUDE_DIR ${header} HINTS ${PC_${name}_INCLUDE_DIRS})
    find_library(${name}_LIBRARY ${library} HINTS ${PC_${name}_LIBRARY_DIRS})
    if(${name}_INCLUDE_DIR AND ${name}_LIBRARY)
        add_library(${name}::${name} UNKNOWN IMPORTED GLOBAL)
        set_target_properties(${name}::${name} PROPERTIES
            IMPORTED_LOCATION ${${name}_LIBRARY}
            INTERFACE_INCLUDE_DIRECTORIES ${${name}_INCLUDE_DIR})
    else()
        chapterd_require(FALSE lib${library} ${package})
    endif()
endmacro()

# chapterd_find_data(VARIABLE file folder what package): find a folder of data below a prefix.
macro(chapterd_find_data variable file folder what package)
    find_path(${variable} ${file} NO_DEFAULT_PATH PATH_SUFFIXES ${folder} DOC "${what}"
        PATHS ${CMAKE_PREFIX_PATH} ENV CMAKE_PREFIX_PATH /usr/local /usr)
    chapterd_require(${variable} "${what}, or -D${variable}=DIR" ${package})
endmacro()

# The client library needs only these.
chapterd_require(PKG_CONFIG_FOUND "pkg-config, without which most libraries are not found" pkgconf)
chapterd_find_module(ZMQ libzmq>=4.3.4 libzmq3-dev)
chapterd_find_module(SODIUM libsodium>=1.0.18 libsodium-dev)

# msgpack-c has had two names, each as a CMake package and as a pkg-config file.
find_package(msgpack-c CONFIG QUIET)
if(NOT TARGET msgpack-c)
    # The C++ library has the same package name, in a directory that sorts later.  CMake would
    # try that one first.
    block()
        set(CMAKE_FIND_PACKAGE_SORT_ORDER NAME)
        set(CMAKE_FIND_PACKAGE_SORT_DIRECTION ASC)
        find_package(msgpack CONFIG QUIET)
    endblock()
endif()
if(TARGET msgpack-c)
    set(CHAPTERD_MSGPACK msgpack-c)
elseif(TARGET msgpackc)
    set(CHAPTERD_MSGPACK msgpackc)
else()
    if(PKG_CONFIG_FOUND)
        pkg_search_module(MSGPACK IMPORTED_TARGET msgpack-c msgpack)
    endif()
    chapterd_require(MSGPACK_FOUND msgpack-c "libmsgpack-c-dev or libmsgpack-dev")
    set(CHAPTERD_MSGPACK PkgConfig::MSGPACK)
endif()

if(CHAPTERD_PROGRAMS)
    chapterd_find_module(CZMQ libczmq>=4.2.1 libczmq-dev)
    chapterd_find_module(ZSTD libzstd>=1.4 libzstd-dev)
    chapterd_find_module(JANSSON jansson>=2.14 libjansson-dev)
    chapterd_find_module(ZIP libzip>=1.7 libzip-dev)
    chapterd_find_module(ZLIB zlib zlib1g-dev)
    chapterd_find_module(MICROHTTPD libmicrohttpd>=0.9.75 libmicrohttpd-dev)
    chapterd_find_module(CURL libcurl>=7.85 libcurl4-openssl-dev)
    chapterd_find_module(IDN2 libidn2>=2.3 libidn2-dev)
    chapterd_find_module(EXPAT expat>=2.4.1 libexpat1-dev) # limits entity expansion
    chapterd_find_library(CSV csv.h csv libcsv-dev)
    chapterd_find_library(UNISTRING uninorm.h unistring libunistring-dev)
    # Its pkg-config file can add minizip's directory, whose zip.h would hide that of libzip.
    chapterd_find_library(XLSXWRITER xlsxwriter.h xlsxwriter libxlsxwriter-dev)

    # daemon/io/store/check.c reads LMDB's pages, which have another layout in version 1.0.
    chapterd_find_library(LMDB lmdb.h lmdb liblmdb-dev)
    if(TARGET LMDB::LMDB)
        file(STRINGS ${LMDB_INCLUDE_DIR}/lmdb.h lmdb_version
            REGEX "^#define[ \t]+MDB_VERSION_(MAJOR|MINOR|PATCH)[ \t]")
        string(REGEX MATCHALL "[0-9]+" lmdb_version "${lmdb_version}")
        list(JOIN lmdb_version . lmdb_version)
        if(lmdb_version VERSION_LESS 0.9.24 OR lmdb_version VERSION_GREATER_EQUAL 1.0)
            chapterd_require(FALSE
                "LMDB 0.9.24 or a later 0.9, but ${LMDB_INCLUDE_DIR} has ${lmdb_version}"
                liblmdb-dev)
            unset(LMDB_INCLUDE_DIR CACHE) # search again next time
            unset(LMDB_LIBRARY CACHE)
        endif()
    endif()

    # The C library's iconv, unless the header that the compiler finds belongs to GNU libiconv.
    find_package(Iconv)
    chapterd_require(Iconv_FOUND iconv libc6-dev)

    if(PKG_CONFIG_FOUND) # optional
        pkg_check_modules(SECCOMP IMPORTED_TARGET libseccomp>=2.5) # strengthens the sandbox
        pkg_check_modules(PQ IMPORTED_TARGET libpq>=14) # for chapterd-pg
    endif()

    find_package(Python3 COMPONENTS Interpreter)
    chapterd_require(Python3_FOUND "Python 3" python3)
    find_program(CHAPTERD_LOWDOWN lowdown)
    chapterd_require(CHAPTERD_LOWDOWN "the program lowdown" lowdown)
    find_program(CHAPTERD_MSGFMT msgfmt)
    chapterd_require(CHAPTERD_MSGFMT "the programs of gettext" gettext)

    # The names of countries, languages and months.
    chapterd_find_data(CHAPTERD_CLDR main/en.xml share/unicode/cldr/common
        "the folder common of Unicode's CLDR" unicode-cldr-core)
    chapterd_find_data(CHAPTERD_ISO_CODES iso_3166-1.json share/iso-codes/json
        "the folder json of iso-codes" iso-codes)

    if(BUILD_TESTING AND PROJECT_IS_TOP_LEVEL)
        chapterd_find_module(CMOCKA cmocka>=1.1.5 libcmocka-dev)
    endif()
endif()

if(missing)
    message(FATAL_ERROR "chapterd needs these, but they are missing or unsuitable:\n${missing}"
        "Install them with your system's package manager, including their development files.  "
        "If they are in another place than /usr, name it with -DCMAKE_PREFIX_PATH=DIR, or in the "
        "environment variable CMAKE_PREFIX_PATH.")
endif()
