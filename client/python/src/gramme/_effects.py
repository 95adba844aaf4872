"""The boundary between the core and the two I/O modes.

The core does no I/O. Each of its operations is a generator that yields effects and receives their results, and a
runtime executes the effects with threads or with asyncio. The runtime throws an interruption into the generator.
"""

from __future__ import annotations

import ssl
from collections.abc import Callable, Generator, Hashable, Iterable, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from time import monotonic
from typing import Any, Generic, Protocol, TypeAlias, TypeVar

T = TypeVar("T")
T_co = TypeVar("T_co", covariant=True)
ABANDON_CHECK_SECONDS = 0.5


class Event(Protocol):
    def set(self) -> None: ...
    def is_set(self) -> bool: ...
    def wait(self) -> object: ...


class Body(Protocol):
    """The unread body of a streamed response."""

    def close(self) -> None: ...


@dataclass(slots=True)
class Response:
    status: int
    headers: Mapping[str, str]
    body: bytes
    stream: Body | None = None


@dataclass(slots=True)
class NoResponse:
    reason: str
    maybe_sent: bool
    unparsable: bool = False
    """Whether the HTTP library rejected the response, as it does if there are too many headers."""
    is_rejected: bool = False
    """Whether the peer has responded in the TLS handshake, but one side did not accept the other."""


def is_tls_rejection(error: BaseException | None) -> bool:
    if isinstance(error, ssl.SSLError):
        return not isinstance(error, (ssl.SSLEOFError, ssl.SSLSyscallError, ssl.SSLZeroReturnError))
    return error is not None and is_tls_rejection(error.__cause__ or error.__context__)


def explain_tls(error: BaseException | None) -> str:
    """Returns the remedy if a failure to connect suggests that the peer does not use TLS."""
    is_plain = getattr(error, "reason", None) in ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE")
    was_closed = isinstance(error, (ssl.SSLEOFError, ConnectionResetError))
    return "; if the endpoint does not use TLS, use http://" if is_plain or was_closed else ""


class Pool(Enum):
    """Separate connections keep each kind of request from delaying the others."""

    CALLS = auto()
    LEASES = auto()
    """Renewals and releases."""
    WAITS = auto()
    """Feeds and long polls. This pool has no limit."""
    PROBES = auto()
    """Each request gets a new connection."""


@dataclass(slots=True)
class Send:
    """Sends a request exactly once. Results in a `Response` or a `NoResponse`."""

    endpoint: str
    method: str
    target: str
    headers: dict[str, str] = field(repr=False)
    body: bytes | None
    pool: Pool
    timeout: float
    """Limits the wait for a connection, and then the exchange."""
    deadline: float
    """The monotonic time by which both must end."""
    silence: float | None = None
    """If set, the body of a 200 is streamed, and may pause for this long."""
    should_abandon: Callable[[], bool] | None = None
    """If set, it is called every `ABANDON_CHECK_SECONDS` without a response, and can end the exchange early."""
    host: str | None = None
    """Replaces the endpoint's host and port in the `Host` header and for TLS."""

    @property
    def server_name(self) -> str | None:
        return self.host and self.host.partition(":")[0]

    def remaining(self) -> float:
        """Returns the time for an exchange that starts now."""
        return max(0.001, min(self.timeout, self.deadline - monotonic()))

    def no_connection(self) -> NoResponse:
        reason = f"no connection within {self.timeout:.3g} s: the node is unreachable, or max_connections are in use"
        return NoResponse(reason, maybe_sent=False)


@dataclass(slots=True)
class Read:
    """Results in the next bytes of a stream, which are empty if it has ended, failed or been silent for too long."""

    stream: Body


@dataclass(slots=True)
class Resolve:
    """Results in the addresses of a name, or in none if the lookup fails."""

    name: str
    port: int


@dataclass(slots=True)
class Sleep:
    seconds: float
    until: Event | None = None


@dataclass(slots=True)
class Emit(Generic[T_co]):
    """Passes elements to the consumer of an iterator."""

    elements: Iterable[T_co]


Effect: TypeAlias = Send | Read | Resolve | Sleep
Op: TypeAlias = Generator[Effect, Any, T]
Source: TypeAlias = Generator[Effect | Emit[T], Any]


class Runtime(Protocol):
    def run(self, op: Op[Any]) -> Any: ...
    def iterate(self, source: Source[Any]) -> Any: ...
    def spawn(self, op: Op[None]) -> None: ...
    def detach(self, op: Op[None]) -> None:
        """Like `spawn`, for a short probe that the application does not know of. A fork waits for it."""

    def event(self) -> Event: ...
    def scope(self) -> Hashable:
        """Identifies the callers that can wait for each other's events."""

    def forget(self, endpoint: str) -> None: ...
