// Runs a local cluster with the gramme command, for the console's tests.
import {execFile} from "node:child_process";
import {promisify} from "node:util";

const run = promisify(execFile);
const TEXT_TYPE = "text/plain; charset=utf-8";

/** The trace id that all writes send. */
export const TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736";

export class Cluster {
  /**
   * @param {string} command the path of gramme
   * @param {string} folder the nodes' directory
   * @param {number} port the first node's data port
   */
  constructor(command, folder, port) {
    this.command = command;
    this.folder = folder;
    this.port = port;
    /** The access token, required once the cluster has one. */
    this.token = "";
    /** The first node's admin URL. */
    this.admin = this.adminOf(1);
  }

  /** @param {...string} args the arguments of "gramme local" */
  async local(...args) {
    await run(this.command, ["-q", "-y", "local", ...args, "--dir", this.folder], {
      env: {...process.env, GRAMME_TOKEN: this.token},
    });
  }

  /** @param {number} nodes */
  async up(nodes) {
    await this.local("up", "-n", String(nodes), "--base-port", String(this.port));
  }

  /** @param {number} node the node's number, starting at 1 */
  adminOf(node) {
    return `http://127.0.0.1:${this.port + 100 * (node - 1) + 1}`;
  }

  /**
   * @param {string} path
   * @param {RequestInit} [options]
   * @param {number} [node] the node's number, starting at 1
   */
  async request(path, options = {}, node = 1) {
    const headers = {...options.headers, ...(this.token && {Authorization: `Bearer ${this.token}`})};
    return fetch(this.adminOf(node) + path, {...options, headers});
  }

  /**
   * @param {string} path the bucket and key
   * @param {BodyInit} body
   * @param {string} [type]
   */
  async put(path, body, type = TEXT_TYPE) {
    await this.#store(`/v1/kv/${path}`, body, type);
  }

  /**
   * @param {string} path the bucket, key and sort key
   * @param {string} text
   */
  async putItem(path, text) {
    await this.#store(`/v1/items/${path}`, text, TEXT_TYPE);
  }

  /** @param {string} path @param {BodyInit} body @param {string} type */
  async #store(path, body, type) {
    const headers = {"Content-Type": type, traceparent: `00-${TRACE_ID}-00f067aa0ba902b7-01`};
    const response = await this.request(path, {method: "PUT", headers, body});
    if (!response.ok) {
      throw new Error(`${path} was not stored: ${await response.text()}`);
    }
  }
}
