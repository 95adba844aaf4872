// Stand-ins for nodes, on loopback ports that the system chooses.
import {once} from "node:events";
import http from "node:http";
import https from "node:https";

export const PATIENT = {timeoutMs: 45_000, attemptTimeoutMs: 45_000};
export const NODE_HEADERS = {"gramme-request-id": "r", "gramme-api": "1", "gramme-since": "1"};

/** Starts a server with a node's headers. The handler returns a status, a JSON body or lines, and headers. */
export async function serve(t, handler, tls, [host, port] = ["127.0.0.1", 0]) {
  const listener = async (request, response) => {
    const [status, body, headers] = await handler(request, Buffer.concat(await request.toArray()).toString());
    const isLines = typeof body === "string" && body.endsWith("\n");
    response.writeHead(status, {...NODE_HEADERS, ...headers}).end(isLines ? body : JSON.stringify(body));
  };
  const server = (tls ? https.createServer(tls, listener) : http.createServer(listener)).listen(port, host);
  await once(server, "listening");
  t.after(() => server.close().closeAllConnections());
  return `${host}:${server.address().port}`;
}

export const never = () => new Promise(() => {});
export const problem = (type, outcome, retryable) => ({type: `https://gramme.io/problems/${type}`, outcome, retryable});
