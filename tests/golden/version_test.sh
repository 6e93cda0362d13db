#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Check that the changelog has a section for this version, and that a package of a later commit
# upgrades that of an earlier one, however its sources were obtained.
# A small project with its own history stands in for the real one.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
unset SOURCE_DATE_EPOCH

fail() {
    echo "$1"
    exit 1
}

release=$(sed -n 's/^project(chapterd VERSION \([0-9.]*\) .*/\1/p' "$root/CMakeLists.txt")
[ "$(awk '$1 == "##" { print $2; exit }' "$root/CHANGELOG.md")" = "${release:?}" ] ||
    fail "CHANGELOG.md does not begin with the section \"## $release\""
grep -q '^include(.*/version.cmake)' "$root/daemon/package/package.cmake" ||
    fail "package.cmake does not include version.cmake"

cd "$work"
git init -q -b main origin
cp "$root/daemon/package/version.cmake" "$root/daemon/package/.gitattributes" origin

# commit VERSION TIME
commit() {
    cat >origin/CMakeLists.txt <<END
cmake_minimum_required(VERSION 3.22)
project(chapterd VERSION $1 LANGUAGES NONE)
add_custom_target(program ALL COMMAND cp \${PROJECT_SOURCE_DIR}/program .)
install(FILES \${PROJECT_BINARY_DIR}/program DESTINATION share)
set(CPACK_PACKAGE_CONTACT test)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE 1~deb12)
include(version.cmake)
include(CPack)
END
    echo "$2" >>origin/program
    git -C origin add .
    GIT_COMMITTER_DATE="$2 +0000" git -C origin -c user.name=test -c user.email=test@example.org \
        commit -q -m change
}

# upgrades SOURCES CASE: build a package, and compare its version with that of the previous one.
previous=0.1.0-1~deb12
upgrades() {
    { [ -d "$1/build" ] || cmake -S "$1" -B "$1/build"; } >log 2>&1 || fail "$(cat log)"
    (cd "$1/build" && cpack -G DEB) >log 2>&1 || fail "$(cat log)"
    cmp -s "$1/program" "$1/build/program" || fail "$2: the package has an earlier build"
    set -- "$2" "$1"/build/chapterd_*.deb
    [ $# = 2 ] || fail "$1: the build directory has several packages"
    version=$(dpkg-deb -f "$2" Version)
    echo "$version: $1"
    dpkg --compare-versions "$version" gt "$previous" || fail "It does not upgrade $previous."
    previous=$version
}

commit 0.9.0 2020-01-01T10:00:00
git clone -q origin clone
upgrades clone "the first commit"

for time in 2020-01-01T10:00:01 2020-01-01T10:00:01 2020-01-01T09:00:00; do
    commit 0.9.0 $time
    git -C clone pull -q
    upgrades clone "after git pull, a commit of $time"
done

commit 0.9.0 2020-01-02T10:00:00
git clone -q --depth 1 "file://$work/origin" shallow
upgrades shallow "a shallow clone"

commit 0.9.0 2020-01-03T10:00:00
git -C origin archive --prefix=archive/ HEAD | tar -x -C clone
upgrades clone/archive "an archive, unpacked inside an older clone"

commit 0.9.0 2020-01-04T10:00:00
git -C clone pull -q
upgrades clone "a clone after an archive"

mkdir copy
cp origin/CMakeLists.txt origin/version.cmake origin/program copy
upgrades copy "a copy without history"

commit 0.10.0 2020-01-05T10:00:00
git -C clone pull -q
upgrades clone "the next release"

# A guessed version could be higher than that of a later commit.
echo damaged >clone/.git/HEAD
if (cd clone/build && cpack -G DEB) >log 2>&1; then
    fail "A package was built although git could not read the history."
fi
grep -q 'git could not read' log || fail "$(cat log)"
