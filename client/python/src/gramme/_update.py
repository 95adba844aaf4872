"""Updates: rule 7 of the rules for clients."""

from __future__ import annotations

import copy
from collections.abc import Callable
from time import monotonic
from typing import Any, Generic

from ._call import Call, Kind, administer, backoff
from ._codecs import JSON, Codec, V
from ._core import UpdateQueue
from ._effects import Event, Op, Sleep
from ._entry import Entry
from ._errors import ConflictError, GrammeError, KeyNotFoundError, PreconditionFailedError, UnavailableError
from ._json import ExactJson
from ._keys import Keyspace, conditions, ttl_parameter
from ._models import ModelCodec
from ._patch import difference
from ._unknown import UnknownFields
from ._wire import METADATA_TEXT, Duration, Name, escape

_TRIES = 100
_DEADLINE_SECONDS = 30


def update(
    keys: Keyspace[Any, V],
    key: Name,
    change: Callable[[V], V],
    default: V | None,
    ttl: Duration | None,
    fence: int | None = None,
) -> Op[V]:
    """Waits for the client's earlier updates of the key, for as long as they keep succeeding.

    Behind a slow update, only one waiter goes ahead, because all together would race again. In an outage, all do.
    The queue has no lock. If threads race for it, their updates compete like those of two processes.
    """
    core, patience = keys._core, keys._timeout or keys._core.settings.timeout
    deadline = monotonic() + max(_DEADLINE_SECONDS, patience)
    queues, name, ended = core.process.updates, (core.runtime.scope(), keys._path(key)), core.runtime.event()
    queue = queues.setdefault(name, UpdateQueue(ended))
    previous, queue.last = queue.last, ended
    try:
        if previous is not ended:
            yield from _await_turn(queue, previous, patience, deadline)
        value = yield from _repeat(keys, key, lambda write: change(write.current(default)), (ttl, fence), deadline)
        queue.progress += 1
        return value
    except GrammeError as error:
        queue.outages += error.retryable
        raise
    finally:
        ended.set()
        if queue.last is ended:
            queues.pop(name, None)


def _await_turn(queue: UpdateQueue, previous: Event, patience: float, deadline: float) -> Op[None]:
    while not previous.is_set():
        progress, outages = queue.progress, queue.outages
        yield Sleep(min(patience, deadline - monotonic()), previous)
        if monotonic() >= deadline:
            detail = "timed out behind this client's earlier updates of the key"
            raise UnavailableError(detail, "overloaded", retryable=True)
        if queue.progress == progress:
            queue.progress += queue.outages == outages
            return


def _repeat(
    keys: Keyspace[Any, V],
    key: Name,
    change: Callable[[_Write[V]], V],
    options: tuple[Duration | None, int | None],
    deadline: float,
) -> Op[V]:
    tries = 0
    while True:
        tries += 1
        write = _Write(keys, key, (yield from keys._get(key)))
        value = change(write)
        if value is None:
            raise TypeError("the function of an update returned None; it must return the new value")
        try:
            yield from write.send(value, *options)
            return value
        except (ConflictError, PreconditionFailedError) as error:
            refusal = error
        # After many other writes, a node cannot rule out that it has applied a copy of this one. The client can.
        if refusal.type == "precondition-failed" and refusal._is_only_attempt and not keys._core.settings.behind_proxy:
            refusal.outcome = "none"
        if refusal.outcome != "none":
            yield from write.keep_as_sibling(refusal)
            return value
        if tries >= _TRIES or monotonic() >= deadline:
            raise refusal
        yield Sleep(backoff(tries, first=0.004, longest=0.2))


class _Write(Generic[V]):
    """The conditional write that follows one read."""

    _put: Call | None = None

    def __init__(self, keys: Keyspace[Any, V], key: Name, entry: Entry[V]) -> None:
        self._keys, self._key, self._entry = keys, key, entry
        self._read_at, self._json = monotonic(), ExactJson()
        if entry._codec is JSON:
            entry._codec = Codec(self._json.dump, self._json.load)
        self._codec = entry._codec

    def current(self, default: V | None) -> V:
        if self._entry:
            return self._entry._resolved()
        if default is None:
            raise KeyNotFoundError(f"the key {self._key!r} has no value to update; pass a default", "key-not-found")
        return copy.deepcopy(default)

    def send(self, value: V, ttl: Duration | None, fence: int | None) -> Op[None]:
        keys, entry, data = self._keys, self._entry, self._codec._encoded(value)
        unknown = UnknownFields(self._codec, self._json, entry._data, data)
        headers = conditions(entry.etag if entry else None, not entry, entry.context, fence)
        if entry and "Gramme-Document" in entry._headers:
            # Only the changed fields are written, so that concurrent changes of the others survive.
            patch = difference(self._json.load(entry._data[0]), unknown.in_document(), self._json)
            if ttl is not None:
                patch["renew"] = True
            if patch:
                yield from keys._patch(self._key, ttl_parameter(ttl), headers, self._json.dump(patch))
            return
        headers["Content-Type"] = entry._content_type or keys._options.codec.content_type
        # A node omits other text from a response's headers too.
        headers |= {
            f"Gramme-Meta-{name}": text for name, text in entry.metadata.items() if METADATA_TEXT.fullmatch(text)
        }
        if ttl is None and entry.ttl is not None:
            ttl = max(0.001, entry.ttl - (monotonic() - self._read_at))
        if isinstance(self._codec, ModelCodec):
            data = self._json.dump(unknown.in_value())
        self._put = keys._change("PUT", self._key, ttl_parameter(ttl), headers, data)
        yield from keys._write(self._put)

    def keep_as_sibling(self, refusal: GrammeError) -> Op[None]:
        """Repeats the write, and raises instead if it would replace another's value or undo a delete."""
        keys, put = self._keys, self._put
        if put is None or put.kind is Kind.STRONG or refusal.type != "precondition-failed":
            raise refusal
        path = "/v1/buckets/" + escape(keys._options.name, "bucket")
        try:
            settings = yield from administer(keys._core, "GET", path, timeout=keys._timeout)
        except GrammeError:
            raise refusal from None
        if settings.get("siblings") in ("lww", "merge"):
            raise refusal
        put.headers = {name: text for name, text in put.headers.items() if not name.startswith("If-")}
        if self._entry:
            put.headers["If-Match"] = "*"
        put.outcome = refusal.outcome
        yield from keys._write(put)
