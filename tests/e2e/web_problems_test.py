# SPDX-License-Identifier: MPL-2.0
"""The web UI's status, banner, errors and messages, in the reader's language."""

import datetime
import glob
import os
import re

from backup_failures_test import use_disk
from browser import browser_of, run
from dated import Dated
from federation import HEARD, Federation, check, wait_until
from hq_restore_test import back_up, recover, restore
from list_server import ListServer, alarms, runs, stops
from page_server import page_of

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../..")
ENGLISH_OR_JARGON = re.compile(r"\b(HQ|the|is|node|daemon|chapterctl|chapterd)\b|\d{4}", re.I)
# Answer the next request for a name in place of the server, as a proxy does.
FAKE_ANSWER = """
const [name, status, type, body, done] = arguments;
const real = window.fetch;
window.fetch = (path, ...rest) => {
    if (path !== `/api/${name}`) {
        return real(path, ...rest);
    }
    window.fetch = real;
    return Promise.resolve(new Response(body, { status, headers: { "Content-Type": type } }));
};
import("/server.js")
    .then((server) => name === "import" ? server.sendList("", { apply: true }) : server.ask(name))
    .then(() => done(""), (error) => done(error.message));"""
# Let the messages' timers be run by hand.
HOLD_TIMERS = """
const real = window.setTimeout;
window.setTimeout = (work, ms) => {
    if (!new Error().stack.includes("/message.js")) {
        return real(work, ms);
    }
    window.expire = () => { window.expire = null; work(); };
    return 0;
};"""


def read(*patterns):
    texts = []
    for pattern in patterns:
        for path in glob.glob(os.path.join(ROOT, pattern), recursive=True):
            with open(path, encoding="utf-8") as file:
                texts.append(file.read())
    return "".join(texts)


def test_every_code_has_a_text():
    """The check of the catalogs then sees to French and Spanish."""
    sources = read("daemon/**/*.c", "proto/**/*.c")
    table = read("include/chapterd/control.h").split("#define CAUSE_TABLE")[1].split("\n\n")[0]
    causes = set(re.findall(r'X\(\w+, "([a-z-]+)"', table)) - {"none"}
    for codes, files in ((re.findall(r'REFUSAL\(\s*"([^"]+)"', sources), "*.js"),
                         (re.findall(r'ALARM\(\s*"([^"]+)"', sources), "alarm_texts.js"),
                         (causes, "explanation_texts.js")):
        known = re.findall(r'"([a-z-]+)": (?:_\(|\(count[,)]|\[)', read("client/web/page/" + files))
        check(len(codes) > 20, "the codes are found")
        check(set(codes) <= set(known), "%s lacks %s" % (files, set(codes) - set(known)))
    rows = re.findall(r"(?m)^(\S+) \| (?:critical|warning|passing|notice)(?: or \w+)? \| .+ \| .",
                      read("daemon/control/diagnosis/alarm_codes.txt"))
    check(sorted(rows) == sorted(set(re.findall(r'ALARM\(\s*"([^"]+)"', sources))),
          "each alarm has one row in the table of levels, and each row is used")
    check('"remedy"' not in read("daemon/control/diagnosis/alarms.c",
                                 "daemon/control/diagnosis/notices.c"), "an alarm without a code")


def test_refusals_have_causes():
    with Federation() as f, page_of(f.hq) as page:
        page.enter()

        def keys_of(answer):
            return [answer.get(key) for key in ("code", "cause", "field", "values")]

        ops = [{"op": "put", "fields": fields} for fields in (
            {"name": "Ann", "email": "nowhere"}, {"city": "Cork"}, {"name": "A", "x": "x" * 5000})]
        wanted = [["INVALID", "not-an-email", "email", None], ["INVALID", "required", "name", None],
                  ["TOO_LARGE", "too-long", "x", {"limit": 4096}]]
        for results in (page.ask("members.apply", ops=ops)[1]["results"],
                        f.hq.ask("members.apply", ops=ops, brief=True)["failed"]):
            check([keys_of(x) for x in results] == wanted, results)
        for name, arguments, keys in (
                ("offices.add", {"fields": {"holder": "Ann"}}, ["USAGE", "required", "seat", None]),
                ("invite", {"chapter": "be", "country": "Belgium"},
                 ["USAGE", "not-a-country", "country", None]),
                ("invite", {"chapter": "hq"}, ["INVALID", "invalid", "chapter", None]),
                ("explain", {"chapter": "x"}, ["NOT_FOUND", "no-chapter", None, {"chapter": "x"}]),
                ("offices.list", {"cursor": 1}, ["USAGE", None, None, None])):
            code, answer = page.ask(name, **arguments)
            check(code == 422 and keys_of(answer) == keys and answer["error"], answer)


def wait_for_alarm(node, code):
    wait_until(lambda: code in [x["code"] for x in node.status()["alarms"]], 60, code, 0.1)


def toggle_pause(browser):
    """A real click would leave the pointer where a message waits for it to go."""
    browser.driver.execute_script("arguments[0].click()", browser.sees("footer [type=checkbox]"))


def sees_one_banner(browser, status, text):
    browser.sees("#sync", status)
    browser.sees("#banner", text)
    banner, = browser.all("#banner > *")
    check(not ENGLISH_OR_JARGON.search(banner.text), banner.text)


def message_of(browser, name, **arguments):
    return browser.driver.execute_async_script("""
        const [name, args, done] = arguments;
        import("/server.js").then((server) => server.ask(name, args))
            .then(() => done(""), (error) => done(error.message));""", name, arguments)


def check_proxy_errors(browser):
    def faked(*answer):
        return browser.driver.execute_async_script(FAKE_ANSWER, *answer)

    text = faked("import", 504, "text/html", "<h1>Gateway Time-out</h1>")
    check("trop de temps" in text and "L'import a peut-être eu lieu" in text, text)
    text = faked("members.apply", 200, "application/json", '{"results":[{"ok"')
    check("peut-être été enregistrée" in text, text)
    text = faked("counts", 502, "text/plain", "")
    check("ne répond pas" in text and "enregistr" not in text, text)
    text = message_of(browser, "members.apply", ops=1)
    check(text.endswith("Rien n'a été enregistré.") and not ENGLISH_OR_JARGON.search(text), text)


def check_progress_line(browser):
    progress = {"slow": True, "bytes_per_second": 8000, "done": 7000, "total": 28000,
                "remaining_seconds": 100}
    line = browser.driver.execute_async_script("""
        const [progress, done] = arguments;
        import("/progress.js").then(({ drawReceiving }) =>
            done(drawReceiving({ progress }).textContent));""", progress)
    check(re.sub("[\u2068\u2069]", "", line) == "Slow connection (about 64 kbit/s). "
          "7,000 of 28,000 changes received. About 2 minutes remaining.", line)


def check_header_fits(browser):
    """Headquarters has the longest menu."""
    browser.sees("#sync .reminders")  # a term ends, which is no reason for a banner
    check(not browser.all("#banner *"), "a banner for a reminder")
    check(browser.sees("header").size["height"] < 60, "the header has two lines")


def check_root_cause(browser):
    """The effects of a suspension would say that changes are saved."""
    codes = ["hq-offline", "backup-unheld", "hq-refuses", "suspended"]
    shown = browser.driver.execute_async_script("""
        const [codes, done] = arguments;
        import("/alarms.js").then(({ problemsOf }) =>
            done(problemsOf(codes.map((code) => ({ code }))).map(({ code }) => code)));""", codes)
    check(shown == ["suspended", "backup-unheld"], shown)


def check_messages(browser):
    script = browser.driver.execute_script

    def show(call):
        browser.driver.execute_async_script(
            "const done = arguments[0]; Promise.all([import('/message.js'), import('/dom.js')])"
            ".then(([m, { button }]) => { window.expire = null; %s; done(); })" % call)

    script(HOLD_TIMERS)
    show("m.say('Saved', button('Undo', () => {}))")
    browser.driver.switch_to.active_element.send_keys("\t")
    check(browser.driver.switch_to.active_element.text == "Undo", "one Tab reaches Undo")
    script("expire()")
    check(browser.all(".said"), "a message stays while it has the focus")
    script("document.activeElement.blur(); expire()")
    check(not browser.all(".said"), "a message goes away by itself")
    show("m.say(m.trouble(new Error('Failed')))")
    check(script("return expire === null"), "an error has no timer")
    script("const now = performance.now() + 5000; performance.now = () => now")
    browser.open("days")
    browser.sees("#message:empty")


def test_problems_in_french():
    with Federation("The International Society for the Study of Long Names") as f:
        fr = f.join("fr")
        f.hq.ctl("health", "rules", "set", "offices=treasurer")
        f.hq.ctl("offices", "add", "seat=chair", "holder=Ann",
                 "ends=%s" % (datetime.date.today() + datetime.timedelta(days=9)))
        fr.add(name="Nora Petit")
        f.agree()
        with browser_of(f.hq) as browser:
            check_progress_line(browser)
            browser.speak("fr")
            check_header_fits(browser)
        with browser_of(fr) as browser:
            browser.sees("#sync", "À jour")
            check(not browser.all("#banner *"), "a banner although all is well")
            toggle_pause(browser)
            browser.sees("#sync", "En pause")
            f.hq.stop()
            fr.add(name="Zoé Durand")
            check_proxy_errors(browser)
            check_messages(browser)
            wait_for_alarm(fr, "hq-offline")
            toggle_pause(browser)

            browser.press("Hors ligne", "#sync a")
            health = browser.sees(".health", "Fonctions vacantes").text
            check("Trésor" in health and "depuis" not in health, health)  # the date would move
            browser.sees(".alarms", "Le siège est hors ligne")
            browser.sees(".sync-facts", "Plus anciennes nouvelles")
            browser.fits("status")
            browser.open("members")
            sees_one_banner(browser, "Hors ligne", "Le siège est hors ligne. Vos modifications "
                            "sont enregistrées et seront envoyées automatiquement.")
            browser.fits("offline")
            browser.press("Détails techniques", "#banner summary")
            browser.sees("#banner [lang=en]", "HQ is unreachable")

            fr.stop()
            browser.open("seats")
            browser.sees(".not-shown")
            sees_one_banner(browser, "Déconnecté", "Le service des adhésions ne répond pas")
            f.hq.start()
            fr.start()
            browser.sees("main > :not(.not-shown) h1")  # without a click
            f.agree()
            f.hq.ask("chapters.suspend", chapter="fr")
            wait_for_alarm(fr, "suspended")
            browser.open("status")
            browser.sees(".alarms", "Le siège a suspendu ce chapitre")
            check_root_cause(browser)
            text = message_of(browser, "offices.add", fields={"seat": "chair", "holder": "Ann"})
            check(text.endswith("le siège a suspendu ce chapitre."), text)

            fr.stop()
            browser.open("members")
            browser.driver.refresh()
            browser.sees("main .trouble", "Le service des adhésions ne répond pas")
            fr.start()
            sees_one_banner(browser, "Lecture seule", "Le siège a suspendu ce chapitre")


def test_a_stopped_source():
    with Federation() as f, ListServer() as server:
        fr = f.join("fr")
        fr.ctl("source", "set", server.link)
        runs(fr, added=20)
        server.serve(b"")
        stops(fr, "empty")
        with browser_of(fr) as browser:
            for language, text in (("fr", "L'import programmé s'est arrêté"),
                                   ("es", "La importación programada se ha detenido"),
                                   ("en", "The scheduled import has stopped")):
                browser.speak(language)
                browser.sees("#banner", text)
            browser.open("changes")
            browser.sees("li", "Import of the connected list")
            browser.open("lists")
            browser.sees(".source")
            browser.fits("source-stopped")
        wait_until(lambda: alarms(f.hq), HEARD, "HQ knows")
        f.all_current([f.hq])
        with browser_of(f.hq) as browser:
            browser.speak("en")
            browser.sees(".state", "Some scheduled imports are not up to date.")
            browser.sees("table", "Import stopped")
            browser.sees("table", "List last read")
            browser.fits("source-at-hq")


def test_a_finding_leads_to_its_member():
    with Federation() as f:
        for _ in range(2):
            f.hq.ctl("members", "add", "name=Ana Twice", "external_id=7")
        f.hq.ctl("verify", "--deep")
        with browser_of(f.hq) as browser:
            browser.speak("en")
            for path in ("day/" + f.hq.ask("days.list")["days"][-1]["date"], "status"):
                browser.open(path)
                browser.sees(".alarms", "1 member has the same member number")
            browser.press("Show member")
            browser.sees("h1", "Ana Twice")


def test_failing_backups():
    with Dated(begins="2031-06-02 12:00") as f:
        os.rmdir(use_disk(f.hq, []))
        f.hq.ctl("backup", "--due", check=False)
        f.pass_to("2031-06-05 12:00")
        f.hq.ctl("backup", "--due", check=False)
        with browser_of(f.hq) as browser:
            browser.speak("en")
            browser.sees("#banner", "failing since Jun 2, 2031. The backup disk is not connected")
    causes = set(re.findall(r'\] = \{ "([a-z-]+)"', read("daemon/io/backup_fault.c")))
    known = re.findall(r'"([a-z-]+)": _\(', read("client/web/page/alarm_texts.js"))
    check(causes - set(known) == {"other"}, "a cause of failed backups has no text")


def test_a_date_is_closed_twice():
    date = "2031-07-01"
    with Dated(begins="2031-06-30 12:00") as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        f.pass_to(date)
        f.signed(date)
        f.agree()
        backup = back_up(f)
        lu.stop()
        hq.ctl("days", "close", date)
        f.agree()
        fr.stop()
        restore(f, backup)
        lu.start()
        f.agree()
        recover(f)
        f.pass_to(date + " 00:30")  # HQ stops waiting for an earlier result
        hq.ctl("days", "close", date)
        fr.start()
        wait_for_alarm(hq, "closed-twice")
        with browser_of(hq) as browser:
            for language, text in (("fr", "deux résultats pour le 1"),
                                   ("es", "dos resultados para el 1 jul 2031"),
                                   ("en", "two results for Jul 1, 2031")):
                browser.speak(language)
                browser.open("status")
                browser.sees(".alarms", text)
            browser.open("day/" + date)
            browser.sees("main", "Headquarters signed two results for this date")
            browser.sees("main", "Closed twice")


def test_nobody_holds_the_backup():
    """A backup on the same machine is not enough.  The status page still tells the sync state."""
    with Dated(begins="2031-06-02 12:00") as f:
        fr = f.join("fr")
        fr.add(name="Nora Petit")
        f.hurry_until(lambda: fr.status()["node"]["held"]["current"], 300, "a held backup")
        f.pass_to("2031-06-20 12:00")
        f.hurry_until(lambda: fr.status()["node"]["held"]["unheld"], HEARD, "the alarm")
        with browser_of(fr) as browser:
            browser.speak("en")
            browser.press("Not backed up", "#sync a.warn")
            browser.sees(".status-page .sync", "Up to date")
            check(not browser.all("#sync .reminders, #banner *"), "the alarm is repeated")


if __name__ == "__main__":
    run(test_every_code_has_a_text, test_refusals_have_causes, test_problems_in_french,
        test_a_stopped_source, test_a_finding_leads_to_its_member, test_failing_backups,
        test_a_date_is_closed_twice, test_nobody_holds_the_backup)
