/* SPDX-License-Identifier: MPL-2.0 */
/* ESLint's rules for this project. .ci/lint chooses the files and installs the modules. */
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
    js.configs.recommended,
    {
        linterOptions: { reportUnusedDisableDirectives: "error" },
        rules: { eqeqeq: ["error", "smart"], "no-var": "error", "prefer-const": "error" },
    },
    { files: ["client/**", "tests/**"], languageOptions: { globals: globals.browser } },
    { files: ["tests/**"], languageOptions: { globals: globals.node } },
];
