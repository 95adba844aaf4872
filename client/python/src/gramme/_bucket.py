"""Buckets, collections and strong buckets."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import timedelta
from typing import Any, Literal

from ._call import Attempts, Call, Kind, add_up, administer, pages
from ._codecs import V
from ._effects import M, Op, Source, iteration, operation
from ._entry import Count, Entry, Written
from ._feed import ChangePage, Feed
from ._index import Index
from ._keys import Keys, PlainKeys, conditions, ttl_parameter
from ._wire import Duration, Name, dump_json, integer, millis, name_bytes, name_in, query, seconds

_UNBOUNDED: Any = ...
"""The default of a clear's bounds. It is neither `None` nor empty, so that a missing variable cannot clear all keys."""


def _selection(**bounds: Name | None) -> str:
    """Returns the parameters for `prefix`, `start` and `stop`. Omits those that are `None` or empty."""
    given = {
        name: name_bytes(bound, name) for name, bound in bounds.items() if bound is not None and bound not in ("", b"")
    }
    return query({"prefix": given.get("prefix"), "from": given.get("start"), "to": given.get("stop")})


class _Listable(Keys[M, V]):
    @iteration
    def keys(self, *, prefix: Name = "", page_size: int | None = None) -> Source[Name]:
        """Yields all keys, in no particular order. It fails rather than omit an unreadable partition."""
        return pages(self._core, self._list(prefix, page_size), "keys", lambda key: name_in(key, "key") or "")

    @iteration
    def entries(self, *, prefix: Name = "", page_size: int | None = None) -> Source[Entry[V]]:
        """Yields all keys with their values, like `keys`."""
        target = self._list(prefix, page_size) + "values=true&"
        return pages(self._core, target, "keys", lambda key: self._entry(name_in(key, "key") or "")._with_json(key))

    def _list(self, prefix: Name, page_size: int | None) -> str:
        return (
            self._root + self._read_query + query({"partial": "fail", "limit": page_size}) + _selection(prefix=prefix)
        )


class _Countable(PlainKeys[M, V]):
    def _count(self, **bounds: Name) -> Op[Count]:
        target = f"/v1/count/{self._scope}?" + _selection(**bounds) + query({"r": self._options.r})
        return Count(*(yield from add_up(self._core, "GET", target, ("keys", "items", "bytes"))))

    def _clear(self, **bounds: Name) -> Op[int]:
        for name, bound in bounds.items():
            if bound in ("", b""):
                raise ValueError(f"the {name} is empty; omit it to clear without that bound")
        given = {name: name_bytes(bound, name) for name, bound in bounds.items() if bound is not _UNBOUNDED}
        target = f"/v1/clear/{self._scope}?" + _selection(**given) + query({"r": self._options.r, "w": self._options.w})
        return (yield from add_up(self._core, "POST", target, ("deleted",)))[0]


class Collection(_Countable[M, V]):
    """The items under one key, ordered by their sort keys.

    Its methods take a sort key as `key`. For an entry, that is `entry.sort`; `entry.key` names the collection.
    `start` is the lowest sort key of a selection, and `stop` is excluded, also in reverse.
    """

    @iteration
    def range(
        self,
        *,
        prefix: Name = "",
        start: Name = "",
        stop: Name = "",
        reverse: bool = False,
        page_size: int | None = None,
    ) -> Source[Entry[V]]:
        """Yields the selected items in order, and fetches pages as needed."""
        selection = _selection(prefix=prefix, start=start, stop=stop) + query({"reverse": reverse, "limit": page_size})
        target = self._root + self._read_query + selection
        return pages(
            self._core, target, "items", lambda item: self._entry(name_in(item, "sort") or "")._with_json(item)
        )

    @operation
    def count(self, *, prefix: Name = "", start: Name = "", stop: Name = "") -> Op[Count]:
        """Counts the selected items."""
        return self._count(prefix=prefix, start=start, stop=stop)

    @operation
    def clear(self, *, prefix: Name = _UNBOUNDED, start: Name = _UNBOUNDED, stop: Name = _UNBOUNDED) -> Op[int]:
        """Deletes the selected items, not atomically, and returns their number."""
        return self._clear(prefix=prefix, start=start, stop=stop)


class Bucket(_Countable[M, V], _Listable[M, V]):
    """A bucket's eventually consistent keys. With the setting `siblings="merge"`, they are documents."""

    def items(self, key: Name) -> Collection[M, V]:
        """Returns the collection under a key, which is independent of the plain key of that name."""
        if key is None:
            raise TypeError("the key must be str or bytes, not None")
        return Collection(self._core, self._options, "items", key)

    def index(self, name: str) -> Index[M, V]:
        """Returns an index of this bucket, without creating it."""
        return Index(self._core, self._options, name)

    @operation
    def count(self, *, prefix: Name = "") -> Op[Count]:
        """Counts the plain keys and items whose key has the prefix."""
        return self._count(prefix=prefix)

    @operation
    def clear(self, *, prefix: Name = _UNBOUNDED) -> Op[int]:
        """Deletes the plain keys and items whose key has the prefix, not atomically, and returns their number."""
        return self._clear(prefix=prefix)

    @operation
    def settings(self) -> Op[dict[str, Any]]:
        """Returns the bucket's settings under their names in the HTTP API. `None` stands for the default."""
        return administer(self._core, "GET", f"/v1/buckets/{self._scope}")

    @operation
    def configure(self, /, **settings: str | Duration | bool | None) -> Op[dict[str, Any]]:
        """Changes some settings, such as `siblings="merge"` or `ttl=1800`, and returns all. `None` resets one."""
        for name, value in settings.items():
            if isinstance(value, timedelta) or (name == "ttl" and isinstance(value, (int, float))):
                settings[name] = millis(value, name)
        return administer(self._core, "PATCH", f"/v1/buckets/{self._scope}", dump_json(settings))

    @iteration
    def changes(
        self,
        *,
        cursor: str | None = None,
        start: Literal["now", "start"] = "now",
        prefix: Name = "",
        part: str | None = None,
        strong: bool = False,
        follow: bool = True,
        heartbeat: Duration = 5,
    ) -> Source[ChangePage[V]]:
        """Yields the change feed in pages, and reconnects after failures. Save a cursor after applying its page.

        Without a `cursor`, it begins at `start`, where `"start"` adds a copy of all keys. `part`, such as `"2/8"`,
        selects a share of the keys, and `strong` adds strong keys. Without `follow`, it ends once it has caught up.
        """
        selection = query({"encoding": "base64", "prefix": prefix, "part": part, "strong": strong})
        interval = seconds(heartbeat, "heartbeat", minimum=1, maximum=60)
        feed = Feed(self._core, self._options, f"/v1/changes/{self._scope}?{selection}", interval, follow)
        return feed.pages(cursor, start)


class StrongBucket(_Listable[M, V]):
    """A bucket's linearizable keys. A change with a `fence` fails if the key has accepted a higher fencing token."""

    _kind = Kind.STRONG

    @operation
    def put(
        self,
        key: Name,
        value: V,
        *,
        ttl: Duration | None = None,
        metadata: Mapping[str, str] | None = None,
        if_match: str | None = None,
        if_absent: bool = False,
        fence: int | None = None,
    ) -> Op[Written]:
        """Stores a value. A false condition raises `PreconditionFailedError`."""
        return self._put(key, value, conditions(if_match, if_absent, None, fence), ttl, metadata)

    @operation
    def delete(self, key: Name, *, if_match: str | None = None, fence: int | None = None) -> Op[Written]:
        """Deletes a key, which may be absent, or breaks the lock of that name."""
        return self._write("DELETE", key, "", conditions(if_match, False, None, fence))

    @operation
    def add(
        self,
        key: Name,
        amount: int = 1,
        *,
        ttl: Duration | None = None,
        if_match: str | None = None,
        fence: int | None = None,
    ) -> Op[int]:
        """Adds to a 64-bit integer and returns the sum. An absent key counts as 0, and only then does `ttl` apply."""
        target = f"{self._path(key)}?add={integer(amount, 'amount')}&{ttl_parameter(ttl)}"
        call = Call("POST", target, Kind.STRONG, conditions(if_match, False, None, fence))
        return int((yield from call.run(Attempts(self._core))).body)

    @operation
    def update(
        self,
        key: Name,
        change: Callable[[V], V],
        *,
        default: V | None = None,
        ttl: Duration | None = None,
        fence: int | None = None,
    ) -> Op[V]:
        """Atomically replaces the value with the result of `change`, and returns it.

        After a conflict, `change` runs again. For an absent key, it receives a copy of `default`.
        Metadata is kept, and so is the TTL unless `ttl` replaces it.
        """
        return self._update(key, change, default, ttl, fence)
