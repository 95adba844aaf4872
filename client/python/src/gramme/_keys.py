"""The requests for one key, which buckets, collections and strong buckets share."""

from __future__ import annotations

import copy
from collections.abc import Mapping
from dataclasses import dataclass
from time import monotonic
from typing import ClassVar, Generic, Self

from ._call import Attempts, Call, Kind, send_patch
from ._codecs import Codec, V
from ._core import Core
from ._effects import Emit, Op, Response, Sleep, Source
from ._endpoints import LOG
from ._entry import Entry, Resolver, Written
from ._errors import GrammeError
from ._modes import Bound, M
from ._patch import PATCH_TYPE
from ._session import Session
from ._wire import (
    Duration,
    Name,
    Regions,
    call_timeout,
    check_regions,
    escape,
    header_value,
    integer,
    metadata_headers,
    millis,
    query,
)

_WATCH_SECONDS = 20


@dataclass(frozen=True)
class BucketOptions(Generic[V]):
    name: Name
    codec: Codec[V]
    resolve: Resolver[V] | None = None
    session: Session | None = None
    r: int | None = None
    w: int | None = None
    pr: int | None = None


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


class Keyspace(Bound[M], Generic[M, V]):
    """Any bucket, collection or strong bucket, such as `Keyspace[Blocking, str]`."""

    _kind: ClassVar[Kind]
    _timeout: float | None = None

    def __init__(self, core: Core, options: BucketOptions[V], route: str, collection: Name | None = None) -> None:
        self._core, self._options, self._collection = core, options, collection
        self._scope = escape(options.name, "bucket")
        if collection is not None:
            self._scope += "/" + escape(collection, "key")
        self._root = f"/v1/{route}/{self._scope}"
        self._role = "key" if collection is None else "sort key"
        self._page_query = "?" + query({"encoding": "base64", "r": options.r})
        self._read_query = self._page_query + query({"pr": options.pr})
        self._write_query = "?" + query({"w": options.w})
        header_value(options.codec.content_type, "the codec's content type")

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self._scope}>"

    def _for_call(self, timeout: Duration | None, regions: Regions | None = None) -> Self:
        """Returns a view whose requests have these options."""
        if timeout is None and regions is None:
            return self
        view, parameter = copy.copy(self), query({"regions": check_regions(regions)})
        view._timeout = call_timeout(timeout)
        view._read_query += parameter
        view._write_query += parameter
        return view

    def _watch(self, key: Name) -> Source[Entry[V]]:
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
        response = yield from call.run(Attempts(self._core, timeout=self._timeout))
        if response.status == 200 and "Accept" in call.headers:
            response.status = 300
        if session:
            session._remember(path, headers.get("Gramme-Read-After"), response.headers.get("Gramme-Context"))
        return response

    def _change(
        self, method: str, key: Name, parameters: str, headers: dict[str, str], body: bytes | None = None
    ) -> Call:
        return Call(method, self._path(key) + self._write_query + parameters, self._kind, headers, body)

    def _write(self, call: Call) -> Op[Written]:
        response = yield from call.run(Attempts(self._core, timeout=self._timeout))
        return self._written(call.target.partition("?")[0], call.headers, response)

    def _put(
        self, key: Name, value: V, headers: dict[str, str], ttl: Duration | None, metadata: Mapping[str, str] | None
    ) -> Op[Written]:
        codec = self._options.codec
        headers |= {"Content-Type": codec.content_type, **metadata_headers(metadata or {})}
        return self._write(self._change("PUT", key, ttl_parameter(ttl), headers, codec._encoded(value)))

    def _patch(self, key: Name, parameters: str, headers: dict[str, str], body: bytes) -> Op[tuple[Written, Response]]:
        path, headers = self._path(key), {**headers, "Content-Type": PATCH_TYPE}
        response = yield from send_patch(
            self._core, path + self._write_query + parameters, headers, body, self._timeout
        )
        return self._written(path, headers, response), response

    def _written(self, path: str, sent: Mapping[str, str], response: Response) -> Written:
        if self._kind is Kind.STRONG:
            return Written(None, response.headers.get("ETag"), int(response.headers["Gramme-Version"]))
        context = response.headers.get("Gramme-Context")
        if self._options.session:
            self._options.session._remember(path, sent.get("Gramme-Context"), context)
        return Written(context, response.headers.get("ETag"), None)


def ttl_parameter(ttl: Duration | None) -> str:
    return "" if ttl is None else f"ttl={millis(ttl, 'ttl')}&"
