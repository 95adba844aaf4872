/* eslint-disable @typescript-eslint/no-restricted-imports -- only tests in Node.js load this module */
import {execFile, spawn} from "node:child_process";
import {once} from "node:events";
import {mkdtemp} from "node:fs/promises";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {Gramme} from "./client.js";

/** A throwaway node. */
export interface TestNode {
  endpoint: string;
  /** A client whose timeouts suit a busy machine. */
  db: Gramme;
  /** Closes that client, stops the node and deletes its data. */
  stop: () => Promise<void>;
}

const TIMEOUT_MS = 30_000;
/** Waits for a line, or for the end of the test's process, which closes the pipe even if it is killed. */
const CLEANUP = 'read -r _; [ ! -d "$1/cluster" ] || "$0" local down --purge -y --dir "$1/cluster" && rm -rf "$1"';

/** Starts an empty node with the command `gramme`, or the one in `GRAMME_COMMAND`. It ends with this process. */
export async function startNode(): Promise<TestNode> {
  const command = process.env.GRAMME_COMMAND || "gramme";
  // The other variables are meant for another cluster.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^GRAMME_(?!BASE_PORT$|NODE_OPTS$)/.test(name)),
  );
  const parent = await mkdtemp(join(tmpdir(), "gramme-"));
  const cleanup = spawn("sh", ["-c", CLEANUP, command, parent], {
    env,
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  const exit = once(cleanup, "exit");
  cleanup.unref();
  const remove = async () => {
    cleanup.ref();
    if (cleanup.stdin.writable) {
      cleanup.stdin.end("\n");
    }
    if ((await exit)[0] !== 0) {
      throw new Error(`could not stop the node; run gramme local down --purge --dir ${join(parent, "cluster")}`);
    }
  };
  try {
    const endpoint = await up(command, join(parent, "cluster"), env);
    const db = new Gramme({endpoints: endpoint, timeoutMs: TIMEOUT_MS, attemptTimeoutMs: TIMEOUT_MS});
    return {endpoint, db, stop: () => db.close().finally(remove)};
  } catch (error) {
    await remove().catch(() => undefined);
    throw error;
  }
}

async function up(command: string, directory: string, env: NodeJS.ProcessEnv): Promise<string> {
  const output = await new Promise<string>((resolve, reject) => {
    execFile(command, ["local", "up", "-n", "1", "--dir", directory, "-o", "json"], {env}, (error, text, errors) => {
      if (error?.code === "ENOENT") {
        reject(new Error(`there is no command ${command}; add it to the PATH, or set GRAMME_COMMAND`));
      } else if (error) {
        reject(new Error(`gramme local up failed: ${errors}`));
      } else {
        resolve(text);
      }
    });
  });
  return (JSON.parse(output) as {nodes: [{data: string}]}).nodes[0].data;
}
