"""The state that a client's calls share.

It has no locks, so a fork cannot inherit a held one. Collections change through single atomic operations, and a lost
update of a number costs at most a retry.
"""

from __future__ import annotations

import math
import os
from collections import deque
from collections.abc import Hashable, Sequence
from dataclasses import dataclass, field
from time import monotonic
from typing import Protocol

from ._discovery import Discovery
from ._effects import Event, Op, Pool, Response, Runtime
from ._endpoints import Endpoint, Endpoints
from ._errors import AuthError
from ._hedging import Hedging
from ._settings import Settings

_MAX_RETRY_TOKENS = 100.0
_SENDER_STRIPES = 1024
_MAX_IDLE_SENDERS = 1024


def new_id() -> str:
    return os.urandom(16).hex()


@dataclass(slots=True)
class Sender:
    name: str = field(default_factory=new_id)
    number: int = 0
    used: float = 0
    """The wall-clock time of its last patch."""


@dataclass(slots=True)
class UpdateQueue:
    """The unfinished updates of one key."""

    last: Event
    """Is set when the latest has ended."""
    progress: int = 0
    """Counts the updates that have succeeded or gone ahead of their turn."""
    outages: int = 0
    """Counts those that the cluster could not serve."""


class Held(Protocol):
    """A lease, which closing the client releases."""

    def _release_quietly(self) -> Op[None]: ...


class ProcessState:
    """The parts of a client that a forked child must not inherit."""

    def __init__(self) -> None:
        self.pid = os.getpid()
        self.leases: set[Held] = set()
        self.cleanups: set[Event] = set()
        self.updates: dict[Hashable, UpdateQueue] = {}
        self._senders: dict[int, deque[Sender]] = {}

    def idle_senders(self, path: str) -> deque[Sender]:
        """Returns the same stack for a key each time, so that it keeps about one receipt per concurrent caller."""
        return self._senders.setdefault(hash(path) % _SENDER_STRIPES, deque(maxlen=_MAX_IDLE_SENDERS))


class Core:
    def __init__(self, settings: Settings, runtime: Runtime) -> None:
        self.settings = settings
        self.runtime = runtime
        self.directory = Endpoints(settings)
        self.discovery = Discovery(settings, runtime, self.directory)
        self.hedging = Hedging() if settings.hedging and len(settings.endpoints) > 1 else None
        self.closed = False
        self.since = 0
        self.since_received = -math.inf
        self._turn = os.urandom(1)[0]
        self._retry_tokens = _MAX_RETRY_TOKENS
        self._process = ProcessState()

    @property
    def process(self) -> ProcessState:
        # Some servers fork without running Python's fork hooks, so this compares process ids.
        if self._process.pid != os.getpid():
            self._process = ProcessState()
        return self._process

    @property
    def endpoints(self) -> list[Endpoint]:
        return self.directory.usable

    def choose(self, tried: Sequence[str], now: float) -> Endpoint:
        """Takes turns among the endpoints, preferring untried ones and then those that are not being avoided."""
        self._turn += 1
        endpoints = self.directory.candidates(tried, now)
        endpoint = endpoints[self._turn % len(endpoints)]
        if not tried and not endpoint.is_avoided(now):
            return endpoint
        if endpoint.is_stalled and endpoint.rests_until <= now and not self.closed:
            # A time instead of a flag, because a fork or a closed event loop can lose the probe.
            endpoint.rests_until = now + self.settings.attempt_timeout + endpoint.rest
            try:
                self.runtime.detach(self._probe(endpoint))
            except RuntimeError:
                # The process cannot start a thread, so a call must find out whether the stall has ended.
                endpoint.is_stalled = False
                endpoint.avoid(now)
        untried = [each for each in endpoints if each.url not in tried] or endpoints
        best = [each for each in untried if not each.is_avoided(now)] or [e for e in untried if not e.is_stalled]
        best = best or [each for each in endpoints if not each.is_avoided(now)]
        # The last to respond may only be late, as all are if one node is paused and a second collects garbage.
        best = best or [max(endpoints, key=lambda each: (each.url not in tried[-1:], each.responded))]
        return best[self._turn // len(endpoints) % len(best)]

    def has_alternative(self, endpoint: Endpoint, now: float) -> bool:
        """Whether another endpoint can take over. A stalled one may only be late, unless this one is doing better."""
        return any(
            not each.is_avoided(now)
            or (each.is_stalled and (endpoint.is_stalled or each.responded > endpoint.responded))
            for each in self.endpoints
            if each is not endpoint
        )

    def should_leave(self, endpoint: Endpoint) -> bool:
        """Whether a long poll must end, because other calls have found its endpoint stalled."""
        return endpoint.is_stalled and not all(each.is_avoided(monotonic()) for each in self.endpoints)

    def _probe(self, endpoint: Endpoint) -> Op[None]:
        try:
            headers = self.settings.authorization() | self.directory.identity
        except AuthError:
            return
        result = yield endpoint.send("HEAD", "/v1/ring", headers, Pool.CALLS, self.settings.attempt_timeout)
        if isinstance(result, Response):
            has_responded = "Gramme-Request-Id" in result.headers or endpoint.is_bypassed
        else:
            has_responded = result.is_rejected
        if has_responded:
            endpoint.end_stall()
        else:
            endpoint.avoid(monotonic())
            self.directory.report(endpoint, "it has stalled")

    def on_call(self) -> None:
        if self._retry_tokens < _MAX_RETRY_TOKENS:
            self._retry_tokens += 0.1

    def take_retry_token(self) -> bool:
        if self._retry_tokens < 1:
            return False
        self._retry_tokens -= 1
        return True

    def clean_up(self, op: Op[None]) -> None:
        """Runs an operation in the background, and makes `close` wait for it."""
        cleanups, done = self.process.cleanups, self.runtime.event()

        def run() -> Op[None]:
            try:
                yield from op
            finally:
                cleanups.discard(done)
                done.set()

        cleanups.add(done)
        self.runtime.spawn(run())
