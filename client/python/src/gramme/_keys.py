"""The operations on one key, which buckets, collections and strong buckets share."""

from __future__ import annotations

import copy
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from time import monotonic
from typing import TYPE_CHECKING, ClassVar, Generic

from ._call import Attempts, Call, Kind, backoff, send_patch
from ._codecs import EXACT_JSON, JSON, Codec, V
from ._core import LOG, Core
from ._effects import Bound, Emit, M, Op, Response, Sleep, Source, iteration, operation
from ._entry import Entry, Resolver, Written
from ._errors import ConflictError, GrammeError, KeyNotFoundError, PreconditionFailedError
from ._patch import PATCH_TYPE, Patch, difference, patch_json
from ._session import Session
from ._wire import (
    Duration,
    Name,
    dump_exact_json,
    dump_json,
    escape,
    header_name,
    header_value,
    integer,
    load_exact_json,
    millis,
    query,
)

if TYPE_CHECKING:
    from typing_extensions import Unpack

_WATCH_SECONDS = 20
_UPDATE_TRIES = 100


@dataclass(frozen=True)
class BucketOptions(Generic[V]):
    name: Name
    codec: Codec[V]
    resolve: Resolver[V] | None = None
    session: Session | None = None
    r: int | None = None
    w: int | None = None

    def encode(self, value: V) -> bytes:
        data = self.codec.encode(value)
        if not isinstance(data, (bytes, bytearray, memoryview)):
            raise TypeError(f"the codec must produce bytes, not {type(data).__name__}")
        return bytes(data)


def conditions(if_match: str | None, if_absent: bool, context: str | None, fence: int | None = None) -> dict[str, str]:
    headers = {}
    if if_match is not None:
        headers["If-Match"] = header_value(if_match, "if_match")
    if if_absent:
        headers["If-None-Match"] = "*"
    if context is not None:
        headers["Gramme-Context"] = header_value(context, "context")
    if fence is not None:
        headers["Gramme-Fence"] = str(integer(fence, "fence"))
    return headers


def check_delete(context: str | None, force: bool) -> None:
    if context is None and not force:
        raise ValueError("a delete needs the context of a read, or force=True to delete the current versions")


class Keys(Bound[M], Generic[M, V]):
    _kind: ClassVar[Kind]

    def __init__(self, core: Core, options: BucketOptions[V], route: str, collection: Name | None = None) -> None:
        self._core, self._options, self._collection = core, options, collection
        self._scope = escape(options.name, "bucket")
        if collection is not None:
            self._scope += "/" + escape(collection, "key")
        self._root = f"/v1/{route}/{self._scope}"
        self._role = "key" if collection is None else "sort key"
        self._read_query = "?" + query({"encoding": "base64", "r": options.r})
        self._write_query = "?" + query({"w": options.w})
        header_value(options.codec.content_type, "the codec's content type")

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self._scope}>"

    @operation
    def get(self, key: Name) -> Op[Entry[V]]:
        """Reads a key. An absent key results in an empty entry."""
        return self._get(key)

    @iteration
    def watch(self, key: Name) -> Source[Entry[V]]:
        """Yields a key's state, and then each change. After the first state, it outlasts temporary failures."""
        entry = yield from self._get(key)
        yield Emit([entry])
        while True:
            started = monotonic()
            headers = {"If-None-Match": entry.etag or "", "Prefer": f"wait={_WATCH_SECONDS}"}
            try:
                response = yield from self._read(key, headers, _WATCH_SECONDS)
            except GrammeError as error:
                if not error.retryable:
                    raise
                LOG.warning("a watch in %s failed and will be resumed: %s", self, error)
            else:
                if response.status != 304 and response.headers.get("ETag") != entry.etag:
                    entry = self._entry(key)._with_response(response)
                    yield Emit([entry])
                    continue
            yield Sleep(started + 1 - monotonic())

    def _path(self, key: Name) -> str:
        return f"{self._root}/{escape(key, self._role)}"

    def _entry(self, key: Name) -> Entry[V]:
        name, sort = (key, None) if self._collection is None else (self._collection, key)
        return Entry(name, sort, self._options.codec, self._options.resolve)

    def _get(self, key: Name) -> Op[Entry[V]]:
        return self._entry(key)._with_response((yield from self._read(key, {})))

    def _read(self, key: Name, headers: dict[str, str], wait: float = 0) -> Op[Response]:
        path, session = self._path(key), self._options.session
        if session and (contexts := session._read_after(path)):
            headers["Gramme-Read-After"] = contexts
        call = Call("GET", path + self._read_query, Kind.READ, headers)
        # Each entry of metadata is a header, unless the value is sent as a siblings document.
        call.wait, call.fallback_type = wait, "application/vnd.gramme.siblings+json"
        response = yield from call.run(Attempts(self._core))
        if response.status == 200 and "Accept" in call.headers:
            response.status = 300
        if session:
            session._remember(path, headers.get("Gramme-Read-After"), response.headers.get("Gramme-Context"))
        return response

    def _write(
        self, method: str, key: Name, parameters: str, headers: dict[str, str], body: bytes | None = None
    ) -> Op[Written]:
        path = self._path(key)
        target = path + self._write_query + parameters
        if method == "PATCH":
            response = yield from send_patch(self._core, target, {**headers, "Content-Type": PATCH_TYPE}, body or b"")
        else:
            response = yield from Call(method, target, self._kind, headers, body).run(Attempts(self._core))
        if self._kind is Kind.STRONG:
            return Written(None, response.headers.get("ETag"), int(response.headers["Gramme-Version"]))
        context = response.headers.get("Gramme-Context")
        if self._options.session:
            self._options.session._remember(path, headers.get("Gramme-Context"), context)
        return Written(context, response.headers.get("ETag"), None)

    def _put(
        self, key: Name, value: V, headers: dict[str, str], ttl: Duration | None, metadata: Mapping[str, str] | None
    ) -> Op[Written]:
        headers.setdefault("Content-Type", self._options.codec.content_type)
        for name, text in (metadata or {}).items():
            headers["Gramme-Meta-" + header_name(name)] = header_value(text, f"the metadata {name!r}")
        return self._write("PUT", key, ttl_parameter(ttl), headers, self._options.encode(value))

    def _update(
        self, key: Name, change: Callable[[V], V], default: V | None, ttl: Duration | None, fence: int | None = None
    ) -> Op[V]:
        if self._options.codec is JSON:
            exact = copy.copy(self)
            exact._options = replace(self._options, codec=EXACT_JSON)
            return (yield from exact._update(key, change, default, ttl, fence))
        tries = 0
        while True:
            tries += 1
            entry = yield from self._get(key)
            read_at = monotonic()
            if entry:
                value = change(entry._resolved())
            elif default is not None:
                value = change(copy.deepcopy(default))
            else:
                raise KeyNotFoundError(f"the key {key!r} has no value to update; pass a default", "key-not-found")
            if value is None:
                raise TypeError("the function of an update returned None; it must return the new value")
            headers = conditions(entry.etag if entry else None, not entry, entry.context, fence)
            try:
                if entry and "Gramme-Document" in entry._headers:
                    yield from self._patch_difference(key, entry, value, headers, ttl)
                else:
                    if content_type := entry._content_type:
                        headers["Content-Type"] = content_type
                    remaining = None if entry.ttl is None else max(0.001, entry.ttl - (monotonic() - read_at))
                    yield from self._put(key, value, headers, remaining if ttl is None else ttl, entry.metadata)
                return value
            except (ConflictError, PreconditionFailedError) as error:
                if error.outcome != "none" or tries >= _UPDATE_TRIES:
                    raise
            yield Sleep(backoff(tries, first=0.004, longest=0.2))

    def _patch_difference(
        self, key: Name, entry: Entry[V], value: V, headers: dict[str, str], ttl: Duration | None
    ) -> Op[None]:
        """Writes only the changed fields, so that concurrent changes of the others survive."""
        codec = self._options.codec
        before = load_exact_json(codec.encode(codec.decode(entry._data[0])))
        patch = difference(before, load_exact_json(codec.encode(value)))
        if ttl is not None:
            patch["renew"] = True
        if patch:
            yield from self._write("PATCH", key, ttl_parameter(ttl), headers, dump_exact_json(patch))


def ttl_parameter(ttl: Duration | None) -> str:
    return "" if ttl is None else f"ttl={millis(ttl, 'ttl')}&"


class PlainKeys(Keys[M, V]):
    _kind = Kind.WRITE

    @operation
    def put(
        self,
        key: Name,
        value: V,
        *,
        context: str | None = None,
        ttl: Duration | None = None,
        metadata: Mapping[str, str] | None = None,
        if_match: str | None = None,
        if_absent: bool = False,
    ) -> Op[Written]:
        """Replaces the versions that `context` covers. Without it, a plain value becomes a sibling of the others.

        Conditions are best effort; those of strong keys are exact.
        """
        return self._put(key, value, conditions(if_match, if_absent, context), ttl, metadata)

    @operation
    def delete(
        self, key: Name, *, context: str | None = None, force: bool = False, if_match: str | None = None
    ) -> Op[Written]:
        """Deletes the versions that `context` covers or, with `force`, those that a read would return."""
        check_delete(context, force)
        return self._write("DELETE", key, query({"force": context is None}), conditions(if_match, False, context))

    @operation
    def update(
        self, key: Name, change: Callable[[V], V], *, default: V | None = None, ttl: Duration | None = None
    ) -> Op[V]:
        """Reads, resolves siblings, applies `change`, and writes and returns its result.

        After a conflict, `change` runs again. For an absent key, it receives a copy of `default`.
        Metadata is kept, and so is the TTL unless `ttl` replaces it.
        """
        return self._update(key, change, default, ttl)

    @operation
    def patch(
        self,
        key: Name,
        *,
        context: str | None = None,
        ttl: Duration | None = None,
        if_match: str | None = None,
        **patch: Unpack[Patch],
    ) -> Op[Written]:
        """Changes fields, counters and sets of a document, which it creates if necessary.

        The bucket needs the setting `siblings="merge"`. `ttl` applies only to a new document, or with `renew`.
        """
        body = dump_json(patch_json(patch))
        return self._write("PATCH", key, ttl_parameter(ttl), conditions(if_match, False, context), body)
