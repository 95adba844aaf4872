"""Locks and leases: rule 10 of the rules for clients."""

from __future__ import annotations

import inspect
import json
import math
import os
import re
import socket
from collections.abc import Mapping
from contextlib import suppress
from time import monotonic
from typing import Any

from ._call import Attempts, Call, Kind, backoff, retry_after
from ._core import LOG, Core
from ._effects import Asyncio, Blocking, Bound, M, Op, Sleep, operation
from ._errors import ConflictError, GrammeError, LockHeldError, LockLostError
from ._wire import Duration, Name, escape, millis, query, seconds

_QUEUE_WAIT_SECONDS = 5


def _release(core: Core, path: str, token: int) -> Op[bool]:
    try:
        yield from Call("DELETE", f"{path}?token={token}&", Kind.STRONG).run(Attempts(core))
    except (LockLostError, ConflictError):
        return False
    return True


class Lease(Bound[M]):
    """A held lock, which a thread or task renews until it is released or lost. A forked child does not hold it."""

    token: int
    """The fencing token. Pass it as `fence` to the writes that the lock protects."""

    def __init__(self, core: Core, path: str, ttl: float, token: int, started: float) -> None:
        self._core, self._path, self._ttl, self.token = core, path, ttl, token
        self._process = core.process
        self._expires = started + ttl
        self._lost = self._released = False
        self._ended = core.runtime.event()
        self._process.leases.add(self)
        core.runtime.spawn(self._keep())

    def __repr__(self) -> str:
        return f"<Lease {self._path} token={self.token} valid={self.valid}>"

    @property
    def valid(self) -> bool:
        """Whether the lease is neither lost nor released. Once false, it stays false."""
        if not self._released and monotonic() >= self._expires:
            self._lost = True
        return not (self._lost or self._released or self._is_inherited())

    @operation
    def wait_lost(self, timeout: Duration = math.inf) -> Op[bool]:
        """Waits until the lease ends or the timeout passes, and returns whether it was lost."""
        limit = seconds(timeout, "timeout", minimum=0, maximum=math.inf)
        if self.valid:
            yield Sleep(limit, self._ended)
        return not self.valid and (self._lost or self._is_inherited())

    @operation
    def release(self) -> Op[None]:
        """Releases the lock, unless that was done before. After an error, the lease ends when its TTL does."""
        return self._release()

    def _is_inherited(self) -> bool:
        return self._process is not self._core.process

    def _release(self) -> Op[None]:
        if self._released or self._is_inherited():
            return
        self._lost, self._released = not self.valid, True
        self._ended.set()
        self._process.leases.discard(self)
        if not (yield from _release(self._core, self._path, self.token)):
            self._lost = True

    def _release_quietly(self) -> Op[None]:
        try:
            yield from self._release()
        except GrammeError as error:
            LOG.warning("could not release %s, which will expire: %s", self._path, error)

    def _keep(self) -> Op[None]:
        target = f"{self._path}?token={self.token}&ttl={millis(self._ttl, 'ttl')}&"
        due, failures = self._expires - self._ttl * 2 / 3, 0
        try:
            while True:
                yield Sleep(min(due, self._expires) - monotonic(), self._ended)
                started = monotonic()
                if not self.valid:
                    return
                attempts = Attempts(self._core, timeout=min(self._core.settings.timeout, self._expires - started))
                try:
                    yield from Call("PUT", target, Kind.STRONG).run(attempts)
                except (LockLostError, ConflictError):
                    return
                except GrammeError as error:
                    failures += 1
                    due = monotonic() + backoff(failures, 0.1, min(1, self._ttl / 10)) + retry_after(error)
                    continue
                if self.valid:
                    self._expires, due, failures = started + self._ttl, started + self._ttl / 3, 0
        finally:
            if not self._released:
                self._lost = True
                LOG.warning("the lease of %s with the token %d is lost", self._path, self.token)
            self._process.leases.discard(self)
            self._ended.set()


class _Queue:
    """A waiter's place in the queue of a lock."""

    def __init__(self, core: Core, path: str, deadline: float) -> None:
        self._core, self._path, self._deadline = core, path, deadline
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
                response = yield from call.run(Attempts(self._core))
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


class Lock(Bound[M]):
    """A distributed lock, which is not reentrant. As a context manager, it acquires and releases a `Lease`.

    The block's end raises `LockLostError` if the lease was lost meanwhile.
    """

    def __init__(self, core: Core, path: str, ttl: Duration, wait: Duration, owner: str | None) -> None:
        self._core, self._path = core, path
        self._ttl = seconds(ttl, "ttl", minimum=1, maximum=86_400)
        self._wait = seconds(wait, "wait", minimum=0, maximum=math.inf)
        self._owner = owner
        self._block: dict[str, Any] = {}

    @staticmethod
    def _path_of(bucket: Name, name: Name) -> str:
        return f"/v1/locks/{escape(bucket, 'bucket')}/{escape(name, 'lock name')}"

    @operation
    def acquire(self) -> Op[Lease[M]]:
        """Returns a lease, or raises `LockHeldError` if the lock is still held after the wait."""
        return self._acquire()

    def __enter__(self: Lock[Blocking]) -> Lease[Blocking]:
        if inspect.iscoroutinefunction(self._core.runtime.run):
            raise TypeError("this lock belongs to an AsyncClient; use `async with`")
        lease: Lease[Blocking] = self._core.runtime.run(self._enter())
        return lease

    def __exit__(self: Lock[Blocking], error_type: object, *_: object) -> None:
        self._core.runtime.run(self._exit(error_type))

    async def __aenter__(self: Lock[Asyncio]) -> Lease[Asyncio]:
        if not inspect.iscoroutinefunction(self._core.runtime.run):
            raise TypeError("this lock belongs to a blocking Client; use `with`")
        lease: Lease[Asyncio] = await self._core.runtime.run(self._enter())
        return lease

    async def __aexit__(self: Lock[Asyncio], error_type: object, *_: object) -> None:
        await self._core.runtime.run(self._exit(error_type))

    def _enter(self) -> Op[Lease[M]]:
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
        lease: Lease[M] = self._block["lease"]
        self._block.clear()
        yield from lease._release_quietly()
        if lease._lost and error_type is None and not lease._is_inherited():
            raise LockLostError(f"the lease of {self._path} ended before its block did", "lock-lost")

    def _acquire(self) -> Op[Lease[M]]:
        deadline = monotonic() + self._wait
        queue = _Queue(self._core, self._path, deadline)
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

    def _request(self, deadline: float) -> Op[Lease[M]]:
        """Sends one acquire, and repeats it with its id and start time after temporary failures."""
        owner = self._owner or f"{socket.gethostname()}:{os.getpid()}"
        call = Call("POST", f"{self._path}?{query({'ttl': millis(self._ttl, 'ttl'), 'owner': owner})}", Kind.STRONG)
        started, failures = monotonic(), 0
        try:
            while True:
                try:
                    response = yield from call.run(Attempts(self._core))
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
            return Lease(self._core, self._path, self._ttl, token, started)
        yield from _release(self._core, self._path, token)
        raise LockLostError(f"the lease of {self._path} expired before it arrived; use a longer ttl", "lock-lost")

    def _undo(self, call: Call) -> Op[None]:
        """Repeats an abandoned acquire to learn its token, and releases that lease."""
        with suppress(GrammeError):
            response = yield from call.run(Attempts(self._core))
            yield from _release(self._core, self._path, int(json.loads(response.body)["token"]))
