# SPDX-License-Identifier: MPL-2.0
"""Somebody else's program, outside of the checkout, uses the library: as it is installed, with
pkg-config or find_package, and as a part of their own project.  The examples do what they say."""

import datetime
import os
import shutil
import subprocess
import sys
import tempfile

from federation import BIN, SLOW, Failed, Federation, check, main
from skips import skip

SOURCE = os.path.realpath(os.path.join(os.path.dirname(__file__), "..", ".."))
BUILD = os.environ.get("CHAPTERD_BUILD") or os.path.join(BIN, "..")
EXAMPLES = os.path.join(SOURCE, "client", "library", "examples")
PROJECT = """cmake_minimum_required(VERSION 3.22)
project(outside C)
%s
add_executable(counts counts.c)
target_link_libraries(counts PRIVATE chapterd::client)
"""
FETCHED = """include(FetchContent)
FetchContent_Declare(chapterd GIT_REPOSITORY file://%s GIT_TAG main)
FetchContent_MakeAvailable(chapterd)"""


def run(*args, env=None):
    """What it prints."""
    ran = subprocess.run(args, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                         timeout=300 * SLOW, env={**os.environ, **(env or {})})
    if ran.returncode != 0:
        raise Failed("%s: exit %d\n%s%s" % (" ".join(args), ran.returncode, ran.stdout[-3000:],
                                            ran.stderr[-3000:]))
    return ran.stdout


def counts(program, node):
    """The program's first line."""
    return run(program, node.socket).splitlines()[0]


def build_project(folder, way, env=None):
    """A project of its own with CMake; its program."""
    os.mkdir(folder)
    shutil.copy(os.path.join(EXAMPLES, "counts.c"), folder)
    with open(os.path.join(folder, "CMakeLists.txt"), "w") as file:
        file.write(PROJECT % way)
    run("cmake", "-S", folder, "-B", os.path.join(folder, "build"), env=env)
    run("cmake", "--build", os.path.join(folder, "build"), env=env)
    return os.path.join(folder, "build", "counts")


def repository(folder):
    """These sources as they are now, committed."""
    shutil.copytree(SOURCE, folder, symlinks=True,
                    ignore=lambda at, names: {".git", "build"} if at == SOURCE else set())
    git = ["git", "-C", folder, "-c", "user.name=test", "-c", "user.email=test@example.org"]
    run(*git, "init", "--quiet", "--initial-branch=main")
    run(*git, "add", "--all")
    run(*git, "commit", "--quiet", "--no-gpg-sign", "--message=all")
    return folder


def other_languages():
    """Yield commands that compile older C and C++.  The library is C23, but its header is not."""
    compiler = [os.environ.get("CC") or "cc", *os.environ.get("CFLAGS", "").split(), "-O1",
                "-pedantic-errors", "-Wall", "-Wextra", "-Werror"]
    for standard in "c99", "c11":
        yield [*compiler, "-std=" + standard]
    if subprocess.run([compiler[0], "-xc++", "-E", os.devnull], capture_output=True).returncode:
        skip("the compiler has no C++")
        return
    for standard in "c++11", "c++23":
        yield [*compiler, "-std=" + standard, "-xc++", "-fno-exceptions"]


def installed(folder, node):
    prefix = os.path.join(folder, "prefix")
    run("cmake", "--install", BUILD, "--prefix", prefix, "--component", "dev")
    files = [os.path.join(at, name) for at, _, names in os.walk(prefix) for name in names]
    found = [os.path.dirname(f) for f in files if f.endswith("/chapterd-client.pc")]
    check(len(found) == 1 and len(files) < 12, "the library and no more: %s" % files)
    flags = run("pkg-config", "--cflags", "--libs", "chapterd-client",
                env={"PKG_CONFIG_PATH": found[0]}).split()
    program = os.path.join(folder, "counts")
    for compiler in other_languages():
        run(*compiler, os.path.join(EXAMPLES, "counts.c"), "-o", program, *flags)
        check(counts(program, node) == "3 members", "built with pkg-config and %s" % compiler)
    program = build_project(os.path.join(folder, "found"), "find_package(chapterd 0.1 REQUIRED)",
                            {"CMAKE_PREFIX_PATH": prefix})
    check(counts(program, node) == "3 members", "built with find_package")


def test_outside():
    soon = (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(10)).date()
    folder = tempfile.mkdtemp(prefix="chapterd-outside-")
    try:
        with Federation() as f:
            for name, fields in {"Ann": {"expires": soon.isoformat()}, "Bob": {}, "Eve": {}}.items():
                check(f.hq.add(name=name, country="FR", **fields)["ok"], "added")
            installed(folder, f.hq)
            program = build_project(os.path.join(folder, "fetched"),
                                    FETCHED % repository(os.path.join(folder, "repository")),
                                    {"CFLAGS": ""})
            check(counts(program, f.hq) == "3 members", "built with FetchContent")
            part = os.path.join(folder, "fetched", "build", "_deps", "chapterd-build")
            check(os.listdir(os.path.join(part, "client")) == ["library"] and
                  not os.path.exists(os.path.join(part, "tests")), "of it the library alone")
            check(run(program, f.hq.socket).splitlines()[1:] == ["  FR 3"], "the example in C")
            listed = run(sys.executable, os.path.join(EXAMPLES, "expiring.py"), "20", env={
                "CHAPTERD_SOCKET": f.hq.socket, "PATH": BIN + ":" + os.environ["PATH"]})
            check([line.split(",")[3] for line in listed.splitlines()] == ["name", "Ann"],
                  "the example in Python: " + listed)
    finally:
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    main(test_outside)
