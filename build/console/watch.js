/**
 * Records dialogs, uncaught exceptions and console errors, none of which a page may cause.
 * @param {import("playwright-core").Page} page
 * @param {string[]} faults the list that receives them
 */
export function watch(page, faults) {
  page.on("dialog", (dialog) => {
    faults.push(`stored content was executed: ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on("pageerror", (error) => faults.push(String(error.stack)));
  page.on("console", (message) => {
    // Browsers log every error response and every failed connection, which are expected here.
    if (message.type() === "error" && !message.text().startsWith("Failed to load resource")) {
      faults.push(message.text());
    }
  });
}
