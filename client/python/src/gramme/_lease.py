"""Leases: rule 10 of the rules for clients."""

from __future__ import annotations

import math
from time import monotonic

from ._call import Attempts, Call, Kind, backoff, retry_after
from ._core import Core
from ._effects import Op, Pool, Sleep
from ._endpoints import LOG
from ._errors import ConflictError, GrammeError, LockLostError
from ._modes import Asyncio, Blocking, Bound, M, operation
from ._wire import Duration, millis, seconds

_NOT_RELEASED = "could not release %s, which will expire: %s"


class Release:
    """The release of a grant. If it is interrupted, it continues in the background."""

    def __init__(self, core: Core, path: str, token: int, timeout: float | None = None) -> None:
        self._core, self._path, self._timeout = core, path, timeout
        self._call = Call("DELETE", f"{path}?token={token}&", Kind.STRONG)

    def run(self) -> Op[bool]:
        """Returns whether the lock was still held."""
        try:
            return (yield from self._send())
        except BaseException as error:
            if not isinstance(error, (GrammeError, GeneratorExit)):
                self._core.clean_up(self.finish())
            raise

    def finish(self) -> Op[None]:
        try:
            yield from self._send()
        except GrammeError as error:
            LOG.warning(_NOT_RELEASED, self._path, error)

    def _send(self) -> Op[bool]:
        try:
            yield from self._call.run(Attempts(self._core, timeout=self._timeout, pool=Pool.LEASES))
        except LockLostError, ConflictError:
            return False
        return True


class _Lease(Bound[M]):
    token: int
    """The fencing token. Pass it as `fence` to the writes that the lock protects."""

    def __init__(self, core: Core, path: str, ttl: float, token: int, started: float, timeout: float | None) -> None:
        self._core, self._path, self._ttl, self.token = core, path, ttl, token
        self._process, self._timeout = core.process, timeout
        self._expires = started + ttl
        self._lost = self._released = self._release_has_failed = False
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
        """Releases the lock, unless that was done before. A cancelled release continues in the background.

        After an error, call it again, or the lock stays held until its TTL has passed.
        """
        return self._release()

    def _is_inherited(self) -> bool:
        return self._process is not self._core.process

    def _release(self) -> Op[None]:
        is_repeat, self._release_has_failed = self._release_has_failed, False
        if (self._released and not is_repeat) or self._is_inherited():
            return
        if not is_repeat:
            self._lost, self._released = not self.valid, True
            self._ended.set()
            self._process.leases.discard(self)
        try:
            was_held = yield from Release(self._core, self._path, self.token, self._timeout).run()
        except GrammeError:
            self._release_has_failed = True
            raise
        # The failed release may have freed the lock.
        if not (was_held or is_repeat):
            self._lost = True

    def _release_quietly(self) -> Op[None]:
        try:
            yield from self._release()
        except GrammeError as error:
            LOG.warning(_NOT_RELEASED, self._path, error)

    def _keep(self) -> Op[None]:
        target = f"{self._path}?token={self.token}&ttl={millis(self._ttl, 'ttl')}&"
        due, failures = self._expires - self._ttl * 2 / 3, 0
        try:
            while True:
                yield Sleep(min(due, self._expires) - monotonic(), self._ended)
                started = monotonic()
                if not self.valid:
                    return
                timeout = min(self._timeout or self._core.settings.timeout, self._expires - started)
                try:
                    yield from Call("PUT", target, Kind.STRONG).run(
                        Attempts(self._core, timeout=timeout, pool=Pool.LEASES)
                    )
                except LockLostError, ConflictError:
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


class Lease(_Lease[Blocking], mode=Blocking):
    """A held lock, which a thread or task renews until it is released or lost. A forked child does not hold it."""


class AsyncLease(_Lease[Asyncio], mode=Asyncio):
    """The asyncio form of `Lease`."""
