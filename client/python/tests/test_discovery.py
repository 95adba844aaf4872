"""Members and addresses that the client discovers, on stand-ins for nodes."""

import asyncio
import socket
import threading
import time

import pytest
from conftest import FakeNode

import gramme
from gramme import _endpoints

both_modes = pytest.mark.parametrize("kind", [gramme.Client, gramme.AsyncClient])


class Member(FakeNode):
    """Responds to a get with its own address."""

    def __init__(self, ring, cluster, zone, host, port):
        super().__init__(host, port)
        self.ring, self.cluster, self.zone, self.is_down = ring, cluster, zone, False
        self.respond = self._respond

    def _respond(self, request):
        epoch = str(hash(tuple(self.ring)))
        headers, expected = {"Gramme-Ring-Epoch": epoch}, request.headers["Gramme-Cluster"]
        if self.is_down:
            return None
        if expected not in (None, self.cluster):
            return 421, headers, {"type": "wrong-cluster", "outcome": "none", "retryable": True}
        if request.target != "/v1/ring":
            return 200, headers, self.address
        if request.method == "GET" or expected:
            headers["Gramme-Cluster"] = self.cluster
        return 200, headers, {"epoch": epoch, "members": [{"data": m.address, "zone": m.zone} for m in self.ring]}


@pytest.fixture
def start(monkeypatch):
    """Starts a member of one ring."""
    monkeypatch.setattr(_endpoints, "_MIN_INTERVAL_SECONDS", 0)
    ring, started = [], []

    def start(cluster="ours", zone="a", host="127.0.0.1", port=0):
        member = Member(ring, cluster, zone, host, port)
        threading.Thread(target=member.serve_forever, args=(0.01,), daemon=True).start()
        ring.append(member)
        started.append(member)
        return member

    yield start
    for member in started:
        member.shutdown()
        member.server_close()


def run(kind, endpoints, scenario, **options):
    """Runs a blocking scenario, which receives the client and a function that gets a key with it."""

    def get(db, loop):
        entry = db.bucket("b").get("k")
        return (asyncio.run_coroutine_threadsafe(entry, loop).result() if kind is gramme.AsyncClient else entry).value

    async def main():
        db = kind(endpoints, **{"timeout": 45, "attempt_timeout": 45, "hedging": False, "token": "t", **options})
        loop = asyncio.get_running_loop()
        try:
            await asyncio.to_thread(scenario, db, lambda: get(db, loop))
        finally:
            if closing := db.close():
                await closing

    asyncio.run(main())


def until(condition):
    deadline = time.monotonic() + 45
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.005)


def knows(db, member):
    return any(each.url.endswith(member.address) for each in db._core.endpoints)


@both_modes
def test_client_outlasts_the_replacement_of_every_node(start, kind, caplog):
    first = start()

    def scenario(db, get):
        old = first
        for _ in range(3):
            new = start()
            until(lambda new=new: get() and knows(db, new))
            old.ring.remove(old)
            old.is_down = True
            assert get() == new.address
            until(lambda old=old: get() and not knows(db, old))
            old = new

    run(kind, first.address, scenario)
    assert f"{first.address} has left the ring" in caplog.text
    assert caplog.text.count(f"failing over from http://{first.address}") == 1


def test_calls_stay_with_a_load_balancer_while_it_works(start):
    balancer, member = start(), start()
    balancer.ring.remove(balancer)

    def scenario(db, get):
        until(lambda: get() and knows(db, member))
        assert {get() for _ in range(6)} == {balancer.address}

    run(gramme.Client, balancer.address, scenario)


@both_modes
def test_address_of_another_cluster_gets_no_token(start, kind):
    seed, stranger, member = start(), start("theirs"), start()

    def scenario(db, get):
        until(lambda: get() and knows(db, member) and stranger.requests)
        seed.is_down = True
        assert {get() for _ in range(6)} == {member.address}

    run(kind, seed.address, scenario)
    assert {(each.method, each.headers["Authorization"]) for each in stranger.requests} == {("OPTIONS", None)}


@pytest.mark.parametrize("options", [{"discovery": False}, {"behind_proxy": True}])
def test_discovery_can_be_turned_off(start, options):
    seed, _ = start(), start()

    def scenario(db, get):
        until(lambda: get() and db._core.directory._epoch)
        assert not db._core.directory._reserves

    run(gramme.Client, seed.address, scenario, **options)


@both_modes
def test_each_address_of_a_name_is_an_endpoint(start, kind, monkeypatch):
    healthy = start(host="127.0.0.2")
    port, lookup = healthy.server_port, socket.getaddrinfo

    def two_addresses(host, *arguments, **options):
        hosts = ["127.0.0.1", "127.0.0.2"] if host == "nodes.test" else [host]
        return [found for each in hosts for found in lookup(each, *arguments, **options)]

    monkeypatch.setattr(socket, "getaddrinfo", two_addresses)
    # This socket accepts connections, and never responds.
    with socket.create_server(("127.0.0.1", port)):
        run(
            kind, f"nodes.test:{port}", lambda db, get: until(lambda: get() and knows(db, healthy)), attempt_timeout=0.3
        )
    assert {each.headers["Host"] for each in healthy.requests} == {f"nodes.test:{port}"}


def test_members_of_the_clients_zone_get_all_calls_while_they_work(start):
    seed, near, far = start(), start(zone="b"), start(zone="c")

    def scenario(db, get):
        until(lambda: get() and knows(db, near))
        assert {get() for _ in range(6)} == {near.address}
        near.is_down = True
        assert {get() for _ in range(6)} <= {seed.address, far.address}
        near.is_down = False
        until(lambda: get() == near.address)

    run(gramme.Client, seed.address, scenario, zone="b")


def test_configured_id_keeps_the_first_call_from_another_cluster(start):
    stranger, member = start(cluster="theirs"), start()
    with gramme.Client([stranger.address, member.address], cluster_id="ours", timeout=45, attempt_timeout=45) as db:
        assert {db.bucket("b").get("k").value for _ in range(4)} == {member.address}


def test_discovery_outlives_the_event_loop_of_a_call(start, caplog):
    seed, member = start(), start()
    db = gramme.AsyncClient(seed.address, zone="A", timeout=45, attempt_timeout=45)

    async def get():
        await db.bucket("b").get("k")

    asyncio.run(get())
    until(lambda: knows(db, member))
    asyncio.run(db.close())
    assert "no member is in the zone A" in caplog.text
