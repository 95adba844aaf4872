import js from "@eslint/js";
import globals from "globals";
import typescript from "typescript-eslint";

export default [
  {ignores: ["dist/**"]},
  js.configs.recommended,
  ...typescript.configs.recommendedTypeChecked.map((config) => ({...config, files: ["src/**/*.ts"]})),
  {
    files: ["src/**/*.ts"],
    languageOptions: {parserOptions: {projectService: true}},
    rules: {
      "@typescript-eslint/no-restricted-imports": [
        "error",
        {patterns: [{regex: "^[^.]", allowTypeImports: true, message: "Browsers must be able to load every module."}]},
      ],
    },
  },
  {files: ["src/express-session.ts"], rules: {"@typescript-eslint/no-restricted-imports": "off"}},
  {files: ["**/*.js"], languageOptions: {globals: globals.node}},
  {
    linterOptions: {reportUnusedDisableDirectives: "error"},
    rules: {
      complexity: ["error", 20],
      curly: "error",
      eqeqeq: "error",
      "max-lines": ["error", 500],
      "max-lines-per-function": ["error", 60],
      "max-params": ["error", 5],
      "no-param-reassign": "error",
      "prefer-const": "error",
    },
  },
];
