# SPDX-License-Identifier: MPL-2.0
"""The Download button of the web UI's tables saves their rows with the right types."""

import datetime
import io
import json
import zipfile
from xml.etree import ElementTree

from browser import browser_of, run
from federation import Federation, check
from page_server import page_of
from sheets import MAIN, place_of, text_of

DRAW = """const [joined, done] = arguments;
Promise.all([import("/table.js"), import("/dom.js")]).then(([{ table }, { button, update }]) => {
    update(document.querySelector("#place"), table("Dues 1/2", [
        ["Name", (row) => row.name],
        ["Members", (row) => row.members.toLocaleString("en"), "figure"],
        ["Joined", () => "long ago", "", () => joined],
        ["Owes", () => "some", "figure", (row) => ({ amount: row.owes, decimals: 2 })],
        ["Action", () => button("Remove", () => {})],
    ], [{ name: "=1+1", members: 1234, owes: 1250 }],
    { total: { name: "007", members: 0, owes: -5 } }));
    done();
});"""


def read_values(data):
    """Read a workbook's rows as texts, numbers, dates and None.  Fail on a formula."""
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        styles = ElementTree.fromstring(archive.read("xl/styles.xml"))
        sheet = ElementTree.fromstring(archive.read("xl/worksheets/sheet1.xml"))
    dates = {x.get("numFmtId") for x in styles.iter(MAIN + "numFmt") if "yy" in x.get("formatCode")}
    is_date = [x.get("numFmtId") in dates for x in styles.find(MAIN + "cellXfs")]

    def value_of(cell):
        check(cell.find(MAIN + "f") is None, "%s is a formula" % cell.get("r"))
        if cell.get("t") == "inlineStr":
            return text_of(cell)
        number = float(cell.find(MAIN + "v").text)
        return (datetime.date(1899, 12, 30) + datetime.timedelta(number)
                if is_date[int(cell.get("s", 0))] else number)

    rows = [{place_of(cell.get("r")): value_of(cell) for cell in row}
            for row in sheet.iter(MAIN + "row")]
    return [[row.get(at) for at in range(len(rows[0]))] for row in rows]


def download_table(browser, title):
    """Press the Download button of the table or chart with that title, and return the rows."""
    selector = "button.download[aria-label*='\u2068%s\u2069']" % title
    return read_values(browser.download(lambda: browser.press("", selector))[1])


def test_download():
    """Numbers and dates keep their type, and a redrawn table saves its new data."""
    with Federation() as f:
        with browser_of(f.hq) as browser:
            browser.driver.execute_script(
                "document.body.appendChild(document.createElement('div')).id = 'place'")
            for joined in ("2001-01-01", "2026-12-31"):  # both look the same on the screen
                browser.driver.execute_async_script(DRAW, joined)
            name, data = browser.download(lambda: browser.press("Download", "#place button"))
            day = datetime.date(2026, 12, 31)
            check(name == "Dues 1-2.xlsx", name)
            rows = read_values(data)
            check(rows == [["Name", "Members", "Joined", "Owes"], ["=1+1", 1234, day, 12.5],
                           ["007", 0, day, -0.05]], rows)
        with page_of(f.hq, "--read-only") as page:
            page.enter()
            for rows in (None, [], [[]], [["a"], ["b", "c"]], [[True]],
                         [[{"amount": 1, "decimals": 9}]]):
                check(page.ask("spreadsheet", rows=rows)[0] == 400, "%s is accepted" % rows)
            body = json.dumps({"rows": [["a", "b"], [{"date": "2026-02-30"}, None]]}).encode()
            rows = read_values(page.request("POST", "/api/spreadsheet", body)[2])
            check(rows == [["a", "b"], ["2026-02-30", None]], rows)


if __name__ == "__main__":
    run(test_download)
