import json
import os
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace

import pytest

import gramme


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        request = SimpleNamespace(
            method=self.command, target=self.path, headers=self.headers, body=body, port=self.client_address[1]
        )
        self.server.requests.append(request)
        response = self.server.respond(request)
        if response is None:
            self.close_connection = True
            return
        status, headers, content = response
        encoded = content if isinstance(content, bytes) else json.dumps(content).encode() + b"\n"
        data = b"" if self.command == "HEAD" else encoded
        self.send_response(status)
        defaults = {"Gramme-Api": 1, "Gramme-Request-Id": "r", "Gramme-Since": 1, "Gramme-Version": 1}
        for name, value in {**defaults, **headers, "Content-Length": len(data)}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_HEAD = do_PUT = do_POST = do_PATCH = do_DELETE = do_OPTIONS = serve  # noqa: N815

    def log_message(self, *_):
        pass


class FakeNode(ThreadingHTTPServer):
    """Records requests. `respond` returns the status, headers and JSON, or `None` to close the connection."""

    request_queue_size = 256

    def __init__(self, host="127.0.0.1", port=0):
        super().__init__((host, port), Handler)
        self.address = f"{host}:{self.server_port}"
        self.requests = []
        self.respond = lambda request: (200, {}, {"token": "7"})

    def handle_error(self, *_):
        pass

    def client(self, kind=gramme.Client, **options):
        return kind(self.address, **{"timeout": 45, "attempt_timeout": 45, **options})


@pytest.fixture
def node():
    with FakeNode() as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def db():
    """A client of the real cluster in GRAMME_ENDPOINTS."""
    with gramme.Client.from_env() as client:
        yield client


@pytest.fixture
def name():
    return "python-" + os.urandom(6).hex()
