"""Buckets and collections."""

from __future__ import annotations

from datetime import timedelta
from typing import Any, Literal

from ._call import add_up, administer
from ._codecs import V
from ._effects import Op, Source
from ._entry import Count, Entry
from ._feed import ChangePage, Feed
from ._index import AsyncIndex, Index
from ._json import dump_json
from ._keys import Keyspace
from ._modes import Asyncio, Blocking, M, iteration, operation
from ._pages import Selection, listing
from ._plain import PlainKeys
from ._wire import Duration, Name, Regions, millis, name_bytes, name_in, query, seconds

_UNBOUNDED: Any = ...
"""The default of a clear's bounds. It is neither `None` nor empty, so that a missing variable cannot clear all keys."""


def _selection(**bounds: Name | None) -> str:
    """Returns the parameters for `prefix`, `start` and `stop`. Omits those that are `None` or empty."""
    given = {
        name: name_bytes(bound, name) for name, bound in bounds.items() if bound is not None and bound not in ("", b"")
    }
    return query({"prefix": given.get("prefix"), "from": given.get("start"), "to": given.get("stop")})


class Listable(Keyspace[M, V]):
    @listing
    def keys(
        self,
        *,
        prefix: Name = "",
        cursor: str | None = None,
        limit: int | None = None,
        page_size: int | None = None,
        timeout: Duration | None = None,
    ) -> Selection[Name]:
        """Yields all keys, in no particular order. It fails rather than omit an unreadable partition."""
        return Selection(self._list(prefix), "keys", _key_of, cursor, limit, page_size, timeout)

    @listing
    def entries(
        self,
        *,
        prefix: Name = "",
        cursor: str | None = None,
        limit: int | None = None,
        page_size: int | None = None,
        timeout: Duration | None = None,
    ) -> Selection[Entry[V]]:
        """Yields all keys with their values, like `keys`."""
        return Selection(self._list(prefix) + "values=true&", "keys", self._listed, cursor, limit, page_size, timeout)

    def _list(self, prefix: Name) -> str:
        return f"{self._root}{self._page_query}partial=fail&{_selection(prefix=prefix)}"

    def _listed(self, member: Any) -> Entry[V]:
        return self._entry(_key_of(member))._with_json(member)


def _key_of(member: Any) -> Name:
    return name_in(member, "key") or ""


class _Countable(PlainKeys[M, V]):
    def _count(self, **bounds: Name) -> Op[Count]:
        target = f"/v1/count/{self._scope}?" + _selection(**bounds) + query({"r": self._options.r})
        return Count(*(yield from add_up(self._core, "GET", target, ("keys", "items", "bytes"), self._timeout)))

    def _clear(self, **bounds: Name) -> Op[int]:
        for name, bound in bounds.items():
            if bound in ("", b""):
                raise ValueError(f"the {name} is empty; omit it to clear without that bound")
        given = {name: name_bytes(bound, name) for name, bound in bounds.items() if bound is not _UNBOUNDED}
        target = f"/v1/clear/{self._scope}{self._write_query}" + _selection(**given) + query({"r": self._options.r})
        return (yield from add_up(self._core, "POST", target, ("deleted",), self._timeout))[0]


class _Collection(_Countable[M, V]):
    @listing
    def range(
        self,
        *,
        prefix: Name = "",
        start: Name = "",
        stop: Name = "",
        reverse: bool = False,
        cursor: str | None = None,
        limit: int | None = None,
        page_size: int | None = None,
        timeout: Duration | None = None,
    ) -> Selection[Entry[V]]:
        """Yields the selected items in order, and fetches pages as needed."""
        bounds = _selection(prefix=prefix, start=start, stop=stop) + query({"reverse": reverse})
        return Selection(self._root + self._page_query + bounds, "items", self._item, cursor, limit, page_size, timeout)

    def _item(self, member: Any) -> Entry[V]:
        return self._entry(name_in(member, "sort") or "")._with_json(member)

    @operation
    def count(
        self, *, prefix: Name = "", start: Name = "", stop: Name = "", timeout: Duration | None = None
    ) -> Op[Count]:
        """Counts the selected items."""
        return self._for_call(timeout)._count(prefix=prefix, start=start, stop=stop)

    @operation
    def clear(
        self,
        *,
        prefix: Name = _UNBOUNDED,
        start: Name = _UNBOUNDED,
        stop: Name = _UNBOUNDED,
        timeout: Duration | None = None,
        regions: Regions | None = None,
    ) -> Op[int]:
        """Deletes the selected items, not atomically, and returns their number."""
        return self._for_call(timeout, regions)._clear(prefix=prefix, start=start, stop=stop)


class Collection(_Collection[Blocking, V], mode=Blocking):
    """The items under one key, ordered by their sort keys.

    Its methods take a sort key as `key`. For an entry, that is `entry.sort`; `entry.key` names the collection.
    `start` is the lowest sort key of a selection, and `stop` is excluded, also in reverse.
    """


class AsyncCollection(_Collection[Asyncio, V], mode=Asyncio):
    """The asyncio form of `Collection`."""


def _collection_key(key: Name) -> Name:
    if key is None:
        raise TypeError("the key must be str or bytes, not None")
    return key


class _Bucket(_Countable[M, V], Listable[M, V]):
    @operation
    def count(self, *, prefix: Name = "", timeout: Duration | None = None) -> Op[Count]:
        """Counts the plain keys and items whose key has the prefix."""
        return self._for_call(timeout)._count(prefix=prefix)

    @operation
    def clear(
        self, *, prefix: Name = _UNBOUNDED, timeout: Duration | None = None, regions: Regions | None = None
    ) -> Op[int]:
        """Deletes the plain keys and items whose key has the prefix, not atomically, and returns their number."""
        return self._for_call(timeout, regions)._clear(prefix=prefix)

    @operation
    def settings(self, *, timeout: Duration | None = None) -> Op[dict[str, Any]]:
        """Returns the bucket's settings under their names in the HTTP API. `None` stands for the default."""
        return administer(self._core, "GET", f"/v1/buckets/{self._scope}", timeout=timeout)

    @operation
    def configure(
        self,
        /,
        *,
        discard_siblings: bool = False,
        timeout: Duration | None = None,
        **settings: str | Duration | bool | None,
    ) -> Op[dict[str, Any]]:
        """Changes some settings, such as `siblings="merge"` or `ttl=1800`, and returns all. `None` resets one.

        `siblings="lww"` and `"merge"` permanently leave one value of each key, so a bucket that has keys accepts them
        only with `discard_siblings=True`, unless it has that setting already.
        """
        for name, value in settings.items():
            if isinstance(value, timedelta) or (name == "ttl" and isinstance(value, (int, float))):
                settings[name] = millis(value, name)
        path = f"/v1/buckets/{self._scope}" + ("?discardSiblings=true" if discard_siblings else "")
        return administer(self._core, "PATCH", path, dump_json(settings), timeout)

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


class Bucket(_Bucket[Blocking, V], mode=Blocking):
    """A bucket's eventually consistent keys. With the setting `siblings="merge"`, they are documents.

    A method's `timeout` replaces the client's deadline, for each request if it makes several. Its `regions` selects the
    regions that must reach their quorum.
    """

    def items(self, key: Name) -> Collection[V]:
        """Returns the collection under a key, which is independent of the plain key of that name."""
        return Collection(self._core, self._options, "items", _collection_key(key))

    def index(self, name: str) -> Index[V]:
        """Returns an index of this bucket, without creating it."""
        return Index(self._core, self._options, name)


class AsyncBucket(_Bucket[Asyncio, V], mode=Asyncio):
    """The asyncio form of `Bucket`."""

    def items(self, key: Name) -> AsyncCollection[V]:
        """See `Bucket.items`."""
        return AsyncCollection(self._core, self._options, "items", _collection_key(key))

    def index(self, name: str) -> AsyncIndex[V]:
        """See `Bucket.index`."""
        return AsyncIndex(self._core, self._options, name)
