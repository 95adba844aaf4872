"""Locks: rule 10 of the rules for clients."""

from __future__ import annotations

import json
import math
import os
import re
import socket
from collections.abc import Mapping
from contextlib import suppress
from time import monotonic
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from ._call import Attempts, Call, Kind, backoff, retry_after
from ._core import Core
from ._effects import Op, Sleep
from ._errors import GrammeError, LockHeldError, LockLostError
from ._lease import AsyncLease, Lease, Release
from ._modes import Asyncio, Blocking, Bound, M, operation
from ._wire import Duration, Name, call_timeout, escape, millis, query, seconds

_QUEUE_WAIT_SECONDS = 5


class _Queue:
    """A waiter's place in the queue of a lock."""

    def __init__(self, core: Core, path: str, deadline: float, timeout: float | None) -> None:
        self._core, self._path, self._deadline, self._timeout = core, path, deadline, timeout
        self._preference = "queue"

    def wait_for_turn(self, etag: str | None) -> Op[None]:
        """Returns at the waiter's turn or at the deadline."""
        while (remaining := self._deadline - monotonic()) > 0:
            started, wait = monotonic(), math.ceil(min(remaining, _QUEUE_WAIT_SECONDS))
            call = Call("GET", self._path + "?", Kind.READ, {"Prefer": f"{self._preference}, wait={wait}"})
            call.wait = wait
            if etag:
                call.headers["If-None-Match"] = etag
            status: int | None
            headers: Mapping[str, str]
            try:
                response = yield from call.run(Attempts(self._core, timeout=self._timeout))
                status, headers = response.status, response.headers
            except GrammeError as error:
                if not (error.retryable or isinstance(error, LockHeldError)):
                    raise
                status, headers = error.status, error._headers
            if ticket := re.search(r"queue=[^\s,;]+", headers.get("preference-applied", "")):
                self._preference = ticket[0]
            if status == 404:
                return
            previous, etag = etag, headers.get("etag", etag)
            if etag == previous:
                yield Sleep(min(started + 1, self._deadline) - monotonic())


L = TypeVar("L", Lease, AsyncLease)


class _Lock(Bound[M], Generic[M, L]):
    _lease_type: type[L]

    def __init__(
        self,
        core: Core,
        bucket: Name,
        name: Name,
        ttl: Duration,
        wait: Duration,
        owner: str | None,
        timeout: Duration | None,
    ) -> None:
        self._core, self._path = core, f"/v1/locks/{escape(bucket, 'bucket')}/{escape(name, 'lock name')}"
        self._ttl = seconds(ttl, "ttl", minimum=1, maximum=86_400)
        self._wait = seconds(wait, "wait", minimum=0, maximum=math.inf)
        self._owner, self._timeout = owner, call_timeout(timeout)
        self._block: dict[str, Any] = {}

    def _enter(self) -> Op[L]:
        claim = object()
        if self._block.setdefault("claim", claim) is not claim:
            raise RuntimeError("this Lock object is in use; call lock() once for each with block")
        try:
            lease = self._block["lease"] = yield from self._acquire()
        except BaseException:
            self._block.clear()
            raise
        return lease

    def _exit(self, error_type: object) -> Op[None]:
        lease: L = self._block["lease"]
        self._block.clear()
        yield from lease._release_quietly()
        if lease._lost and error_type is None and not lease._is_inherited():
            raise LockLostError(f"the lease of {self._path} ended before its block did", "lock-lost")

    def _acquire(self) -> Op[L]:
        deadline = monotonic() + self._wait
        queue = _Queue(self._core, self._path, deadline, self._timeout)
        # A free lock can be acquired without the permission to join its queue.
        with suppress(GrammeError):
            yield from queue.wait_for_turn(None)
        while True:
            try:
                return (yield from self._request(deadline))
            except LockHeldError as error:
                if monotonic() >= deadline:
                    raise
                etag = error._headers.get("etag")
            except LockLostError:
                if monotonic() >= deadline:
                    raise
                etag = None
            yield from queue.wait_for_turn(etag)

    def _request(self, deadline: float) -> Op[L]:
        """Sends one acquire, and repeats it with its id and start time after temporary failures."""
        owner = self._owner or f"{socket.gethostname()}:{os.getpid()}"
        call = Call("POST", f"{self._path}?{query({'ttl': millis(self._ttl, 'ttl'), 'owner': owner})}", Kind.STRONG)
        started, failures = monotonic(), 0
        try:
            while True:
                try:
                    response = yield from call.run(Attempts(self._core, timeout=self._timeout))
                    break
                except GrammeError as error:
                    error.outcome, failures = call.outcome, failures + 1
                    pause = backoff(failures, 0.1, 1) + retry_after(error)
                    if not error.retryable or monotonic() + pause >= deadline:
                        raise
                yield Sleep(pause)
                if call.outcome == "none":
                    started = monotonic()
        except BaseException as error:
            if call.outcome != "none" and not isinstance(error, GeneratorExit):
                self._core.clean_up(self._undo(call))
            raise
        token = int(json.loads(response.body)["token"])
        if monotonic() < started + self._ttl:
            return self._lease_type(self._core, self._path, self._ttl, token, started, self._timeout)
        yield from Release(self._core, self._path, token, self._timeout).run()
        raise LockLostError(f"the lease of {self._path} expired before it arrived; use a longer ttl", "lock-lost")

    def _undo(self, call: Call) -> Op[None]:
        """Repeats an abandoned acquire to learn its token, and releases that lease."""
        with suppress(GrammeError):
            response = yield from call.run(Attempts(self._core, timeout=self._timeout))
            yield from Release(self._core, self._path, int(json.loads(response.body)["token"])).finish()


class Lock(_Lock[Blocking, Lease], mode=Blocking):
    """A distributed lock, which is not reentrant. As a context manager, it acquires and releases a `Lease`.

    The block's end raises `LockLostError` if the lease was lost meanwhile.
    """

    _lease_type = Lease

    @operation
    def acquire(self) -> Op[Lease]:
        """Returns a lease, or raises `LockHeldError` if the lock is still held after the wait."""
        return self._acquire()

    def __enter__(self) -> Lease:
        lease: Lease = self._core.runtime.run(self._enter())
        return lease

    def __exit__(self, error_type: object, *_: object) -> None:
        self._core.runtime.run(self._exit(error_type))

    if not TYPE_CHECKING:

        def __aenter__(self, *_):
            raise TypeError("this lock belongs to a blocking Client; use `with`")

        __aexit__ = __aenter__


class AsyncLock(_Lock[Asyncio, AsyncLease], mode=Asyncio):
    """The asyncio form of `Lock`."""

    _lease_type = AsyncLease

    @operation
    def acquire(self) -> Op[AsyncLease]:
        """See `Lock.acquire`."""
        return self._acquire()

    async def __aenter__(self) -> AsyncLease:
        lease: AsyncLease = await self._core.runtime.run(self._enter())
        return lease

    async def __aexit__(self, error_type: object, *_: object) -> None:
        await self._core.runtime.run(self._exit(error_type))

    if not TYPE_CHECKING:

        def __enter__(self, *_):
            raise TypeError("this lock belongs to an AsyncClient; use `async with`")

        __exit__ = __enter__
