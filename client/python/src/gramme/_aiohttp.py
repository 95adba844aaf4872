"""Executes effects with aiohttp and asyncio."""

from __future__ import annotations

import asyncio
import math
import os
import weakref
from collections.abc import AsyncGenerator, Mapping
from contextlib import suppress
from contextvars import ContextVar
from typing import Any, TypeAlias, cast

import aiohttp
from urllib3 import HTTPHeaderDict
from yarl import URL

from ._effects import (
    ABANDON_CHECK_SECONDS,
    Effect,
    Emit,
    NoResponse,
    Op,
    Pool,
    Read,
    Resolve,
    Response,
    Send,
    Source,
    T,
    explain_tls,
    is_tls_rejection,
)
from ._settings import Settings
from ._urllib3 import BlockingRuntime, resolve

_Sessions: TypeAlias = dict[Pool, aiohttp.ClientSession]
_GRACE_SECONDS = 0.01
_FAILURES = (aiohttp.ClientError, OSError)
_UNSENT = (aiohttp.ClientConnectorError, aiohttp.ConnectionTimeoutError)
_INHERITED: list[object] = []
"""Keeps a parent's connections in a forked child. Closing them would remove them from the parent's selector too."""


class _DisconnectedError(aiohttp.ClientError):
    pass


async def _send_once(request: aiohttp.ClientRequest, send: aiohttp.ClientHandlerType) -> aiohttp.ClientResponse:
    """Hides the errors after which aiohttp would send a request again."""
    try:
        return await send(request)
    except _UNSENT:
        raise
    except (aiohttp.ClientOSError, aiohttp.ServerDisconnectedError) as error:
        raise _DisconnectedError(str(error)) from None


class _TimeLimit:
    """Limits an exchange from the moment that it has a connection, by aborting that connection.

    aiohttp's total timeout hides whether the request was sent. It also discards a response that has arrived while the
    event loop was blocked, whereas this one lets the loop read first.
    """

    current: ContextVar[_TimeLimit] = ContextVar("gramme-time-limit")
    has_passed = False
    _timer: asyncio.TimerHandle | None = None

    def __init__(self, request: Send) -> None:
        self._request, self._loop = request, asyncio.get_running_loop()

    def __enter__(self) -> None:
        self._outer = self.current.set(self)

    def __exit__(self, *_: object) -> None:
        # An abandoned coroutine is closed in another context.
        with suppress(ValueError):
            self.current.reset(self._outer)
        if self._timer:
            self._timer.cancel()

    def start(self, connection: aiohttp.connector.Connection) -> None:
        if self._request.silence is None:
            self._wait(connection, self._loop.time() + self._request.remaining())

    def _wait(self, connection: aiohttp.connector.Connection, end: float) -> None:
        due = min(end, self._loop.time() + ABANDON_CHECK_SECONDS) if self._request.should_abandon else end
        self._timer = self._loop.call_at(due, self._on_due, connection, end if due < end else None)

    def _on_due(self, connection: aiohttp.connector.Connection, end: float | None) -> None:
        if end is not None and self._request.should_abandon and not self._request.should_abandon():
            self._wait(connection, end)
        else:
            self._timer = self._loop.call_later(_GRACE_SECONDS, self._abort, connection)

    def _abort(self, connection: aiohttp.connector.Connection) -> None:
        if connection.transport:
            self.has_passed = True
            connection.transport.abort()


class _Connector(aiohttp.TCPConnector):
    async def connect(self, *args: Any, **kwargs: Any) -> aiohttp.connector.Connection:
        connection = await super().connect(*args, **kwargs)
        _TimeLimit.current.get().start(connection)
        return connection


def _headers_of(response: aiohttp.ClientResponse) -> Mapping[str, str]:
    """Nodes and the other clients read a header's bytes as Latin-1, but aiohttp as UTF-8."""
    if all(value.isascii() for _, value in response.raw_headers):
        return response.headers
    return HTTPHeaderDict([(name.decode("latin-1"), value.decode("latin-1")) for name, value in response.raw_headers])


class _Stream:
    def __init__(self, response: aiohttp.ClientResponse) -> None:
        self._response, self._pid = response, os.getpid()
        self.loop = asyncio.get_running_loop()

    async def read(self) -> bytes:
        try:
            return await self._response.content.readany() if self.loop is asyncio.get_running_loop() else b""
        except _FAILURES:
            return b""

    def close(self) -> None:
        if self._pid == os.getpid():
            self._response.close()
        else:
            _INHERITED.append(self._response)


class AsyncioRuntime:
    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._pid = os.getpid()
        self._blocking = BlockingRuntime(settings)
        self._sessions: dict[asyncio.AbstractEventLoop, tuple[_Sessions, AsyncGenerator[Any]]] = {}
        self._tasks: set[asyncio.Task[None]] = set()
        self._streams: weakref.WeakSet[_Stream] = weakref.WeakSet()

    async def run(self, op: Op[T]) -> T:
        try:
            effect = next(op)
            while True:
                try:
                    result = await (self._send(effect) if isinstance(effect, Send) else self._execute(effect))
                except BaseException as interruption:
                    effect = op.throw(interruption)
                else:
                    effect = op.send(result)
        except StopIteration as end:
            value: T = end.value
            return value

    async def iterate(self, source: Source[T]) -> AsyncGenerator[T]:
        result = None
        try:
            while True:
                effect = source.send(result)
                if isinstance(effect, Emit):
                    result = None
                    for element in effect.elements:
                        yield element
                else:
                    result = await self._execute(effect)
        except StopIteration:
            return
        finally:
            source.close()

    def spawn(self, op: Op[None]) -> None:
        task = asyncio.create_task(self.run(op), name="gramme-background")
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    detach = spawn

    def event(self) -> asyncio.Event:
        return asyncio.Event()

    def scope(self) -> asyncio.AbstractEventLoop:
        return asyncio.get_running_loop()

    def forget(self, endpoint: str) -> None:
        """aiohttp closes its own idle connections."""
        self._blocking.forget(endpoint)

    async def close(self, last: Op[None]) -> None:
        """Runs the last operation and disconnects. A cancellation takes effect afterwards."""
        closing = asyncio.create_task(self._close(last), name="gramme-close")
        cancellation = None
        while not closing.done():
            try:
                await asyncio.wait([closing])
            except asyncio.CancelledError as error:
                cancellation = error
        if cancellation:
            raise cancellation
        closing.result()

    async def _close(self, last: Op[None]) -> None:
        try:
            await self.run(last)
        finally:
            await self._disconnect()

    async def _disconnect(self) -> None:
        """Closes the current loop's connections. Those of another loop close when it shuts down."""
        loop = asyncio.get_running_loop()
        # Closing the session would leave their readers waiting.
        for stream in list(self._streams):
            if stream.loop is loop:
                stream.close()
        if tasks := [task for task in list(self._tasks) if task.get_loop() is loop]:
            for task in tasks:
                task.cancel()
            await asyncio.wait(tasks)
        self._blocking.close()
        if loop in self._sessions:
            await self._sessions[loop][1].aclose()

    async def _own_sessions(self, loop: asyncio.AbstractEventLoop) -> AsyncGenerator[_Sessions]:
        """An event loop closes its asynchronous generators when it shuts down, and with this one the sessions."""
        pid, sessions = os.getpid(), {pool: self._new_session(pool) for pool in Pool}
        try:
            yield sessions
        finally:
            self._sessions.pop(loop, None)
            if pid == os.getpid():
                for session in sessions.values():
                    await session.close()
            else:
                _INHERITED.append(sessions)

    def _new_session(self, pool: Pool) -> aiohttp.ClientSession:
        limit, tls = self._settings.connections_per_endpoint.get(pool, 0), self._settings.tls or True
        return aiohttp.ClientSession(
            # A new connection must follow a name that has just moved.
            connector=_Connector(
                limit=0, limit_per_host=limit, ssl=tls, force_close=pool is Pool.PROBES, use_dns_cache=False
            ),
            headers=self._settings.headers,
            cookie_jar=aiohttp.DummyCookieJar(),
            middlewares=(_send_once,),
            max_field_size=1 << 16,
        )

    async def _open_sessions(self, loop: asyncio.AbstractEventLoop) -> _Sessions:
        if self._pid != os.getpid():
            _INHERITED.append(self._sessions)
            self._sessions, self._pid = {}, os.getpid()
        for closed in [other for other in list(self._sessions) if other.is_closed()]:
            if abandoned := self._sessions.pop(closed, None):
                await abandoned[1].aclose()
        owner = self._own_sessions(loop)
        sessions = await anext(owner)
        self._sessions[loop] = sessions, owner
        return sessions

    async def _execute(self, effect: Effect) -> Any:
        if isinstance(effect, Send):
            return await self._send(effect)
        if isinstance(effect, Read):
            return await cast("_Stream", effect.stream).read()
        if isinstance(effect, Resolve):
            # The process may be unable to start a thread.
            with suppress(RuntimeError, TimeoutError):
                return await asyncio.wait_for(asyncio.to_thread(resolve, effect), self._settings.attempt_timeout / 2)
            return []
        if effect.until is None:
            return await asyncio.sleep(effect.seconds)
        waiter = asyncio.create_task(cast("asyncio.Event", effect.until).wait())
        try:
            return await asyncio.wait([waiter], timeout=None if effect.seconds == math.inf else effect.seconds)
        finally:
            waiter.cancel()

    async def _send(self, request: Send) -> Response | NoResponse:
        if not all(map(str.isascii, request.headers.values())):
            # aiohttp can write headers only as UTF-8, which would change the bytes of metadata.
            return await asyncio.to_thread(self._blocking.send, request)
        loop = asyncio.get_running_loop()
        owned = self._sessions.get(loop) if self._pid == os.getpid() else None
        session = (owned[0] if owned else await self._open_sessions(loop))[request.pool]
        timeout = aiohttp.ClientTimeout(
            None, connect=request.timeout, sock_read=request.silence, ceil_threshold=math.inf
        )
        limit, started = _TimeLimit(request), loop.time()
        try:
            with limit:
                response = await session.request(
                    request.method,
                    URL(request.endpoint + request.target, encoded=True),
                    data=request.body,
                    headers=request.headers | {"Host": request.host} if request.host else request.headers,
                    server_hostname=request.server_name if request.endpoint.startswith("https") else None,
                    allow_redirects=False,
                    timeout=timeout,
                )
                if request.silence is not None and response.status == 200:
                    stream = _Stream(response)
                    self._streams.add(stream)
                    return Response(200, response.headers, b"", stream)
                # A failed or cancelled read closes the connection, and a complete one releases it.
                body = await response.read()
            if limit.has_passed:
                raise TimeoutError
            return Response(response.status, _headers_of(response), body)
        except _FAILURES as error:
            if isinstance(error, aiohttp.ConnectionTimeoutError):
                return request.no_connection()
            waited = min(request.timeout, loop.time() - started)
            reason = ("" if limit.has_passed else str(error)) or f"no response within {waited:.3g} s"
            unsent = isinstance(error, _UNSENT)
            return NoResponse(
                reason + (explain_tls(error.__cause__) if unsent else ""),
                maybe_sent=not unsent,
                is_rejected=is_tls_rejection(error),
                unparsable=isinstance(error, aiohttp.ClientResponseError),
            )
