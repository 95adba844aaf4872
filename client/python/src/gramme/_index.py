"""Secondary indexes."""

from __future__ import annotations

import json
import math
from collections.abc import Mapping
from dataclasses import dataclass
from time import monotonic
from typing import Any, Generic

from ._call import Attempts, Call, administer
from ._codecs import V
from ._core import Core
from ._effects import Op, Sleep
from ._entry import Entry
from ._errors import GrammeError, UnavailableError
from ._json import dump_json
from ._keys import BucketOptions
from ._modes import Asyncio, Blocking, Bound, M, operation
from ._pages import Selection, listing
from ._patch import Element
from ._wire import Duration, call_timeout, escape, name_in, query, seconds


class Row(Entry[V]):
    """A key or item that a find has matched."""

    term: list[Element]
    """The value of each indexed field."""


@dataclass(frozen=True)
class IndexStatus:
    """An index's definition and the progress of its build."""

    fields: list[str]
    ready: bool
    ready_partitions: int
    partitions: int
    warnings: list[str]
    ignore_case: bool = False
    enters_arrays: bool = False
    """False for an index from below feature level 6, in which a field inside an array matches nothing."""
    overflow: bool = False
    """Whether so many keys cannot be indexed that finds fail."""


def _status(body: Mapping[str, Any]) -> IndexStatus:
    ready = body["state"] == "ready"
    flags = (body.get(name, False) for name in ("ignoreCase", "entersArrays", "overflow"))
    progress = body["readyPartitions"], body["partitions"]
    return IndexStatus(body["fields"], ready, *progress, body.get("warnings", []), *flags)


class _Index(Bound[M], Generic[M, V]):
    def __init__(self, core: Core, options: BucketOptions[V], name: str) -> None:
        self._core, self._options = core, options
        self._scope = f"{escape(options.name, 'bucket')}/{escape(name, 'index name')}"
        self._path = "/v1/indexes/" + self._scope

    @operation
    def create(self, *fields: str, ignore_case: bool = False, timeout: Duration | None = None) -> Op[IndexStatus]:
        """Creates the index on these JSON Pointers, unless it exists. The nodes build it in the background."""
        if not fields or not all(isinstance(field, str) for field in fields):
            raise TypeError(f'pass JSON Pointers as separate arguments, as in create("/city", "/age"), not {fields!r}')
        body = dump_json({"fields": fields, "ignoreCase": True} if ignore_case else {"fields": fields})
        return _status((yield from administer(self._core, "PUT", self._path, body, timeout)))

    @operation
    def status(self, *, timeout: Duration | None = None) -> Op[IndexStatus]:
        """Returns the progress of the build."""
        return _status((yield from administer(self._core, "GET", self._path, timeout=timeout)))

    @operation
    def wait_until_ready(self, timeout: Duration = math.inf) -> Op[None]:
        """Waits for the build. Raises `UnavailableError` if it is unfinished after the timeout."""
        deadline = monotonic() + seconds(timeout, "timeout", minimum=0, maximum=math.inf)
        while not _status((yield from administer(self._core, "GET", self._path))).ready:
            if monotonic() >= deadline:
                raise UnavailableError(f"the index {self._scope} is not built yet", "index-building", retryable=True)
            yield Sleep(0.2)

    @operation
    def drop(self, *, timeout: Duration | None = None) -> Op[None]:
        """Drops the index if it exists. Keys are not affected."""
        try:
            yield from administer(self._core, "DELETE", self._path, timeout=timeout)
        except GrammeError as error:
            if error.type != "no-such-index":
                raise

    @listing
    def find(
        self,
        *equal: Element,
        prefix: str | None = None,
        start: Element = None,
        stop: Element = None,
        reverse: bool = False,
        cursor: str | None = None,
        limit: int | None = None,
        page_size: int | None = None,
        timeout: Duration | None = None,
    ) -> Selection[Row[V]]:
        """Yields the rows whose first fields have the values `equal`, ordered by term.

        `prefix`, `start` and the exclusive `stop` restrict the next field.
        """
        target = self._target(equal, prefix, start, stop) + query({"reverse": reverse, "encoding": "base64"})
        return Selection(target, "rows", self._row, cursor, limit, page_size, timeout)

    @operation
    def count(
        self,
        *equal: Element,
        prefix: str | None = None,
        start: Element = None,
        stop: Element = None,
        timeout: Duration | None = None,
    ) -> Op[int]:
        """Counts the rows that `find` would yield. The nodes read each of them, and `timeout` applies to each page."""
        target = self._target(equal, prefix, start, stop) + "values=false&limit=1000&"
        total, cursor = 0, None
        while True:
            call = Call("GET", target + query({"cursor": cursor}))
            page = json.loads((yield from call.run(Attempts(self._core, timeout=call_timeout(timeout)))).body)
            total, cursor = total + len(page["rows"]), page.get("next")
            if not cursor:
                return total

    def _target(self, equal: tuple[Element, ...], prefix: str | None, start: Element, stop: Element) -> str:
        terms = {"eq": equal or None, "from": start, "to": stop}
        selection = query({name: dump_json(term) for name, term in terms.items() if term is not None})
        # An empty prefix selects all strings, so it differs from none.
        selection += "prefix=&" if prefix == "" else query({"prefix": prefix})
        return f"/v1/find/{self._scope}?{selection}" + query({"r": self._options.r})

    def _row(self, member: Mapping[str, Any]) -> Row[V]:
        row = Row(name_in(member, "key") or "", name_in(member, "sort"), self._options.codec, self._options.resolve)
        row.term = member["term"]
        return row._with_json(member)


class Index(_Index[Blocking, V], mode=Blocking):
    """An index on fields of a bucket's JSON values."""


class AsyncIndex(_Index[Asyncio, V], mode=Asyncio):
    """The asyncio form of `Index`."""
