"""The change feed: rule 11 of the rules for clients."""

from __future__ import annotations

import json
import math
from collections.abc import Generator, Iterator, Mapping
from dataclasses import dataclass
from time import monotonic
from typing import Any, Generic

from ._call import Attempts, Call, administer, backoff, retry_after
from ._codecs import V
from ._core import Core
from ._effects import Body, Effect, Emit, Op, Pool, Read, Sleep, Source
from ._endpoints import LOG, Endpoint
from ._entry import Entry
from ._errors import GrammeError, TransportError, UnavailableError, from_problem
from ._keys import BucketOptions
from ._observer import Observer
from ._wire import millis, name_in, query

_DETOUR_SECONDS = 10
"""A feed that has gone around a proxy reconnects this often, because only a new connection tries the proxy."""


class Change(Entry[V]):
    """The state of a key or item after a change. It is false after a delete."""

    strong: bool = False
    """Whether the key is a strong key."""
    reason: str | None = None
    """Why the key has no value: `deleted`, `expired` or `purged`."""


@dataclass(frozen=True)
class ChangePage(Generic[V]):
    """A page of the change feed, which may be empty."""

    changes: list[Change[V]]
    cursor: str
    """Resumes after this page, with the same selection and in the same region."""
    synced: bool
    """Whether this page completes the initial copy."""
    caught_up: bool
    """Whether all changes from before the current connection have been delivered."""
    behind: float
    """The feed's lag in seconds."""


class _Lines:
    """Splits chunks into lines of any length."""

    def __init__(self) -> None:
        self._pending: list[bytes] = []

    def feed(self, chunk: bytes) -> Iterator[Any]:
        *ends, rest = chunk.split(b"\n")
        for end in ends:
            line, self._pending = b"".join([*self._pending, end]), []
            if line.strip():
                try:
                    yield json.loads(line)
                except ValueError:
                    raise TransportError("a line of the feed is not JSON", "transport", retryable=True) from None
        self._pending.append(rest)


class Feed(Generic[V]):
    def __init__(self, core: Core, options: BucketOptions[V], target: str, heartbeat: float, follow: bool) -> None:
        self._core, self._options, self._follow = core, options, follow
        self._target = target + query({"heartbeat": millis(heartbeat, "heartbeat")})
        self._heartbeat, self._silence = heartbeat, 3 * heartbeat
        self._position = ""
        self._has_opened = False
        self._failures = 0

    def pages(self, cursor: str | None, start: str) -> Source[ChangePage[V]]:
        self._position = query({"cursor": cursor} if cursor else {"from": start})
        while True:
            attempts = Attempts(self._core)
            call = Call("GET", self._target + self._position)
            call.takes_timeout, call.silence = False, self._silence
            try:
                stream: Body | None = (yield from call.run(attempts)).stream
                if stream is None:
                    raise GrammeError("the node responded without a feed", "invalid-response")
                self._has_opened = True
                try:
                    if (yield from self._read(stream, attempts.endpoint)):
                        return
                    continue
                except GrammeError as error:
                    if (hooks := self._core.settings.hooks) and not self._core.closed:
                        Observer(hooks, "GET", self._target).fail(attempts.endpoint.url, error)
                    raise
                finally:
                    stream.close()
            except GrammeError as error:
                error.outcome = "none"
                is_temporary = error.retryable or error.status == 429 or (error.status or 0) >= 500
                is_temporary &= not self._core.directory.is_switched
                if not ((self._has_opened and is_temporary) or attempts.has_outdated_token(error)):
                    raise
                if not self._core.closed:
                    LOG.warning("the feed of %r will reconnect: %s", self._options.name, error)
                attempts.endpoint.avoid(monotonic(), at_least=5)
                self._failures += 1
                pause = backoff(self._failures, longest=5) + retry_after(error)
            yield Sleep(pause)

    def _read(self, stream: Body, source: Endpoint) -> Generator[Effect | Emit[ChangePage[V]], Any, bool]:
        """Emits the complete pages of one connection. Returns whether the feed is complete, or must only reconnect."""
        lines, opened, page_count = _Lines(), monotonic(), 0
        changes: list[Change[V]] = []
        synced = False
        while not self._core.closed and (chunk := (yield Read(stream))):
            for line in lines.feed(chunk):
                kind = line.get("type")
                if kind in ("value", "deleted"):
                    changes.append(self._change(line))
                elif kind == "synced":
                    synced = True
                elif kind == "error":
                    raise from_problem(line["problem"], line["problem"].get("status", 500))
                elif kind == "cursor":
                    page = ChangePage(changes, line["cursor"], synced, line["caughtUp"], line["behindMillis"] / 1000)
                    self._position = query({"cursor": page.cursor})
                    changes, synced = [], False
                    yield Emit([page])
                    if page.caught_up and not self._follow:
                        return True
                    # No line of a feed announces a new ring.
                    yield from self._core.discovery.refresh(source, Pool.CALLS, math.inf, max_age=self._heartbeat)
                    if min(page.behind, monotonic() - opened) >= self._silence:
                        yield from self._leave_if_cut_off(line["silent"])
                    # A node may fail after its opening cursor every time, so that one does not reset the backoff.
                    page_count += 1
                    if page_count > 1:
                        self._failures = 0
                        if monotonic() - opened >= _DETOUR_SECONDS and self._core.directory.is_detour(source):
                            return False
        raise TransportError("the connection ended or was silent for three heartbeats", "transport", retryable=True)

    def _leave_if_cut_off(self, silent: list[str]) -> Op[None]:
        if silent and 2 * len(silent) > len((yield from administer(self._core, "GET", "/v1/ring"))["members"]):
            raise UnavailableError(f"the node cannot reach {', '.join(silent)}", "quorum-failed", retryable=True)

    def _change(self, line: Mapping[str, Any]) -> Change[V]:
        change = Change(name_in(line, "key") or "", name_in(line, "sort"), self._options.codec, self._options.resolve)
        change.strong, change.reason = line.get("strong", False), line.get("reason")
        return change._with_json(line)
