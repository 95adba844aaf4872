"""The table of deployments that build/try-deployments runs: `deployments.py WORK PORT CLASSPATH PACKAGE [CLIENT...]`.

The cluster has three nodes, and the other cluster has one that accepts the same token. Each node listens for clients on
a private address, and advertises one that belongs to a relay, so that a deployment decides where that address leads.
"""

from __future__ import annotations

import hashlib
import itertools
import json
import os
import re
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[1]
TLS = ROOT / "client/conformance/tls"
GRAMME = os.environ.get("GRAMME_COMMAND", str(ROOT / "gramme"))
WORK, PORT, CLASSPATH, PACKAGE = Path(sys.argv[1]), int(sys.argv[2]), sys.argv[3], sys.argv[4]
TOKEN = "the-token-of-the-table-of-deployments"
NODES, OTHER = ["127.0.0.11", "127.0.0.12", "127.0.0.13"], "127.0.0.14"
WRITES = 5
PATIENCE_SECONDS = 300


@dataclass(frozen=True)
class Deployment:
    name: str
    proxy: list[str]
    """The nodes behind the only endpoint. If there are none, the endpoints are the advertised addresses."""
    advertised: list[str] | None = None
    """The nodes at every advertised address, if that is not each address's own."""
    speaks_http: bool = False
    adds_token: bool = False
    has_tls: bool = False


# The check kills the first node.
TABLE = [
    Deployment("direct", []),
    Deployment("load-balancer", NODES, speaks_http=True),
    Deployment("gateway-adds-token", NODES, speaks_http=True, adds_token=True),
    Deployment("tls-tunnel", NODES, has_tls=True),
    Deployment("forwarded-port", NODES[:1]),
    Deployment("unreachable-members", NODES[1:2], advertised=[]),
    Deployment("members-of-another-cluster", NODES[1:2], advertised=[OTHER]),
]


class Relay:
    """Passes each connection to the next target that accepts it. Without targets, it never responds."""

    fails_next_write = threading.Event()

    def __init__(self, host: str, port: int, deployment: Deployment) -> None:
        self._listener, self._deployment = socket.create_server((host, port), backlog=256), deployment
        self.url = f"{'https' if deployment.has_tls else 'http'}://{host}:{self._listener.getsockname()[1]}"
        self.has_seen_token = False
        self._targets: list[str] = []
        self._sockets: list[socket.socket] = []
        background(self._accept)

    def lead_to(self, targets: list[str]) -> None:
        """Also closes the open connections."""
        self._targets, sockets, self._sockets = list(targets), self._sockets, []
        for each in sockets:
            with suppress(OSError):
                socket.socket.shutdown(each, socket.SHUT_RDWR)

    def _accept(self) -> None:
        while True:
            background(self._serve, self._listener.accept()[0])

    def _serve(self, client: socket.socket) -> None:
        with suppress(OSError):
            if self._deployment.has_tls:
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
                context.load_cert_chain(TLS / "trusted.crt", TLS / "proxy.key")
                client = context.wrap_socket(client, server_side=True)
            self._sockets.append(client)
            if not (targets := self._targets):
                return
            targets.append(targets.pop(0))
            with client, self._connect(list(targets)) as node:
                background(self._return_responses, node, client)
                self._pass_requests(client, node)

    @staticmethod
    def _connect(targets: list[str]) -> socket.socket:
        for target in targets:
            with suppress(ConnectionRefusedError):
                return socket.create_connection((target, PORT))
        raise ConnectionRefusedError

    def _pass_requests(self, client: socket.socket, node: socket.socket) -> None:
        while data := client.recv(1 << 16):
            self.has_seen_token |= TOKEN.encode() in data
            if data.startswith((b"PUT ", b"POST ")) and self.fails_next_write.is_set():
                self.fails_next_write.clear()
                client.sendall(b"HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                while client.recv(1 << 16):
                    pass
                break
            # A request on a client stream cannot get a 502.
            if self._deployment.speaks_http or self.fails_next_write.is_set():
                data = re.sub(rb"(?i)\r\nupgrade: [^\r]*", b"", data)
            if self._deployment.adds_token:
                data = data.replace(b" HTTP/1.1\r\n", f" HTTP/1.1\r\nAuthorization: Bearer {TOKEN}\r\n".encode())
            node.sendall(data)
        node.shutdown(socket.SHUT_RDWR)

    @staticmethod
    def _return_responses(node: socket.socket, client: socket.socket) -> None:
        with suppress(OSError):
            while data := node.recv(1 << 16):
                client.sendall(data)
        with suppress(OSError):
            socket.socket.shutdown(client, socket.SHUT_RDWR)


class Driver:
    """The clients of a driver of the conformance suite."""

    def __init__(self, processes: ExitStack, command: list[str]) -> None:
        self._process = start(processes, command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self._read()

    def open(self, name: str, endpoints: list[str], deployment: Deployment) -> None:
        options = {"token": None if deployment.adds_token else TOKEN, "ca": deployment.has_tls and str(TLS / "ca.crt")}
        given = {option: value for option, value in options.items() if value}
        self._call("open", name, endpoints=endpoints, timeoutMillis=60_000, attemptTimeoutMillis=20_000, **given)

    def write(self, name: str, keys: list[str]) -> set[str]:
        """Returns `ok` or the error's type, for each write."""
        return {self._call("put", name, bucket="b", key=key, value="v") for key in keys}

    def _call(self, op: str, client: str, **arguments: object) -> str:
        assert self._process.stdin
        print(json.dumps({"id": 1, "op": op, "client": client, **arguments}), file=self._process.stdin, flush=True)
        return str(self._read().get("error", {}).get("type", "ok"))

    def _read(self) -> Any:
        assert self._process.stdout
        return json.loads(self._process.stdout.readline())


class Table:
    def __init__(self, clients: dict[str, Driver]) -> None:
        self._clients, self._numbers = clients, itertools.count()
        self._advertised = [Relay(advertised(node), PORT, TABLE[0]) for node in NODES]
        self._proxies = {each.name: Relay("127.0.0.1", 0, each) for each in TABLE if each.proxy}
        self.has_failed = False

    def run(self, first_node: subprocess.Popen[str]) -> None:
        for deployment in TABLE if "cli" in self._clients else []:
            self._run_commands(deployment)
        for deployment, client in itertools.product(TABLE, self._clients):
            self._open(deployment, client, "502")
            self._lay_out(deployment)
            Relay.fails_next_write.set()
            self._check(deployment, client, "502", "ok")
            self._open(deployment, client, "switch")
            for relay in self._endpoints(deployment):
                relay.lead_to([OTHER])
            self._check(deployment, client, "switch", "wrong-cluster")
        for deployment, client in itertools.product(TABLE, self._clients):
            self._open(deployment, client, "kill")
        first_node.kill()
        first_node.wait()
        for deployment, client in itertools.product(TABLE, self._clients):
            self._lay_out(deployment)
            self._check(deployment, client, "kill", "ok")

    def _run_commands(self, deployment: Deployment) -> None:
        """Imports in batches and in single requests, and clears. The first write of each command gets a 502."""
        options = [f"--endpoints={relay.url}" for relay in self._endpoints(deployment)]
        options += [] if deployment.adds_token else [f"--token={TOKEN}"]
        options += [f"--ca={TLS / 'ca.crt'}"] if deployment.has_tls else []
        keys = [f"k{next(self._numbers)}" for _ in range(WRITES)]
        (WORK / "records").write_text("".join(json.dumps({"id": key}) + "\n" for key in keys))
        load = ["import", str(WORK / "records"), "--bucket=b", "--key-field=id", "--replace", "-y"]
        for command in load, ["clear", "b", "-y"], [*load, "--outstanding=1"]:
            self._lay_out(deployment)
            Relay.fails_next_write.set()
            run = subprocess.run([GRAMME, *command, *options], capture_output=True, text=True, check=False)
            results = {run.stderr if run.returncode else "ok"}
            verdict = self._judge(deployment, keys, results, "ok", 0 if command[0] == "clear" else WRITES)
            print(f"{deployment.name:27} {'gramme ' + command[0]:15} {'502':13} {verdict or 'ok'}")

    def _endpoints(self, deployment: Deployment) -> list[Relay]:
        return [self._proxies[deployment.name]] if deployment.proxy else self._advertised

    def _lay_out(self, deployment: Deployment) -> None:
        for node, relay in zip(NODES, self._advertised, strict=True):
            relay.lead_to([node] if deployment.advertised is None else deployment.advertised)
            relay.has_seen_token = False
        if deployment.proxy:
            self._proxies[deployment.name].lead_to(deployment.proxy)

    def _open(self, deployment: Deployment, client: str, event: str) -> None:
        """Opens a client for one event. Its first writes give it the time to fetch the ring."""
        self._lay_out(deployment)
        urls = [relay.url for relay in self._endpoints(deployment)]
        self._clients[client].open(f"{deployment.name} {event}", urls, deployment)
        self._check(deployment, client, event, "ok", is_preparation=True)

    def _check(
        self, deployment: Deployment, client: str, event: str, expected: str, is_preparation: bool = False
    ) -> None:
        # A command ends with its first failed write.
        count = 1 if client == "cli" and expected != "ok" else WRITES
        keys = [f"k{next(self._numbers)}" for _ in range(count)]
        results = self._clients[client].write(f"{deployment.name} {event}", keys)
        verdict = self._judge(deployment, keys, results, expected, WRITES if expected == "ok" else 0)
        if verdict or not is_preparation:
            moment = f"before {event}" if is_preparation else event
            print(f"{deployment.name:27} {client:15} {moment:13} {verdict or expected}")

    def _judge(self, deployment: Deployment, keys: list[str], results: set[str], expected: str, stored: int) -> str:
        """Returns the faults, or an empty string."""
        here, there = (
            sum(status(node, PORT, f"/v1/kv/b/{key}") in (200, 300) for key in keys) for node in (NODES[2], OTHER)
        )
        is_exposed = deployment.has_tls or deployment.advertised == [OTHER]
        problems = {
            f"the results are {sorted(results)}": results != {expected},
            f"the cluster has {here} of {WRITES} writes": here != stored,
            f"the other cluster has {there} writes": there > 0,
            "the token went to an advertised address": is_exposed and any(r.has_seen_token for r in self._advertised),
            "no request got the 502": Relay.fails_next_write.is_set(),
        }
        Relay.fails_next_write.clear()
        verdict = "; ".join(text for text, has_occurred in problems.items() if has_occurred)
        self.has_failed |= bool(verdict)
        return verdict and f"FAILED: {verdict}"


def background(function: Callable[..., object], *arguments: object) -> None:
    threading.Thread(target=function, args=arguments, daemon=True).start()


def start(processes: ExitStack, command: list[str], **streams: Any) -> subprocess.Popen[str]:
    with (WORK / "log").open("a") as log:
        process = subprocess.Popen(command, text=True, **{"stdout": log, "stderr": log, **streams})
    processes.callback(process.wait)
    processes.callback(process.kill)
    return process


def advertised(node: str) -> str:
    return node.replace("127.0.0.1", "127.0.0.2")


def start_node(processes: ExitStack, node: str, members: list[str]) -> subprocess.Popen[str]:
    name, digest = f"n{node[-1]}", hashlib.sha256(TOKEN.encode()).hexdigest()
    listen = {"data": f"{node}:{PORT}", "admin": f"{node}:{PORT + 1}", "peer": f"{advertised(node)}:{PORT + 2}"}
    settings = {
        "node": {"name": name, "dataDir": str(WORK / name), "shards": 1},
        "cluster": {"seeds": [f"{advertised(member)}:{PORT + 2}" for member in members]},
        "listen": {**listen, "advertise": advertised(node)},
        "replication": {"n": len(members), "partitions": 16},
        "timeouts": {"request": "40s", "replica": "30s"},
        "auth": {"tokens": [{"name": "clients", "hash": f"sha256:{digest}", "allow": ["read", "write"]}]},
    }
    file = WORK / f"{name}.yaml"
    file.write_text(json.dumps(settings))
    return start(processes, [GRAMME, "server", "-c", str(file)])


def status(node: str, port: int, path: str) -> int:
    connection = HTTPConnection(node, port, timeout=PATIENCE_SECONDS)
    try:
        connection.request("GET", path, headers={"Authorization": f"Bearer {TOKEN}"})
        return connection.getresponse().status
    except ConnectionError:
        return 0
    finally:
        connection.close()


def main() -> bool:
    python = [sys.executable, str(ROOT / "client/python/tests/driver.py")]
    commands = {
        "java": ["java", "-XX:TieredStopAtLevel=1", "-cp", CLASSPATH, "io.gramme.conformance.JavaDriver"],
        "python": python,
        "python-asyncio": [*python, "--asyncio"],
        "typescript": ["node", f"{PACKAGE}/test/driver.js"],
        "cli": ["java", "-XX:TieredStopAtLevel=1", "-cp", os.environ["CLI_CLASSPATH"], "io.gramme.cli.api.CliDriver"],
    }
    with ExitStack() as processes:
        first, *_ = [start_node(processes, node, NODES) for node in NODES]
        start_node(processes, OTHER, [OTHER])
        deadline = time.monotonic() + PATIENCE_SECONDS
        while any(status(node, PORT + 1, "/health/ready") != 200 for node in (*NODES, OTHER)):
            if time.monotonic() > deadline:
                sys.exit(f"the nodes are not ready:\n{(WORK / 'log').read_text()}")
            time.sleep(0.5)
        table = Table({name: Driver(processes, commands[name]) for name in sys.argv[5:] or commands})
        table.run(first)
        return table.has_failed


if __name__ == "__main__":
    sys.exit(main())
