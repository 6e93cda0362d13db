#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# The tutorial shows how to build without the tests.  Check that the next `cmake --preset release`,
# as run by tests/run, turns them back on.  A two-line project stands in for the real one.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp "$here/../../CMakePresets.json" "$copy"
printf 'cmake_minimum_required(VERSION 3.25)\nproject(presets LANGUAGES NONE)\n' >"$copy/CMakeLists.txt"
cd "$copy"

# configure EXPECTED [OPTION...]: configure, then check the value of BUILD_TESTING in the cache.
configure() {
    expected=$1
    shift
    cmake --preset release "$@" >log 2>&1 || {
        cat log
        exit 1
    }
    if ! grep -qi "^BUILD_TESTING:[A-Z]*=$expected\$" build/release/CMakeCache.txt; then
        echo "BUILD_TESTING is not $expected after: cmake --preset release $*"
        exit 1
    fi
}

configure OFF -DBUILD_TESTING=OFF
configure ON
