"""Reports calls and their attempts to the hooks and the tracer of a client."""

from __future__ import annotations

import logging
from collections.abc import Callable
from dataclasses import dataclass, replace
from time import monotonic
from typing import Any
from urllib.parse import unquote, urlsplit

from ._effects import Op, Response, T
from ._errors import GrammeError


@dataclass(frozen=True)
class Report:
    """A finished call or attempt. It has neither keys nor values."""

    operation: str
    """The method and the route, such as `PUT kv` or `POST batch`."""
    bucket: str | None
    endpoint: str | None = None
    """The endpoint of the last attempt."""
    status: int | None = None
    """The last attempt's HTTP status, if a node responded."""
    error: BaseException | None = None
    seconds: float = 0
    attempts: int = 0
    """The call's attempts so far."""


@dataclass(frozen=True)
class Hooks:
    on_call: Callable[[Report], object] | None
    on_attempt: Callable[[Report], object] | None
    tracer: Any


class Observer:
    """Observes one call."""

    def __init__(self, hooks: Hooks, method: str, target: str) -> None:
        route, bucket, *_ = *target.partition("?")[0].split("/")[2:], ""
        self._hooks, self._last = hooks, Report(f"{method} {route}", unquote(bucket) or None)
        self._span = self._start_span(None)

    def call(self, op: Op[T]) -> Op[T]:
        started = monotonic()
        try:
            return (yield from op)
        except BaseException as error:
            self.on_error(error)
            raise
        finally:
            self._end(self._span, self._hooks.on_call, replace(self._last, seconds=monotonic() - started))

    def on_error(self, error: BaseException) -> None:
        self._last = replace(self._last, error=error)

    def fail(self, endpoint: str, error: GrammeError) -> None:
        """Reports a failure that has no call of its own, such as that of an open feed."""
        self._end(self._span, self._hooks.on_call, replace(self._last, endpoint=endpoint, error=error))

    def attempt(self, send: Callable[[dict[str, str]], Op[Response]], endpoint: Callable[[], str]) -> Op[Response]:
        """`send` receives the headers that let the node's spans join the trace."""
        span, started = self._start_span(self._span), monotonic()
        status: int | None = None
        failure: BaseException | None = None
        try:
            response = yield from send(_trace_headers(span))
            status = response.status
            return response
        except BaseException as error:
            status, failure = error.status if isinstance(error, GrammeError) else None, error
            raise
        finally:
            last = self._last
            self._last = Report(
                last.operation, last.bucket, endpoint(), status, failure, monotonic() - started, last.attempts + 1
            )
            self._end(span, self._hooks.on_attempt, self._last)

    def _start_span(self, parent: Any) -> Any:
        if self._hooks.tracer is None:
            return None
        from opentelemetry import trace

        operation, bucket = self._last.operation, self._last.bucket
        attributes = {"db.system.name": "gramme", "db.operation.name": operation}
        return self._hooks.tracer.start_span(
            f"{operation} {bucket}" if bucket and parent is None else operation,
            context=None if parent is None else trace.set_span_in_context(parent),
            kind=trace.SpanKind.CLIENT,
            attributes=attributes | ({"db.collection.name": bucket} if bucket else {}),
        )

    @staticmethod
    def _end(span: Any, hook: Callable[[Report], object] | None, report: Report) -> None:
        """An exception here must not hide the outcome of a change."""
        try:
            if span is not None:
                _end_span(span, report)
            if hook:
                hook(report)
        except Exception:
            logging.getLogger("gramme").exception("a hook or the tracer failed")


def _trace_headers(span: Any) -> dict[str, str]:
    context = None if span is None else span.get_span_context()
    if context is None or not context.is_valid:
        return {}
    return {"traceparent": f"00-{context.trace_id:032x}-{context.span_id:016x}-{context.trace_flags & 1:02x}"}


def _end_span(span: Any, report: Report) -> None:
    from opentelemetry.trace import StatusCode

    url, error = urlsplit(report.endpoint or ""), report.error
    facts = {"server.address": url.hostname, "server.port": url.port, "http.response.status_code": report.status}
    if error:
        facts["error.type"] = error.type if isinstance(error, GrammeError) else type(error).__name__
        span.set_status(StatusCode.ERROR)
    span.set_attributes({name: fact for name, fact in facts.items() if fact})
    span.end()
