import type {Endpoint} from "./endpoints.js";
import {GrammeError} from "./errors.js";
import {now} from "./waiting.js";

/** A finished call or attempt. It has neither keys nor values. */
export interface Report {
  /** The method and the route, such as `PUT kv` or `POST batch`. */
  operation: string;
  /** The bucket's name, percent-encoded if it is not UTF-8. */
  bucket: string | undefined;
  /** The endpoint of the last attempt. */
  node?: string;
  /** The last attempt's HTTP status, if a node responded. */
  status?: number;
  error?: unknown;
  durationMs: number;
  /** The call's attempts so far. */
  attempts: number;
}

/** The members of an OpenTelemetry span that the client uses. */
export interface Span {
  spanContext(): {traceId: string; spanId: string; traceFlags: number};
  setAttributes(attributes: Record<string, string | number | undefined>): unknown;
  setStatus(status: {code: number}): unknown;
  end(): void;
}

/** The members of an OpenTelemetry tracer that the client uses. */
export interface Tracer {
  startSpan(name: string, options: {kind: number}): Span;
  startActiveSpan(name: string, options: {kind: number}, work: (span: Span) => unknown): unknown;
}

export interface Hooks {
  onCall: ((report: Report) => unknown) | undefined;
  onAttempt: ((report: Report) => unknown) | undefined;
  tracer: Tracer | undefined;
  warn(message: string): void;
}

const CLIENT_SPAN = {kind: 2};
const ERROR_STATUS = {code: 2};

/** Reports one call and its attempts to the hooks and the tracer of a client. */
export class Observer {
  readonly #hooks: Hooks;
  #last: Report;

  constructor(hooks: Hooks, method: string, target: string) {
    const [, , route = "", bucket] = target.replace(/\?.*/, "").split("/");
    this.#hooks = hooks;
    this.#last = {operation: `${method} ${route}`, bucket: bucket && decode(bucket), durationMs: 0, attempts: 0};
  }

  call<R>(work: () => Promise<R>): Promise<R> {
    const {tracer, onCall} = this.#hooks;
    const run = async (span?: Span) => {
      const startedAt = now();
      try {
        return await work();
      } catch (error) {
        this.onError(error);
        throw error;
      } finally {
        this.#end(span, onCall, {...this.#last, durationMs: now() - startedAt});
      }
    };
    const name = `${this.#last.operation} ${this.#last.bucket ?? ""}`.trim();
    return tracer ? (tracer.startActiveSpan(name, CLIENT_SPAN, run) as Promise<R>) : run();
  }

  onError(error: unknown): void {
    this.#last = {...this.#last, error};
  }

  /** Reports a failure that has no call of its own, such as that of an open feed. */
  fail(node: string, error: GrammeError): void {
    const span = this.#hooks.tracer?.startSpan(this.#last.operation, CLIENT_SPAN);
    this.#end(span, this.#hooks.onCall, {...this.#last, node, error});
  }

  /** `send` receives the header that lets the node's spans join the trace. */
  async attempt<R extends {status: number}>(endpoint: Endpoint, send: (traceparent?: string) => Promise<R>) {
    const {operation, bucket, attempts} = this.#last;
    const span = this.#hooks.tracer?.startSpan(operation, CLIENT_SPAN);
    const startedAt = now();
    const report: Report = {operation, bucket, node: endpoint.name, durationMs: 0, attempts: attempts + 1};
    try {
      const reply = await send(span && traceparentOf(span));
      report.status = reply.status;
      return reply;
    } catch (error) {
      report.status = error instanceof GrammeError ? error.status : undefined;
      report.error = error;
      throw error;
    } finally {
      this.#last = {...report, durationMs: now() - startedAt};
      this.#end(span, this.#hooks.onAttempt, this.#last);
    }
  }

  /** An exception here must not hide the outcome of a change. */
  #end(span: Span | undefined, hook: Hooks["onCall"], report: Report): void {
    const warn = (error: unknown) => this.#hooks.warn(`a hook or the tracer failed: ${String(error)}`);
    try {
      if (span) {
        endSpan(span, report);
      }
      Promise.resolve(hook?.(report)).catch(warn);
    } catch (error) {
      warn(error);
    }
  }
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

function traceparentOf(span: Span): string | undefined {
  const {traceId, spanId, traceFlags} = span.spanContext();
  return /^0+$/.test(traceId) ? undefined : `00-${traceId}-${spanId}-0${traceFlags & 1}`;
}

function endSpan(span: Span, {operation, bucket, node, status, error}: Report): void {
  const url = node === undefined ? undefined : new URL(node);
  span.setAttributes({
    "db.system.name": "gramme",
    "db.operation.name": operation,
    "db.collection.name": bucket,
    "server.address": url?.hostname,
    "server.port": Number(url?.port) || undefined,
    "http.response.status_code": status,
    "error.type": error instanceof GrammeError ? error.type : (error as Error | undefined)?.name,
  });
  if (error !== undefined) {
    span.setStatus(ERROR_STATUS);
  }
  span.end();
}
