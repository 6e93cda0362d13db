# SPDX-License-Identifier: MPL-2.0
"""Configure the build as on systems that differ from Debian.  Nothing is compiled."""

import functools
import json
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from federation import SLOW, check, main

ROOT = Path(__file__).resolve().parents[2]
COMPILER = shutil.which(os.environ.get("CC") or "cc")
NEEDS = "chapterd needs GCC 16 or clang 22"
# Each library's pkg-config module, and a header that belongs to it.
HEADERS = {"libzmq": "zmq.h", "libczmq": "czmq.h", "libsodium": "sodium.h", "libzstd": "zstd.h",
           "jansson": "jansson.h", "libzip": "zip.h", "zlib": "zlib.h", "libidn2": "idn2.h",
           "libmicrohttpd": "microhttpd.h", "libcurl": "curl/curl.h", "expat": "expat.h"}
OPTIONAL_HEADERS = {"libseccomp": "seccomp.h", "libpq": "libpq-fe.h", "cmocka": "cmocka.h"}
LMDB_HEADER = "".join("#define MDB_VERSION_%s\t%%d\n" % x for x in ("MAJOR", "MINOR", "PATCH"))


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def provide(folder, modules):
    """Let pkg-config know only these modules, each with a directory of its own for headers."""
    (folder / "pc").mkdir()
    for module in modules:
        (folder / module).mkdir()
        write(folder / "pc" / (module + ".pc"), "Name: %s\nDescription:\nVersion: 99\n"
              "Cflags: -I%s\n" % (module, folder / module))


def run(folder, *command, **variables):
    """Return whether the command succeeded, and its output."""
    done = subprocess.run(
        command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        text=True, timeout=300 * SLOW,
        env={"PATH": os.environ["PATH"], "CC": COMPILER, "PKG_CONFIG_LIBDIR": str(folder / "pc"),
             **variables})
    return done.returncode == 0, done.stdout


def configure(folder, *options):
    return run(folder, "cmake", "-S", ROOT, "-B", folder / "build", *options)


def check_all_are_named(output):
    report = output.partition("chapterd needs these")[2]
    unnamed = [module for module in HEADERS if not re.search(r"(?m)^ +%s " % module, report)]
    check(not unnamed, "the message lacks %s:\n%s" % (unnamed, output))


def test_a_plain_build_needs_no_cmocka_and_no_lmdb_pc():
    with tempfile.TemporaryDirectory() as name:
        provide(Path(name), HEADERS)
        ok, output = configure(Path(name))
        check(ok, output)


def test_minizip_is_not_needed_and_does_not_hide_libzip():
    """libxlsxwriter's pkg-config file may require minizip, which has a zip.h of its own."""
    for others in ([], ["minizip"]):
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            provide(folder, [*HEADERS, "xlsxwriter", *others])
            with open(folder / "pc/xlsxwriter.pc", "a") as file:
                file.write("Requires.private: minizip\n")
            ok, output = configure(folder)
            check(ok, output)
            commands = (folder / "build/compile_commands.json").read_text()
            check(str(folder / "libzip") in commands, "libzip's headers are not searched")
            check(str(folder / "minizip") not in commands, "minizip's headers are searched")


def test_lmdb_1_is_refused():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        provide(folder, HEADERS)
        for version, suits in (((1, 0, 1), False), ((0, 9, 23), False), ((0, 9, 35), True)):
            write(folder / "prefix/include/lmdb.h", LMDB_HEADER % version)
            ok, output = configure(folder, "-DCMAKE_PREFIX_PATH=%s/prefix" % folder)
            check(ok == suits and (ok or "has %d.%d.%d" % version in output), output)


def link_sources(folder):
    (folder / "sources").mkdir()
    for entry in ROOT.iterdir():
        if entry.name != "build":
            (folder / "sources" / entry.name).symlink_to(entry)


def put_script(path, text):
    write(path, "#!/bin/sh\n%s\n" % text)
    path.chmod(0o755)
    return path


def old_compilers(folder):
    """Yield the name and the path of stand-ins for the newest compilers that are too old."""
    for name, macros in (("GCC 15", "-U__clang__ -U__GNUC__ -D__GNUC__=15"),
                         ("clang 21", "-D__clang__=1 -D__clang_major__=21 -D__clang_minor__=0 "
                                      "-D__clang_patchlevel__=0")):
        yield name, put_script(folder / name.replace(" ", "-"),
                               'exec %s -w %s "$@"' % (COMPILER, macros))


def test_cmake_refuses_an_old_compiler():
    """A project that builds only the client library gets the same message."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write(folder / "outside/CMakeLists.txt", "cmake_minimum_required(VERSION 3.22)\n"
              'project(outside C)\nadd_subdirectory("%s" chapterd)\n' % ROOT)
        for old, compiler in old_compilers(folder):
            for sources in (ROOT, folder / "outside"):
                shutil.rmtree(folder / "build", ignore_errors=True)
                ok, output = run(folder, "cmake", "-S", sources, "-B", folder / "build",
                                 CC=compiler)
                words = " ".join(output.split())
                check(not ok and words.count("CMake Error") == 1 and NEEDS in words and
                      "is version %s." % old.split()[1] in words, output)


def test_both_commands_refuse_old_tools_before_they_install():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        link_sources(folder)
        for program in ("dpkg", "apt-get", "npm"):
            put_script(folder / "bin" / program, "touch %s/used; exit 1" % folder)
        put_script(folder / "old/cmake", "echo cmake version 4.3.4")
        path = "%s/bin:%s" % (folder, os.environ["PATH"])
        cases = [("is %s," % old, {"CC": cc, "PATH": path}) for old, cc in old_compilers(folder)]
        cases.append(("absent is missing", {"CC": "absent", "PATH": path}))
        cases.append(("cmake is 4.3.4", {"PATH": "%s/old:%s" % (folder, path)}))
        for text, variables in cases:
            for script in ("demo", "run"):
                ok, output = run(folder, folder / "sources/tests" / script, **variables)
                check(not ok and output.count(NEEDS) == 1 and text in output, output)
        check(not (folder / "used").exists() and not (folder / "sources/build/release").exists(),
              "something was installed or built")


def test_both_commands_go_on_without_dpkg():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        provide(folder, [])
        (folder / "bin").mkdir()
        programs = {program.name: program for program in Path("/usr/bin").iterdir()}
        programs["cmake"] = shutil.which("cmake")
        for program, path in programs.items():
            if not program.startswith(("dpkg", "apt", "sudo", "npm")):
                (folder / "bin" / program).symlink_to(path)
        link_sources(folder)
        for script in ("demo", "run"):
            shutil.rmtree(folder / "sources/build", ignore_errors=True)
            ok, output = run(folder, folder / "sources/tests" / script, PATH=str(folder / "bin"))
            check(not ok and "tests/packages" in output and "apt-get" not in output, output)
            check_all_are_named(output)
            check("cmocka" in output.partition("chapterd needs these")[2], output)


@functools.cache
def includes_of(path):
    text = path.read_text(encoding="utf-8")
    own = [base / name for name in re.findall(r'(?m)^#include "(.*)"', text)
           for base in (ROOT, ROOT / "include", path.parent) if (base / name).is_file()]
    return own, set(re.findall(r"(?m)^#include <(.*)>", text))


def outside_headers(source):
    """Return the headers in <> that a source includes, also through the project's headers."""
    seen, waiting, found = set(), [source], set()
    while waiting:
        path = waiting.pop()
        if path not in seen:
            seen.add(path)
            own, outside = includes_of(path)
            waiting += own
            found |= outside
    return found


def test_each_library_in_a_place_of_its_own():
    """Under /usr, a source finds the headers of a library even if its target does not link it."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        modules = {**HEADERS, **OPTIONAL_HEADERS}
        provide(folder, modules)
        places = {header: folder / module for module, header in modules.items()}
        options = []
        for library, headers in (("LMDB", ["lmdb.h"]), ("CSV", ["csv.h"]),
                                 ("UNISTRING", ["unistr.h", "uninorm.h", "unictype.h"]),
                                 ("XLSXWRITER", ["xlsxwriter.h"]), ("Iconv", ["iconv.h"])):
            write(folder / library / "lmdb.h", LMDB_HEADER % (0, 9, 35))
            options.append("-D%s_INCLUDE_DIR=%s" % (library, folder / library))
            places.update(dict.fromkeys(headers, folder / library))
        write(folder / "libiconv.a", "")
        ok, output = configure(folder, "-DBUILD_TESTING=ON", "-DIconv_IS_BUILT_IN=OFF",
                               "-DIconv_LIBRARY=%s/libiconv.a" % folder, *options)
        check(ok, output)
        commands = json.loads((folder / "build/compile_commands.json").read_text())
        lacking = ["%s lacks %s" % (entry["file"], header) for entry in commands
                   for header in outside_headers(Path(entry["file"])) & places.keys()
                   if "%s " % places[header] not in entry["command"]]
        check(len(commands) > 500 and not lacking, "\n".join(lacking))
        linked = (folder / "build/client/CMakeFiles/chapterctl.dir/link.txt").read_text()
        check("libiconv.a" in linked, linked)


if __name__ == "__main__":
    main(test_a_plain_build_needs_no_cmocka_and_no_lmdb_pc,
         test_minizip_is_not_needed_and_does_not_hide_libzip, test_lmdb_1_is_refused,
         test_cmake_refuses_an_old_compiler,
         test_both_commands_refuse_old_tools_before_they_install,
         test_both_commands_go_on_without_dpkg, test_each_library_in_a_place_of_its_own)
