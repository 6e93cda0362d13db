# SPDX-License-Identifier: MPL-2.0
"""A real browser at the page: Debian's chromium, driven by python3-selenium.  With
CHAPTERD_PICTURES=DIR it leaves pictures of what it sees there."""

import base64
import contextlib
import os
import shutil
import tempfile

from federation import SLOW, check, main, wait_until
from page_server import page_of
from skips import skip, skip_all
from terminal_words import WATCH

try:
    from selenium import webdriver
    from selenium.common.exceptions import ElementClickInterceptedException, StaleElementReferenceException
    from selenium.webdriver.chrome.service import Service
    from selenium.webdriver.common.keys import Keys
    from selenium.webdriver.support.expected_conditions import alert_is_present
except ImportError:
    webdriver = None

DRIVER = shutil.which("chromedriver")
# The same engine as chromium, which is used otherwise, at a lower cost.  Debian's script in /usr/bin
# would leave the browser running when the driver ends it.
HEADLESS_SHELL = "/usr/lib/chromium/chromium-headless-shell"
# Fewer processes exchange fewer messages, and no script runs long enough to repay optimizing it.
ECONOMY = ("--in-process-gpu", "--enable-features=NetworkServiceInProcess2",
           "--js-flags=--no-opt --no-maglev --single-threaded")
MISSING = webdriver is None or DRIVER is None
PICTURES = os.environ.get("CHAPTERD_PICTURES")
AXE = os.path.join(os.path.dirname(__file__), "../../build/axe/node_modules/axe-core/axe.min.js")
RUN_AXE = """axe.run({ resultTypes: ["violations"], rules: { "target-size": { enabled: true } } }).then(
    (result) => arguments[0](result.violations.map((x) => [x.id, x.nodes[0].html])));"""
DROP = """const [name, data] = arguments;
const bytes = Uint8Array.from(atob(data), (c) => c.charCodeAt(0));
const dropped = new DataTransfer();
dropped.items.add(new File([bytes], name));
document.querySelector(".drop").dispatchEvent(
    new DragEvent("drop", { dataTransfer: dropped, bubbles: true, cancelable: true }));"""
# The driver clicks on a position.  If a banner or a late answer moves the element at that moment, the
# click lands elsewhere.  Discard such a click, and keep window.clickTarget until one arrives.
# An option is selected directly, without a position.
AIM = """window.clickTarget = arguments[0].matches("option") ? null : arguments[0];
window.checkClick ??= (event) => {
    if (window.clickTarget?.contains(event.target)) {
        window.clickTarget = null;
    } else if (window.clickTarget && event.isTrusted) {
        event.preventDefault();
        event.stopImmediatePropagation();
    }
};
addEventListener("click", window.checkClick, true);
arguments[0].scrollIntoView({ block: "center" });"""
# One step finds and sets the control, because a list is drawn again when its options arrive.
CHOOSE = """const [selector, value] = arguments;
const control = document.querySelector(selector);
if (!control || (control.options && ![...control.options].some((x) => x.value === String(value)))) {
    return false;
}
control.value = value;
["input", "change"].forEach((name) => control.dispatchEvent(new Event(name, { bubbles: true })));
return true;"""


class Browser:
    def __init__(self, driver, page):
        self.driver = driver
        self.host = page.host
        self.clicks = 0
        self.driver.get(page.address)
        self.sees("main h1")

    def all(self, selector, text=""):
        """All in one step: between two of them the page may be drawn anew."""
        return self.driver.execute_script(
            "return [...document.querySelectorAll(arguments[0])]"
            ".filter((x) => (x.innerText ?? '').includes(arguments[1]))", selector, text)

    def sees(self, selector, text=""):
        """The first element that has the text, once there is one."""
        return wait_until(lambda: self.all(selector, text), 60,
                          "%s with \"%s\"" % (selector, text), 0.05)[0]

    def press(self, text, selector="button:enabled, a, summary"):
        """Click on an element, and try again if the page has moved, covered or redrawn it."""
        def pressed():
            with contextlib.suppress(ElementClickInterceptedException, StaleElementReferenceException):
                found = self.sees(selector, text)
                self.driver.execute_script(AIM, found)
                found.click()
                return self.driver.execute_script("return !window.clickTarget")

        wait_until(pressed, 60, "pressing " + text)
        self.clicks += 1

    def shift_click(self, selector, x=0):
        """Click with Shift, x pixels to the right of the element's center."""
        webdriver.ActionChains(self.driver, 0).move_to_element_with_offset(self.sees(selector), x, 0) \
            .key_down(Keys.SHIFT).click().key_up(Keys.SHIFT).perform()

    def decline_to_leave(self, text, selector):
        """Follow a link, and answer the browser's question with Cancel.  press() would close that question."""
        self.sees(selector, text).send_keys(Keys.ENTER)
        wait_until(lambda: alert_is_present()(self.driver), 60, "a question before leaving").dismiss()

    def choose(self, selector, value):
        """Of a list or a calendar."""
        wait_until(lambda: self.driver.execute_script(CHOOSE, selector, value), 60,
                   "choosing %s in %s" % (value, selector), 0.05)

    def type(self, selector, text):
        field = self.sees(selector)
        field.send_keys(Keys.CONTROL + "a" + Keys.NULL, text)  # NULL releases Ctrl

    def drop(self, name, data):
        self.sees(".drop")
        self.driver.execute_script(DROP, name, base64.b64encode(data).decode())

    def speak(self, languages):
        agent = self.driver.execute_script("return navigator.userAgent")
        self.driver.execute_cdp_cmd("Network.setUserAgentOverride",
                                    {"userAgent": agent, "acceptLanguage": languages})
        self.driver.get("http://%s/" % self.host)

    def resize(self, width, height=900, scheme="light"):
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600})
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {
            "features": [{"name": "prefers-color-scheme", "value": scheme},
                         {"name": "prefers-reduced-motion", "value": "reduce"}]})

    def photograph(self, path, width, scheme="light", down_to="body"):
        self.resize(width, scheme=scheme)
        height = self.driver.execute_script("scrollTo(0, 0); return document.querySelector("
                                            "arguments[0]).getBoundingClientRect().bottom", down_to)
        self.resize(width, min(int(height) + 24, 2400), scheme)
        self.driver.save_screenshot(path)

    def fits(self, name):
        """Nothing is wider than a phone, or than a screen whose letters are twice as large; axe finds
        nothing, light or dark."""
        for width in (390, 1280) if PICTURES else ():
            for scheme in ("light", "dark"):
                self.photograph(os.path.join(PICTURES, "%s-%d-%s.png" % (name, width, scheme)), width,
                                scheme)
        if PICTURES:
            with open(os.path.join(PICTURES, name + ".pdf"), "wb") as file:
                file.write(self.printed())
        for width, scheme in ((360, "dark"), (640, "dark"), (1280, "light")):
            self.resize(width, scheme=scheme)
            wide = self.driver.execute_script("return document.documentElement.scrollWidth")
            check(wide <= width, "%s is %d wide on a screen of %d" % (name, wide, width))
            if width != 640 and os.path.exists(AXE):
                found = self.ask_axe()
                check(not found, "axe finds in %s, %s: %s" % (name, scheme, found))

    def printed(self, scale=1):
        """The page as a PDF on A4 paper."""
        return base64.b64decode(self.driver.execute_cdp_cmd(
            "Page.printToPDF", {"paperWidth": 8.27, "paperHeight": 11.69, "scale": scale})["data"])

    def open(self, path):
        """Go to an address such as "members?status=lapsed"."""
        self.driver.execute_script("location.hash = '#/' + arguments[0]", path)

    def download(self, press):
        """Call press(), and return the name and the bytes of the file that the browser saves."""
        with tempfile.TemporaryDirectory(prefix="chapterd-download-") as folder:
            self.driver.execute_cdp_cmd("Browser.setDownloadBehavior",
                                        {"behavior": "allow", "downloadPath": folder})
            press()

            def finished():  # the browser reserves the name with an empty file
                return [x for x in os.listdir(folder) if not x.startswith(".") and not x.endswith(".crdownload")
                        and os.path.getsize(os.path.join(folder, x)) > 0]

            name, = wait_until(finished, 60, "a download", 0.05)
            with open(os.path.join(folder, name), "rb") as file:
                return name, file.read()

    def ask_axe(self):
        if not self.driver.execute_script("return 'axe' in window"):
            with open(AXE) as file:
                self.driver.execute_cdp_cmd("Runtime.evaluate", {"expression": file.read()})
        return self.driver.execute_async_script(RUN_AXE)

    def weight(self):
        """Bytes that came over the line since the page was opened, without repeated questions."""
        return self.driver.execute_script(
            "return [...new Map(performance.getEntries().reverse().map("
            "(x) => [x.name, x.transferSize ?? 0])).values()].reduce((a, b) => a + b)")

    def is_well(self):
        """No script failed, nothing was refused by the page's own policy, and no page has shown the
        terminal's words.  Questions that the server answers with an error are told to the reader."""
        said = {x["message"] for x in self.driver.get_log("browser")
                if x["level"] == "SEVERE" and "/api/" not in x["message"]}
        check(not said, "the browser says:\n  " + "\n  ".join(sorted(said)))


@contextlib.contextmanager
def start_driver():
    wishes = webdriver.ChromeOptions()
    if os.path.exists(HEADLESS_SHELL):
        wishes.binary_location = HEADLESS_SHELL
    for wish in ("--headless=new", "--disable-gpu", "--disable-dev-shm-usage", "--lang=en",
                 "--hide-scrollbars", "--disable-background-networking", "--disable-component-update",
                 *ECONOMY):
        wishes.add_argument(wish)
    if os.geteuid() == 0:  # as root Chromium does not start with its sandbox
        wishes.add_argument("--no-sandbox")
    wishes.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    with tempfile.TemporaryDirectory(prefix="chapterd-browser-", ignore_cleanup_errors=True) as home:
        driver = webdriver.Chrome(options=wishes, service=Service(
            DRIVER, env={**os.environ, "TMPDIR": home, "HOME": home}))
        try:
            driver.set_script_timeout(60 * SLOW)  # as for the other waits
            driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": WATCH})
            yield driver
        finally:
            driver.quit()


shared = []  # the driver, because a browser takes long to start


@contextlib.contextmanager
def browser_of(node, *options):
    """Serve the node's web UI and open it in the browser that run() has started."""
    with page_of(node, *options) as page:
        browser = Browser(shared[0], page)
        browser.resize(1280, 800)
        yield browser
        browser.is_well()
        shared[0].get("about:blank")  # or it would go on asking a server that has ended


def run(*tests):
    """Run test cases that use browser_of()."""
    if MISSING:
        skip_all("the packages chromium-driver and python3-selenium are not installed")
    if not os.path.exists(AXE):
        skip("the accessibility checks need axe, which tests/run installs with Node.js 26")
    with start_driver() as started:
        shared.append(started)
        main(*tests)
