# SPDX-License-Identifier: MPL-2.0
"""Import text in East Asian encodings and vCard files, and refuse other files with their cause."""

import gzip
import json
import itertools
import os

from federation import Federation, check, main

OK, FAILED, REJECTS = 0, 1, 4


class Desk:
    """One node, and the files that are given to it."""

    def __init__(self, federation):
        self.node = federation.hq
        self.dir = federation.dir

    def write(self, name, content):
        path = os.path.join(self.dir, name)
        with open(path, "wb") as file:
            file.write(content)
        return path

    def read(self, name):
        with open(os.path.join(self.dir, name), "rb") as file:
            return file.read()

    def give(self, name, content, code, *args):
        got, out, err = self.node.ctl("import", self.write(name, content), *args, check=False)
        check(got == code, "%s: exit %d: %s%s" % (name, got, out, err))
        return out + err

    def has(self, *names):
        found = {member["name"] for member in self.node.json("members", "list")}
        check(found >= set(names), (names, found))


def encodings(desk):
    """The rejects file is in the same encoding, and the standard's name means Excel's superset."""
    years = itertools.count(2010)
    for codec, name, good, bad in (("cp932", "Shift_JIS", "髙橋 健", "山﨑 能子"),
                                   ("cp949", "EUC-KR", "김민준", "박똠방"),
                                   ("gbk", "GB2312", "王建国", "朱镕华"),
                                   ("cp950", "Big5", "陳志明", "許功碁"),
                                   ("cp874", "TIS-620", "สมชาย ใจดี", "มาลี – ทองดี"),
                                   ("iso2022_jp", "ISO-2022-JP", "中村 翔太", "小林 陽子")):
        year = next(years)  # with the same date, a new row might be a renamed member
        text = "name,joined\r\n%s,%d-01-02\r\n%s,%d-02-30\r\n" % (good, year, bad, year)
        desk.give("a.csv", text.encode(codec), REJECTS, "--apply")
        repaired = desk.read("a.rejects.csv").replace(b"-02-30", b"-02-03")
        desk.give("b.csv", repaired, OK, "--apply", "--encoding", name)
        desk.has(good, bad)
    # Parts of these names are valid UTF-8.
    desk.give("c.csv", "name\n越颖\n益建军\n".encode("gbk"), OK, "--apply")
    desk.give("d.csv", "氏名\tcity\r\n吉田 誠\t東京\r\n".encode("utf-16-le"), OK, "--apply")
    said = desk.give("e.csv", "name\nИван Орлов\n".encode(), OK, "--apply", "--encoding", "Big5")
    check("the encoding Big5 was not used" in said, said)
    garbled = "name\nОльга Волкова\n".encode().decode("cp1251")
    desk.give("f.csv", garbled.encode(), OK, "--apply")
    desk.give("g.csv", "name\nJAN PÄŤ\nРі Сі\nMarko Ć\n".encode(), OK, "--apply")
    said = desk.give("h.csv", "name\nMarÃa Soto\n".encode(), OK)
    check("seems to have been garbled" in " ".join(said.split()), said)
    desk.has("越颖", "吉田 誠", "Иван Орлов", "Ольга Волкова", "JAN PÄŤ", "Рі Сі", "Marko Ć")


def the_answer_is_remembered(desk):
    close = b"name,notes\nZo\xe9 Gy\xf5r,x\n"
    said = desk.give("close.csv", close, FAILED, "--apply")
    check("encoding = Windows-1250" in said and "Zoé Győr" in said and "Zoé Gyõr" in said, said)
    answer = desk.write("answer.map", b"encoding = Windows-1250\n")
    desk.give("close.csv", close, OK, "--apply", "--map", answer)
    desk.give("close.csv", close.replace(b"Zo", b"No"), OK, "--apply")
    desk.give("next.csv", "name,notes\nŁucja Roy,x\n".encode(), OK, "--apply", "--map", answer)
    desk.has("Zoé Győr", "Noé Győr", "Łucja Roy")


def cards(desk):
    text = ("BEGIN:VCARD\r\nVERSION:3.0\r\nN:Weiß;Jörg;;;\r\nFN:Weiß\\, Jörg\r\n"
            "TEL;TYPE=CELL:+49 30 5550100\r\nEMAIL:jw@x.example\r\n"
            "ADR:;;Am Markt 1;Köln;;50667;Germany\r\nEND:VCARD\r\n"
            "BEGIN:VCARD\r\nFN:Käthe Groß\r\nEMAIL:kg@\r\nEND:VCARD\r\n"
            "BEGIN:VCARD\r\nFN:Uwe\r\nEND:VCARD\r\n"
            "BEGIN:VCARD\r\nFN:Board\r\nKIND:group\r\nEND:VCARD\r\n")
    for codec in ("utf-8", "utf-16", "cp1252"):
        said = desk.give("phone.vcf", text.encode(codec), REJECTS, "--apply")
        check("3 contacts in vCard format" in said and "line 9" in said and "group" in said, said)
    member, = [m for m in desk.node.json("members", "list") if m["name"] == "Jörg Weiß"]
    check((member["city"], member["country"], member["phone"]) == ("Köln", "DE", "+49 30 5550100"),
          member)
    repaired = desk.read("phone.rejects.csv").replace(b"kg@", b"kg@x.example")
    result = json.loads(desk.give("fixed.csv", repaired, OK, "--apply", "--json").splitlines()[0])
    check(result["added"] == 1, result)
    desk.has("Käthe Groß", "Uwe")
    said = desk.give("cut.vcf", text[:-30].encode(), FAILED, "--apply")
    check("line 16" in said and "incomplete" in said, said)


def contacts(desk):
    """Google writes the parts of two addresses in one cell, and the first may be empty."""
    desk.give("google.csv", b"First Name,Last Name,E-mail 1 - Value,Address 1 - City\n"
              b"Bo,Li,bo@x.example, ::: Lyon\nAl,Wu,al@x.example,Nice ::: Pau\n", OK, "--apply")
    cities = {member["name"]: member.get("city") for member in desk.node.json("export")}
    check((cities["Bo Li"], cities["Al Wu"]) == (None, "Nice"), cities)


def other_files(desk):
    table = "<table><tr><td>name</td></tr></table>"
    for content, cause in ((("\ufeff\n<meta charset=utf-8>" + table).encode(), "web page"),
                           (("<!-- a, b -->" + table).encode("utf-16"), "web page"),
                           (("<b>Members, 2020</b>" + table).encode(), "web page"),
                           (b'<?xml version="1.0"?><Workbook>', "spreadsheet in an XML file"),
                           (b"MIME-Version: 1.0\r\n", "MHTML"),
                           (b"{\\rtf1\\ansi", "RTF"),
                           (b'[\n {"name": "A"}]', "JSON"),
                           (b"version: 1\n\ndn: cn=A\n", "LDIF"),
                           (gzip.compress(b"name\nA\n"), "gzip"),
                           (b"\xff\xd8\xff\xe0", "an image"),
                           ("name\n".encode("utf-32"), "UTF-32"),
                           (bytes(range(256)), "binary data")):
        said = desk.give("list.xls", content, FAILED)
        check(cause in said, "no %r in: %s" % (cause, said))
    desk.give("tags.csv", b"<name>,<notes>\nAl Roy,<b>a</b>\n", OK)
    desk.give("html.csv", ("name,notes\nAl Roy,%s\n" % table).encode(), OK)
    # Loading this sparse file would need a terabyte of memory.
    huge = desk.write("huge", b"not feeds")
    os.truncate(huge, 1 << 40)
    code, _, err = desk.node.ctl("feeds", "import", huge, check=False)
    said = desk.node.ctl("config", "check", huge, check=False)[2]
    os.unlink(huge)
    check("is not a configuration file" in said, said)
    check(code == FAILED and "was not written by feeds export" in err, err)


def test_text_files():
    with Federation() as federation:
        for part in (encodings, the_answer_is_remembered, cards, contacts, other_files):
            part(Desk(federation))


if __name__ == "__main__":
    main(test_text_files)
