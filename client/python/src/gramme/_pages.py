"""Lists, ranges and finds: rule 11 of the rules for clients."""

from __future__ import annotations

import json
import math
from collections.abc import AsyncGenerator, Callable, Generator, Iterable
from dataclasses import dataclass
from typing import Any, Concatenate, Generic, Protocol, overload

from ._call import Attempts, Call
from ._core import Core
from ._effects import Emit, Op, Source, T
from ._modes import Asyncio, Blocking, Bound, Form, M, P, iteration, operation
from ._wire import Duration, call_timeout, positive, query

_DEFAULT_PAGE_SIZE = 100
_MAX_PAGE_SIZE = 1000


@dataclass(frozen=True)
class Page(Generic[T]):
    """A part of a list, range or find."""

    items: list[T]
    next: str | None
    """The `cursor` that continues the same selection, or `None` at its end. The next page may be empty."""


@dataclass(frozen=True)
class Selection(Generic[T]):
    """The requests of a list, range or find. `member` names the elements in a response."""

    target: str
    member: str
    convert: Callable[[Any], T]
    cursor: str | None
    limit: int | None
    page_size: int | None
    timeout: Duration | None


class _Pages(Bound[M], Generic[M, T]):
    def __init__(self, core: Core, selection: Selection[T]) -> None:
        self._core, self._selection, self._timeout = core, selection, call_timeout(selection.timeout)
        self._limit = None if selection.limit is None else positive(selection.limit, "limit")
        self._elements = core.runtime.iterate(self._walk(lambda page: page.items))

    @iteration
    def pages(self) -> Source[Page[T]]:
        """Yields each response with its cursor. A page may be short or empty although others follow."""
        return self._walk(lambda page: [page])

    @operation
    def page(self) -> Op[Page[T]]:
        """Returns the first `limit` elements with the cursor after them. The default is `page_size`, or else 100."""
        items: list[T] = []
        cursor, limit = self._selection.cursor, self._limit or self._selection.page_size or _DEFAULT_PAGE_SIZE
        while True:
            page = yield from self._fetch(cursor, limit - len(items))
            items += page.items
            if not (cursor := page.next) or len(items) >= limit:
                return Page(items, cursor)

    def _walk(self, emitted: Callable[[Page[T]], Iterable[Any]]) -> Source[Any]:
        cursor, remaining = self._selection.cursor, self._limit or math.inf
        while remaining > 0:
            page = yield from self._fetch(cursor, remaining)
            cursor, remaining = page.next, remaining - len(page.items)
            yield Emit(emitted(page))
            if not cursor:
                return

    def _fetch(self, cursor: str | None, remaining: float) -> Op[Page[T]]:
        """Requests no more than `remaining`, so that the cursor skips nothing."""
        selection = self._selection
        size = (
            selection.page_size if remaining == math.inf else int(min(remaining, selection.page_size or _MAX_PAGE_SIZE))
        )
        call = Call("GET", selection.target + query({"limit": size, "cursor": cursor}))
        body = json.loads((yield from call.run(Attempts(self._core, timeout=self._timeout))).body)
        return Page([selection.convert(element) for element in body[selection.member]], body.get("next") or None)


class Pages(_Pages[Blocking, T], Generator[T], mode=Blocking):
    """Yields up to `limit` elements after `cursor`, and requests `page_size` at a time, each time with `timeout`."""

    def send(self, value: None, /) -> T:
        element: T = self._elements.send(value)
        return element

    def throw(self, *error: Any) -> Any:
        return self._elements.throw(*error)


class AsyncPages(_Pages[Asyncio, T], AsyncGenerator[T], mode=Asyncio):
    """The asyncio form of `Pages`."""

    def asend(self, value: None, /) -> Any:
        return self._elements.asend(value)

    def athrow(self, *error: Any) -> Any:
        return self._elements.athrow(*error)


class _Listing(Protocol[P, T]):
    @overload
    def __get__(self, instance: Bound[Blocking], owner: Any = ..., /) -> Callable[P, Pages[T]]: ...
    @overload
    def __get__(self, instance: Bound[Asyncio], owner: Any = ..., /) -> Callable[P, AsyncPages[T]]: ...


def listing(definition: Callable[Concatenate[Any, P], Selection[T]]) -> _Listing[P, T]:
    """Marks a method that returns `Pages` or `AsyncPages`."""

    def start(self: Bound[Any], selection: Selection[T]) -> Any:
        return AsyncPages(self._core, selection) if self._is_asyncio else Pages(self._core, selection)

    marked: _Listing[P, T] = Form(start, "Pages[{}]", "AsyncPages[{}]").mark(definition)
    return marked
