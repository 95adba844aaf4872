"""Executes effects with urllib3 and threads."""

from __future__ import annotations

import io
import os
import queue
import socket
import threading
import time
from collections.abc import Callable, Generator
from contextlib import suppress
from contextvars import ContextVar
from http.client import HTTPException, HTTPResponse
from typing import Any, cast

import urllib3
from urllib3.connection import HTTPConnection, HTTPSConnection
from urllib3.exceptions import ConnectTimeoutError, HTTPError, NewConnectionError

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

_MAX_IDLE_CONNECTIONS = 256
_NO_RETRIES = urllib3.Retry(False)
_FAILURES = (HTTPError, HTTPException, OSError)
_SHOULD_ABANDON: ContextVar[Callable[[], bool] | None] = ContextVar("gramme-should-abandon", default=None)
"""Passes a member of the current request through urllib3."""
_PROBES: set[threading.Thread] = set()


def _await_probes() -> None:
    """A child would inherit the locks that a probe holds within OpenSSL or the resolver, and hang."""
    for thread in list(_PROBES):
        if thread is not threading.current_thread():
            thread.join()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_await_probes)


class _IdleConnections(queue.LifoQueue[Any]):
    """A stack without a lock, so that a forked child can close its copies of the sockets in any state."""

    def put(self, item: Any, block: bool = True, timeout: float | None = None) -> None:
        if len(self.queue) >= self.maxsize:
            raise queue.Full
        self.queue.append(item)

    def get(self, block: bool = True, timeout: float | None = None) -> Any:
        try:
            return self.queue.pop()
        except IndexError:
            raise queue.Empty from None


class _TimedReader(io.RawIOBase):
    """Applies a socket's timeout to a whole response instead of each read, so that a slow one cannot extend a call."""

    def __init__(self, raw: Any, sock: socket.socket) -> None:
        self._raw, self._socket = raw, sock
        self._timeout = sock.gettimeout() or 0
        self._deadline: float | None = time.monotonic() + self._timeout
        self._is_overdue = False

    def follow(self) -> None:
        """Applies the timeout to each read again, for an endless response."""
        self._deadline, self._is_overdue = None, False
        self._socket.settimeout(self._timeout)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> Any:
        if self._is_overdue:
            raise TimeoutError("timed out")
        if self._deadline is not None:
            should_abandon = _SHOULD_ABANDON.get()
            while should_abandon and self._deadline - time.monotonic() > ABANDON_CHECK_SECONDS:
                self._socket.settimeout(ABANDON_CHECK_SECONDS)
                # Unlike its file, the socket can be read again after a timeout.
                with suppress(TimeoutError):
                    return self._socket.recv_into(buffer)
                if should_abandon():
                    raise TimeoutError("the endpoint has stalled")
            # One late read is allowed, because the response may have arrived while this process was paused.
            remaining = self._deadline - time.monotonic()
            self._is_overdue = remaining <= 0
            self._socket.settimeout(max(0.001, remaining))
        return self._raw.readinto(buffer)

    def close(self) -> None:
        self._raw.close()
        super().close()


class _HttpConnection(HTTPConnection):
    reader: _TimedReader

    def response_class(self, sock: socket.socket, *args: Any, **kwargs: Any) -> HTTPResponse:  # type: ignore[override]
        response = HTTPResponse(sock, *args, **kwargs)
        self.reader = _TimedReader(response.fp.detach(), sock)
        response.fp = io.BufferedReader(self.reader)
        return response


class _HttpPool(urllib3.HTTPConnectionPool):
    ConnectionCls = _HttpConnection
    QueueCls = _IdleConnections


class _HttpsConnection(_HttpConnection, HTTPSConnection):
    def connect(self) -> None:
        """Reports a failed handshake as a failure to connect, because no request was sent."""
        try:
            super().connect()
        except OSError as error:
            raise NewConnectionError(self, "the TLS handshake failed") from error


class _HttpsPool(urllib3.HTTPSConnectionPool):
    ConnectionCls = _HttpsConnection
    QueueCls = _IdleConnections


class _Stream:
    def __init__(self, response: urllib3.BaseHTTPResponse) -> None:
        self._response, self._pid = response, os.getpid()

    def read(self) -> bytes:
        try:
            return self._response.read1(1 << 16) if self._pid == os.getpid() else b""
        except _FAILURES:
            return b""

    def close(self) -> None:
        self._response.close()


class _Peer:
    """The connections to one endpoint."""

    pool: urllib3.HTTPConnectionPool

    def __init__(self, request: Send, settings: Settings) -> None:
        url = urllib3.util.parse_url(request.endpoint)
        host, size = url.host or "", _MAX_IDLE_CONNECTIONS
        if url.scheme == "https":
            name = request.server_name
            self.pool = _HttpsPool(host, url.port, maxsize=size, ssl_context=settings.tls, server_hostname=name)
        else:
            self.pool = _HttpPool(host, url.port, maxsize=size)
        self.base_path = url.path or ""
        self.headers = settings.headers | ({"Host": request.host} if request.host else {})
        self.permits = {kind: threading.Semaphore(limit) for kind, limit in settings.connections_per_endpoint.items()}


def resolve(lookup: Resolve) -> list[str]:
    try:
        return [str(each[4][0]) for each in socket.getaddrinfo(lookup.name, lookup.port, type=socket.SOCK_STREAM)]
    except OSError, UnicodeError:
        return []


class BlockingRuntime:
    def __init__(self, settings: Settings) -> None:
        self._settings, self._is_closed = settings, False
        self._open()

    def run(self, op: Op[T]) -> T:
        try:
            effect = next(op)
            while True:
                try:
                    result = self._execute(effect)
                except BaseException as interruption:
                    effect = op.throw(interruption)
                else:
                    effect = op.send(result)
        except StopIteration as end:
            value: T = end.value
            return value

    def iterate(self, source: Source[T]) -> Generator[T]:
        result = None
        try:
            while True:
                effect = source.send(result)
                if isinstance(effect, Emit):
                    result = None
                    yield from effect.elements
                else:
                    result = self._execute(effect)
        except StopIteration:
            return
        finally:
            source.close()

    def spawn(self, op: Op[None]) -> None:
        threading.Thread(target=self.run, args=(op,), name="gramme-background", daemon=True).start()

    def detach(self, op: Op[None]) -> None:
        thread = threading.Thread(target=self.run, args=(op,), name="gramme-probe", daemon=True)
        thread.start()
        _PROBES.difference_update([each for each in list(_PROBES) if not each.is_alive()])
        _PROBES.add(thread)

    def event(self) -> threading.Event:
        return threading.Event()

    def scope(self) -> None:
        return None

    def close(self) -> None:
        self._is_closed = True
        for endpoint in list(self._peers):
            self.forget(endpoint)

    def forget(self, endpoint: str) -> None:
        if peer := self._peers.pop(endpoint, None):
            peer.pool.close()

    def _open(self) -> None:
        self._peers: dict[str, _Peer] = {}
        self._pid = os.getpid()

    def _execute(self, effect: Effect) -> Any:
        if isinstance(effect, Send):
            return self.send(effect)
        if isinstance(effect, Read):
            return cast("_Stream", effect.stream).read()
        if isinstance(effect, Resolve):
            return resolve(effect)
        seconds = min(max(0, effect.seconds), threading.TIMEOUT_MAX)
        return cast("threading.Event", effect.until).wait(seconds) if effect.until else time.sleep(seconds)

    def send(self, request: Send) -> Response | NoResponse:
        if self._pid != os.getpid():
            self._open()
        if request.pool is Pool.PROBES:
            single = _Peer(request, self._settings)
            with single.pool:
                return self._exchange(single, request)
        peer = self._peers.get(request.endpoint)
        peer = peer or self._peers.setdefault(request.endpoint, _Peer(request, self._settings))
        if self._is_closed:
            peer.pool.close()
        permits = peer.permits.get(request.pool)
        if permits and not permits.acquire(timeout=request.timeout):
            return request.no_connection()
        outer = _SHOULD_ABANDON.set(request.should_abandon)
        try:
            return self._exchange(peer, request)
        finally:
            _SHOULD_ABANDON.reset(outer)
            if permits:
                permits.release()

    def _exchange(self, peer: _Peer, request: Send) -> Response | NoResponse:
        streams = request.silence is not None
        if streams:
            timeout = urllib3.Timeout(connect=request.timeout, read=request.silence)
        else:
            timeout = urllib3.Timeout(total=request.remaining())
        try:
            response = peer.pool.urlopen(
                request.method,
                peer.base_path + request.target,
                request.body,
                peer.headers | request.headers,
                retries=_NO_RETRIES,
                redirect=False,
                assert_same_host=False,
                timeout=timeout,
                preload_content=not streams,
            )
            if streams and response.status == 200:
                if isinstance(response.connection, _HttpConnection):
                    response.connection.reader.follow()
                return Response(200, response.headers, b"", _Stream(response))
            return Response(response.status, response.headers, response.data or b"")
        except _FAILURES as error:
            unsent = isinstance(error, ConnectTimeoutError)
            return NoResponse(
                str(error.__cause__ or error) + (explain_tls(error.__cause__) if unsent else ""),
                maybe_sent=not unsent,
                is_rejected=is_tls_rejection(error),
                # http.client raises its base class only for too many headers.
                unparsable=any(type(cause) is HTTPException for cause in error.args),
            )
