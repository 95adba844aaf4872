// The step of try.js that covers the regions on the start page. It uses a cluster of its own.

/** @typedef {import("./try-collections.js").Driver} Driver */

/** @param {Driver} driver */
async function testLagDuringCut({page, cluster, open, waitForText, screenshot}) {
  /** @param {string} name @param {RegExp} text */
  const waitForRegion = (name, text) =>
    page
      .getByRole("table", {name: "Regions"})
      .locator("tbody tr")
      .filter({has: page.getByRole("cell", {name, exact: true})})
      .filter({hasText: text})
      .waitFor({timeout: 60_000});
  await cluster.local("up", "--regions", "eu,us", "-n", "1", "--delay", "100ms", "--base-port", String(cluster.port));
  await open("");
  await waitForRegion("us", /serving.*1 of 1/u);
  await waitForText("This node is in eu.");
  await cluster.local("cut", "us");
  await cluster.put("cart/alice", "apples");
  await waitForRegion("us", /0 of 1/u);
  await waitForRegion("eu (home)", /to us: \d\d s, \d+ partitions? to send/u);
  await screenshot("regions");
  await cluster.local("heal");
  await waitForRegion("eu (home)", /to us: [\d.]+ ms$/u);
  await page.goto("about:blank");
  await cluster.local("down", "--purge");
}

/** @param {Driver} driver @returns {[string, () => Promise<void>][]} */
export function regionSteps(driver) {
  return [["the lag between regions rises during a cut and falls afterwards", () => testLagDuringCut(driver)]];
}
