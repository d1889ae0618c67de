// What eslint holds new JavaScript to. The scripts of a page share globals, which tsc checks.
const { recommended } = require("@eslint/js").configs;

module.exports = [
  recommended,
  { rules: { "no-undef": "off", "no-unused-vars": ["error", { vars: "local" }] } },
  { files: ["lua/sim/**/*.js"], languageOptions: { sourceType: "script" } },
];
