"""The boundary between the core and the two I/O modes.

The core does no I/O. Each of its operations is a generator that yields effects and receives their results, and a
runtime executes the effects with threads or with asyncio. The runtime throws an interruption into the generator.
"""

from __future__ import annotations

import functools
import ssl
from collections.abc import AsyncGenerator, Callable, Coroutine, Generator, Iterable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Concatenate, Generic, ParamSpec, Protocol, TypeAlias, TypeVar, cast, overload

if TYPE_CHECKING:
    from ._core import Core


class Blocking:
    """Marks the types of the blocking API."""


class Asyncio:
    """Marks the types of the asyncio API."""


M = TypeVar("M")
P = ParamSpec("P")
T = TypeVar("T")
T_co = TypeVar("T_co", covariant=True)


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


def explain_tls(error: BaseException | None) -> str:
    """Returns the remedy if a failure to connect suggests that the peer does not use TLS."""
    is_plain = getattr(error, "reason", None) in ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE")
    was_closed = isinstance(error, (ssl.SSLEOFError, ConnectionResetError))
    return "; if the endpoint does not use TLS, use http://" if is_plain or was_closed else ""


@dataclass(slots=True)
class Send:
    """Sends a request exactly once. Results in a `Response` or a `NoResponse`."""

    endpoint: str
    method: str
    target: str
    headers: dict[str, str]
    body: bytes | None
    timeout: float
    silence: float | None = None
    """If set, the body of a 200 is streamed, and may pause for this long."""


@dataclass(slots=True)
class Read:
    """Results in the next bytes of a stream, which are empty if it has ended, failed or been silent for too long."""

    stream: Body


@dataclass(slots=True)
class Sleep:
    seconds: float
    until: Event | None = None


@dataclass(slots=True)
class Emit(Generic[T_co]):
    """Passes elements to the consumer of an iterator."""

    elements: Iterable[T_co]


Effect: TypeAlias = Send | Read | Sleep
Op: TypeAlias = Generator[Effect, Any, T]
Source: TypeAlias = Generator[Effect | Emit[T], Any, None]


class Runtime(Protocol):
    def run(self, op: Op[Any]) -> Any: ...
    def iterate(self, source: Source[Any]) -> Any: ...
    def spawn(self, op: Op[None]) -> None: ...
    def event(self) -> Event: ...


class Bound(Generic[M]):
    """An object that belongs to a client of the mode `M`."""

    _core: Core


class _Operation(Protocol[P, T_co]):
    @overload
    def __get__(self, instance: Bound[Blocking], owner: Any = ..., /) -> Callable[P, T_co]: ...
    @overload
    def __get__(self, instance: Bound[Asyncio], owner: Any = ..., /) -> Callable[P, Coroutine[Any, Any, T_co]]: ...


class _Iteration(Protocol[P, T_co]):
    @overload
    def __get__(self, instance: Bound[Blocking], owner: Any = ..., /) -> Callable[P, Generator[T_co, None, None]]: ...
    @overload
    def __get__(self, instance: Bound[Asyncio], owner: Any = ..., /) -> Callable[P, AsyncGenerator[T_co, None]]: ...


def operation(method: Callable[Concatenate[Any, P], Op[T]]) -> _Operation[P, T]:
    """Turns a generator into a method that blocks or returns a coroutine, depending on the client."""

    @functools.wraps(method)
    def run(self: Bound[Any], /, *args: P.args, **kwargs: P.kwargs) -> Any:
        return self._core.runtime.run(method(self, *args, **kwargs))

    return cast("_Operation[P, T]", run)


def iteration(method: Callable[Concatenate[Any, P], Source[T]]) -> _Iteration[P, T]:
    """Turns a generator into a method that returns an ordinary or an asynchronous iterator."""

    @functools.wraps(method)
    def iterate(self: Bound[Any], /, *args: P.args, **kwargs: P.kwargs) -> Any:
        return self._core.runtime.iterate(method(self, *args, **kwargs))

    return cast("_Iteration[P, T]", iterate)
