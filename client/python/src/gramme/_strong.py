"""Strong keys."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from ._bucket import Listable
from ._call import Attempts, Call, Kind
from ._codecs import V
from ._effects import Op, Source
from ._entry import Entry, Written
from ._keys import conditions, ttl_parameter
from ._modes import Asyncio, Blocking, M, iteration, operation
from ._update import update
from ._wire import Duration, Name, call_timeout, integer


class _StrongBucket(Listable[M, V]):
    _kind = Kind.STRONG

    @operation
    def get(self, key: Name, *, timeout: Duration | None = None) -> Op[Entry[V]]:
        """Reads a key's latest value. An absent key results in an empty entry."""
        return self._for_call(timeout)._get(key)

    @iteration
    def watch(self, key: Name) -> Source[Entry[V]]:
        """Yields a key's state, and then each change. After the first state, it outlasts temporary failures."""
        return self._watch(key)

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
        timeout: Duration | None = None,
    ) -> Op[Written]:
        """Stores a value. A false condition raises `PreconditionFailedError`."""
        return self._for_call(timeout)._put(key, value, conditions(if_match, if_absent, None, fence), ttl, metadata)

    @operation
    def delete(
        self, key: Name, *, if_match: str | None = None, fence: int | None = None, timeout: Duration | None = None
    ) -> Op[Written]:
        """Deletes a key, which may be absent, or breaks the lock of that name."""
        return self._for_call(timeout)._write(self._change("DELETE", key, "", conditions(if_match, False, None, fence)))

    @operation
    def add(
        self,
        key: Name,
        amount: int = 1,
        *,
        ttl: Duration | None = None,
        if_match: str | None = None,
        fence: int | None = None,
        timeout: Duration | None = None,
    ) -> Op[int]:
        """Adds to a 64-bit integer and returns the sum. An absent key counts as 0, and only then does `ttl` apply."""
        target = f"{self._path(key)}?add={integer(amount, 'amount')}&{ttl_parameter(ttl)}"
        call = Call("POST", target, Kind.STRONG, conditions(if_match, False, None, fence))
        return int((yield from call.run(Attempts(self._core, timeout=call_timeout(timeout)))).body)

    @operation
    def update(
        self,
        key: Name,
        change: Callable[[V], V],
        *,
        default: V | None = None,
        ttl: Duration | None = None,
        fence: int | None = None,
        timeout: Duration | None = None,
    ) -> Op[V]:
        """Atomically replaces the value with the result of `change`, and returns it.

        After a conflict, `change` runs again. For an absent key, it receives a copy of `default`.
        Metadata is kept, and so is the TTL unless `ttl` replaces it.
        """
        return update(self._for_call(timeout), key, change, default, ttl, fence)


class StrongBucket(_StrongBucket[Blocking, V], mode=Blocking):
    """A bucket's linearizable keys. A change with a `fence` fails if the key has accepted a higher fencing token."""


class AsyncStrongBucket(_StrongBucket[Asyncio, V], mode=Asyncio):
    """The asyncio form of `StrongBucket`."""
