/**
 * Records dialogs, uncaught exceptions and console errors, none of which a page may cause.
 * @param {import("playwright-core").Page} page
 * @param {string[]} errors the list that receives them
 */
export function recordPageErrors(page, errors) {
  page.on("dialog", (dialog) => {
    errors.push(`stored content was executed: ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on("pageerror", (error) => errors.push(String(error.stack)));
  page.on("console", (message) => {
    // Browsers log every error response and every failed connection, which are expected here.
    if (message.type() === "error" && !message.text().startsWith("Failed to load resource")) {
      errors.push(message.text());
    }
  });
}
