"""Executes effects with aiohttp and asyncio."""

from __future__ import annotations

import asyncio
import math
import os
import weakref
from collections.abc import AsyncGenerator
from typing import Any, cast

import aiohttp
from yarl import URL

from ._effects import Effect, Emit, NoResponse, Op, Read, Response, Send, Source, T, explain_tls
from ._settings import Settings

_FAILURES = (aiohttp.ClientError, asyncio.TimeoutError, OSError)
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
    """Its pools have no limit, so feeds and long polls cannot delay other calls or renewals."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._pid = os.getpid()
        self._sessions: dict[asyncio.AbstractEventLoop, tuple[aiohttp.ClientSession, AsyncGenerator[Any, None]]] = {}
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

    async def iterate(self, source: Source[T]) -> AsyncGenerator[T, None]:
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
        task = asyncio.create_task(self.run(op), name="gramme-lease")
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    def event(self) -> asyncio.Event:
        return asyncio.Event()

    async def close(self) -> None:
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
        if loop in self._sessions:
            await self._sessions[loop][1].aclose()

    async def _own_session(self, loop: asyncio.AbstractEventLoop) -> AsyncGenerator[aiohttp.ClientSession, None]:
        """An event loop closes its asynchronous generators when it shuts down, and with this one the session."""
        pid = os.getpid()
        session = aiohttp.ClientSession(
            connector=aiohttp.TCPConnector(limit=0, ssl=self._settings.tls or True),
            headers=self._settings.headers,
            cookie_jar=aiohttp.DummyCookieJar(),
            middlewares=(_send_once,),
            max_field_size=1 << 16,
        )
        try:
            yield session
        finally:
            self._sessions.pop(loop, None)
            if pid == os.getpid():
                await session.close()
            else:
                _INHERITED.append(session)

    async def _open_session(self, loop: asyncio.AbstractEventLoop) -> aiohttp.ClientSession:
        if self._pid != os.getpid():
            _INHERITED.append(self._sessions)
            self._sessions, self._pid = {}, os.getpid()
        for closed in [other for other in list(self._sessions) if other.is_closed()]:
            if abandoned := self._sessions.pop(closed, None):
                await abandoned[1].aclose()
        owner = self._own_session(loop)
        session = await anext(owner)
        self._sessions[loop] = session, owner
        return session

    async def _execute(self, effect: Effect) -> Any:
        if isinstance(effect, Send):
            return await self._send(effect)
        if isinstance(effect, Read):
            return await cast("_Stream", effect.stream).read()
        if effect.until is None:
            return await asyncio.sleep(effect.seconds)
        waiter = asyncio.create_task(cast("asyncio.Event", effect.until).wait())
        try:
            return await asyncio.wait([waiter], timeout=None if effect.seconds == math.inf else effect.seconds)
        finally:
            waiter.cancel()

    async def _send(self, request: Send) -> Response | NoResponse:
        loop = asyncio.get_running_loop()
        owned = self._sessions.get(loop) if self._pid == os.getpid() else None
        session = owned[0] if owned else await self._open_session(loop)
        if request.silence is None:
            timeout = aiohttp.ClientTimeout(total=request.timeout, ceil_threshold=math.inf)
        else:
            timeout = aiohttp.ClientTimeout(total=None, connect=request.timeout, sock_read=request.silence)
        try:
            response = await session.request(
                request.method,
                URL(request.endpoint + request.target, encoded=True),
                data=request.body,
                headers=request.headers,
                allow_redirects=False,
                timeout=timeout,
            )
            if request.silence is not None and response.status == 200:
                stream = _Stream(response)
                self._streams.add(stream)
                return Response(200, response.headers, b"", stream)
            # A failed or cancelled read closes the connection, and a complete one releases it.
            return Response(response.status, response.headers, await response.read())
        except _FAILURES as error:
            reason = str(error) or f"no response within {request.timeout:.3g} s"
            unsent = isinstance(error, _UNSENT)
            return NoResponse(
                reason + (explain_tls(error.__cause__) if unsent else ""),
                maybe_sent=not unsent,
                unparsable=isinstance(error, aiohttp.ClientResponseError),
            )
