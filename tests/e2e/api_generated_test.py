# SPDX-License-Identifier: MPL-2.0
"""Validate the served OpenAPI document, generate a client from it, and run api_generated.mjs."""

import os
import pathlib
import re
import subprocess

from api import OPERATIONS, ROOT, api_of, equal, read
from dated import Dated
from federation import SLOW, check, main
from skips import skip

MODULES = os.path.join(ROOT, "build/openapi/node_modules")


def test_generated_client():
    if not os.path.exists(MODULES + "/.bin/oazapfts"):
        return skip("the OpenAPI tools are not installed; with Node.js 26, tests/run installs them")
    script = read("tests/e2e/api_generated.mjs")
    equal(set(re.findall(r"\bapi\.(\w+)\(", script)),
          {operation["operationId"] for operation in OPERATIONS.values()})
    with Dated() as f, api_of(f.join("fr")) as api, api_of(f.hq) as at_hq:
        folder = pathlib.Path(f.dir)
        (folder / "node_modules").symlink_to(MODULES)
        (folder / "openapi.json").write_bytes(api.page.request("GET", "/api/v1/openapi.json")[2])
        (folder / "script.mjs").write_text(script)
        for command in ([MODULES + "/.bin/validate-api", "openapi.json"],
                        [MODULES + "/.bin/oazapfts", "openapi.json", "client.mts"],
                        [MODULES + "/.bin/tsc", "--strict", "--skipLibCheck", "--target", "es2022",
                         "--module", "es2022", "--moduleResolution", "bundler", "client.mts"],
                        ["node", "script.mjs", api.url, api.token, at_hq.url, at_hq.token]):
            done = subprocess.run(command, cwd=folder, capture_output=True, text=True,
                                  timeout=180 * SLOW)
            check(done.returncode == 0, "%s: %s%s" % (command[0], done.stdout, done.stderr))
        f.agree()
        f.hq_has_all()
        equal([x["name"] for x in f.hq.json("members", "list")], ["Zoé Durand"])


if __name__ == "__main__":
    main(test_generated_client)
