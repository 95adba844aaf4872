import {isNode} from "./node-transport.js";
import type {GrammeOptions} from "./options.js";
import {now} from "./waiting.js";

const UNIT_MS: Record<string, number | undefined> = {ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000};
const TOKEN_FILE_REFRESH_MS = 1000;

/** Reads the `GRAMME_*` variables, which the CLI and the other clients share. */
export function optionsFromEnvironment(): Partial<GrammeOptions> {
  if (!isNode()) {
    throw new TypeError("Gramme.fromEnv needs Node.js; pass the settings to new Gramme() instead");
  }
  const [ca, cert, key] = ["GRAMME_CA", "GRAMME_CERT", "GRAMME_KEY"].map((name) => readFile(name));
  const attempts = variable("GRAMME_MAX_ATTEMPTS");
  if (attempts !== undefined && !/^[1-9]\d*$/.test(attempts)) {
    throw new RangeError(`GRAMME_MAX_ATTEMPTS must be a positive integer, but is ${attempts}`);
  }
  return {
    endpoints: variable("GRAMME_ENDPOINTS"),
    token: variable("GRAMME_TOKEN") ?? tokenFile(),
    tls: (ca ?? cert ?? key) === undefined ? undefined : {ca, cert, key},
    timeoutMs: durationMs("GRAMME_REQUEST_TIMEOUT"),
    attemptTimeoutMs: durationMs("GRAMME_ATTEMPT_TIMEOUT"),
    maxAttempts: attempts === undefined ? undefined : Number(attempts),
    hedging: flag("GRAMME_HEDGING"),
    discovery: flag("GRAMME_DISCOVERY"),
    clusterId: variable("GRAMME_CLUSTER_ID"),
    zone: variable("GRAMME_ZONE"),
  };
}

function variable(name: string): string | undefined {
  const value = process.env[name]?.trim();
  return value === "" ? undefined : value;
}

function flag(name: string): boolean | undefined {
  const text = variable(name);
  if (text !== undefined && !/^(true|yes|on|1|false|no|off|0)$/i.test(text)) {
    throw new RangeError(`${name} must be true or false, but is ${text}`);
  }
  return text === undefined ? undefined : /^(true|yes|on|1)$/i.test(text);
}

function durationMs(name: string): number | undefined {
  const text = variable(name);
  if (text === undefined) {
    return undefined;
  }
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?) *([a-z]+)$/.exec(text.toLowerCase()) ?? [];
  const ms = Number(amount) * (UNIT_MS[unit] ?? NaN);
  if (!(ms > 0)) {
    throw new RangeError(`${name} must be a duration with a unit, such as 500ms or 2s, but is ${text}`);
  }
  return ms;
}

/** Reads the text of the file that a variable names, in UTF-8 or, as PowerShell saves it, in UTF-16. */
function readFile(name: string, path = variable(name)): string | undefined {
  if (path === undefined) {
    return undefined;
  }
  try {
    const bytes = process.getBuiltinModule("node:fs").readFileSync(path);
    return bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf16le" : "utf8").trim();
  } catch (error) {
    // The other variables may hold a private key instead of its path.
    const file = name === "GRAMME_TOKEN_FILE" ? `${path}: ` : "";
    const code = (error as {code?: string}).code ?? "unreadable";
    // eslint-disable-next-line preserve-caught-error -- the cause contains the value
    throw new TypeError(`${name} must be the path of a readable file (${file}${code})`);
  }
}

/** Follows a token that is rotated in its file. While the file is missing or empty, the last token stays in use. */
function tokenFile(): (() => string) | undefined {
  const path = variable("GRAMME_TOKEN_FILE");
  const first = readFile("GRAMME_TOKEN_FILE", path);
  if (path === undefined || first === undefined) {
    return undefined;
  }
  if (first === "") {
    throw new TypeError(`GRAMME_TOKEN_FILE must name a file with a token, but ${path} is empty`);
  }
  // The process may change its directory later.
  const absolute = process.getBuiltinModule("node:path").resolve(path);
  let token = first;
  let readAt = now();
  return () => {
    if (now() - readAt > TOKEN_FILE_REFRESH_MS) {
      readAt = now();
      try {
        token = readFile("GRAMME_TOKEN_FILE", absolute) || token;
      } catch {
        // The file is being replaced.
      }
    }
    return token;
  };
}
