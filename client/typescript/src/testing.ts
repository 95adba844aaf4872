/* eslint-disable @typescript-eslint/no-restricted-imports -- only tests in Node.js load this module */
import {execFile} from "node:child_process";
import {existsSync} from "node:fs";
import {mkdtemp, rm} from "node:fs/promises";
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

/** Starts an empty node with the command `gramme`, or the one in `GRAMME_COMMAND`. */
export async function startNode(): Promise<TestNode> {
  const parent = await mkdtemp(join(tmpdir(), "gramme-"));
  const directory = join(parent, "cluster");
  const remove = async () => {
    if (existsSync(directory)) {
      await local("down", "--purge", "-y", "--dir", directory);
    }
    await rm(parent, {recursive: true, force: true});
  };
  try {
    const {nodes} = JSON.parse(await local("up", "-n", "1", "--dir", directory, "-o", "json")) as {
      nodes: [{data: string}];
    };
    const db = new Gramme({endpoints: nodes[0].data, timeoutMs: TIMEOUT_MS, attemptTimeoutMs: TIMEOUT_MS});
    return {endpoint: nodes[0].data, db, stop: () => db.close().finally(remove)};
  } catch (error) {
    await remove().catch(() => undefined);
    throw error;
  }
}

function local(action: string, ...options: string[]): Promise<string> {
  const command = process.env.GRAMME_COMMAND || "gramme";
  // The other variables are meant for another cluster.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^GRAMME_(?!BASE_PORT$|NODE_OPTS$)/.test(name)),
  );
  return new Promise((resolve, reject) => {
    execFile(command, ["local", action, ...options], {env}, (error, output, errors) => {
      if (error?.code === "ENOENT") {
        reject(new Error(`there is no command ${command}; add it to the PATH, or set GRAMME_COMMAND`));
      } else if (error) {
        reject(new Error(`gramme local ${action} failed: ${errors}`));
      } else {
        resolve(output);
      }
    });
  });
}
