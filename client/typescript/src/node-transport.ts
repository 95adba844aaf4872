// Node's modules come from process.getBuiltinModule, so bundlers and browsers see no import of them.
import type {Agent, ClientRequest, IncomingMessage} from "node:http";
import type {Socket} from "node:net";
import type {TlsOptions} from "./options.js";
import {NO_BYTES, type Exchange, type HeaderMap, type RawResponse, type Transport} from "./transport.js";
import {now} from "./waiting.js";

const MAX_CONNECTIONS_PER_NODE = 256;
/** Leaves room for 8 KiB of metadata in many small headers. */
const MAX_HEADER_BYTES = 128 * 1024;

/** Gateways forget idle connections, often without closing them. */
const MAX_IDLE_MS = 15_000;
const SUSPICIOUS_IDLE_MS = 1000;
const CONNECT_CHECK_MS = 250;

/** Is false in runtimes that imitate `node:http` with `fetch`, and so may resend requests. */
export function isNode(): boolean {
  const {process, navigator} = globalThis as Partial<typeof globalThis>;
  return typeof process?.getBuiltinModule === "function" && (navigator?.userAgent ?? "Node.js").startsWith("Node.js");
}

export function nodeTransport(tls: TlsOptions | undefined): Transport {
  const http = process.getBuiltinModule("node:http");
  const https = process.getBuiltinModule("node:https");
  const secureContext =
    tls &&
    process.getBuiltinModule("node:tls").createSecureContext({
      ca: tls.ca && Buffer.from(tls.ca),
      cert: tls.cert && Buffer.from(tls.cert),
      key: tls.cert && Buffer.from(tls.key ?? tls.cert),
    });
  // Private agents, which ignore the proxy variables of the environment.
  const agents = (maxSockets: number, keepAlive = true) => ({
    plain: new http.Agent({keepAlive, timeout: MAX_IDLE_MS, maxSockets}).on("free", onIdle),
    secure: new https.Agent({keepAlive, timeout: MAX_IDLE_MS, maxSockets, secureContext}).on("free", onIdle),
  });
  const shared = agents(MAX_CONNECTIONS_PER_NODE);
  const dedicated = agents(Infinity);
  const probes = agents(Infinity, false);
  const callAgents = [shared.plain, shared.secure, dedicated.plain, dedicated.secure];

  /** A pending connect keeps the process alive despite `unref`, so it may last only while calls are in flight. */
  function detach(request: ClientRequest, socket: Socket): void {
    const hasCalls = () => callAgents.some(({sockets}) => Object.keys(sockets).length > 0);
    const timer = setInterval(() => socket.connecting && !hasCalls() && request.destroy(), CONNECT_CHECK_MS).unref();
    socket.unref().once("close", () => clearInterval(timer));
  }

  return {
    isFetch: false,
    send(endpoint, {method, target, headers, body, isStream, isDedicated, host, isProbe, isBackground}) {
      const isSecure = endpoint.protocol === "https:";
      const pools = isProbe ? probes : isDedicated ? dedicated : shared;
      const agent = isSecure ? pools.secure : pools.plain;
      const {hostname, port} = endpoint;
      const request = (isSecure ? https : http).request({
        agent,
        host: hostname.startsWith("[") ? hostname.slice(1, -1) : hostname,
        port,
        method,
        path: target,
        headers: host === undefined ? headers : {...headers, host},
        maxHeaderSize: MAX_HEADER_BYTES,
      });
      const exchange = exchangeOf(request, agent, isStream);
      if (isBackground) {
        request.on("socket", (socket) => detach(request, socket));
      }
      request.end(body);
      return exchange;
    },
    resolve,
    ownAddresses,
    close() {
      [...callAgents, probes.plain, probes.secure].forEach((agent) => agent.destroy());
    },
  };
}

async function resolve(name: string): Promise<string[]> {
  const found = await process.getBuiltinModule("node:dns").promises.lookup(name, {all: true});
  return found.map(({address}) => address);
}

function ownAddresses(): string[] {
  const interfaces = Object.values(process.getBuiltinModule("node:os").networkInterfaces());
  return interfaces.flatMap((addresses = []) => addresses.map(({address}) => address));
}

function exchangeOf(request: ClientRequest, agent: Agent, isStream: boolean): Exchange {
  let onFailure = (): void => undefined;
  const exchange: Exchange = {
    response: responseTo(request, isStream),
    maybeSent: false,
    abort() {
      onFailure();
      request.destroy();
    },
  };
  request.on("socket", (socket) => {
    const since = idleSince.get(socket);
    if (since !== undefined && now() - since > SUSPICIOUS_IDLE_MS) {
      onFailure = () => closeIdle(agent, socket);
      request.once("response", () => (onFailure = () => undefined));
    }
    if (socket.connecting) {
      socket.prependOnceListener(
        request.protocol === "https:" ? "secureConnect" : "connect",
        () => (exchange.maybeSent = true),
      );
    } else {
      exchange.maybeSent = true;
    }
  });
  request.on("error", ({code = ""}: NodeJS.ErrnoException) => {
    // In TLS 1.3, a node refuses a client's certificate after "secureConnect", but before it reads a request.
    exchange.maybeSent &&= !/^ERR_SSL_.*_ALERT_.*(CERTIFICATE|UNKNOWN_CA)/.test(code);
  });
  return exchange;
}

const idleSince = new WeakMap<Socket, number>();

function onIdle(socket: Socket): void {
  idleSince.set(socket, now());
}

/** After an idle connection has failed, those that have been idle for as long would each cost another attempt. */
function closeIdle(agent: Agent, failed: Socket): void {
  for (const socket of Object.values(agent.freeSockets).flat()) {
    if (socket && (idleSince.get(socket) ?? 0) <= (idleSince.get(failed) ?? 0)) {
      socket.destroy();
    }
  }
}

function responseTo(request: ClientRequest, isStream: boolean): Promise<RawResponse> {
  return new Promise((resolve, reject) => {
    request.on("error", reject);
    request.on("response", (message: IncomingMessage) => {
      const status = message.statusCode ?? 0;
      const headers = message.headers as HeaderMap;
      message.on("error", reject);
      if (isStream && status === 200) {
        resolve({status, headers, body: NO_BYTES, chunks: message});
        return;
      }
      const chunks: Uint8Array[] = [];
      message.on("data", (chunk: Uint8Array) => chunks.push(chunk));
      message.on("end", () => {
        resolve({status, headers, body: chunks.length > 1 ? Buffer.concat(chunks) : (chunks[0] ?? NO_BYTES)});
      });
    });
  });
}
