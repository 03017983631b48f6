// Paths are relative to the repository root, where ./failover test --lint runs ESLint.
import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    rules: {
      eqeqeq: ["error", "smart"],
      "no-eval": "error",
      "no-unused-vars": ["error", { ignoreRestSiblings: true }],
      "no-var": "error",
      "prefer-const": "error",
    },
  },
  { files: ["**/build.mjs", "**/test/**/*.js"], languageOptions: { globals: globals.nodeBuiltin } },
  { files: ["**/openapi/start.js"], languageOptions: { globals: { SwaggerUIBundle: "readonly" } } },
];
