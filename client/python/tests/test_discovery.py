"""Members and addresses that the client discovers, on stand-ins for nodes."""

import asyncio
import json
import os
import socket
import threading
import time
import warnings

import pytest
from conftest import FakeNode

import gramme
from gramme import _discovery, _feed
from gramme._effects import Pool
from gramme._endpoints import State

both_modes = pytest.mark.parametrize("kind", [gramme.Client, gramme.AsyncClient])


class Member(FakeNode):
    """Responds to a get with its own address."""

    def __init__(self, ring, cluster, zone, host, port):
        super().__init__(host, port)
        self.ring, self.cluster, self.zone, self.is_down = ring, cluster, zone, False
        self.respond, self.listed, self.state = self._respond, self.address, "alive"

    def _respond(self, request):
        epoch = str(hash(tuple(self.ring)))
        headers, expected = {"Gramme-Ring-Epoch": epoch}, request.headers["Gramme-Cluster"]
        if self.is_down:
            return None
        if expected not in (None, self.cluster):
            return 421, headers, {"type": "wrong-cluster", "outcome": "none", "retryable": True}
        if request.target.startswith("/v1/changes"):
            return 200, headers, {"type": "cursor", "cursor": self.address, "caughtUp": True, "behindMillis": 0}
        if request.target != "/v1/ring":
            return 200, headers, self.address
        if request.method == "GET" or expected:
            headers["Gramme-Cluster"] = self.cluster
        members = [{"data": m.listed, "zone": m.zone, "state": m.state} for m in self.ring]
        return 200, headers, {"epoch": epoch, "members": members}


@pytest.fixture
def start(monkeypatch):
    """Starts a member of one ring."""
    monkeypatch.setattr(_discovery, "_MIN_INTERVAL_SECONDS", 0)
    monkeypatch.setattr(_discovery, "_MAX_INTERVAL_SECONDS", 0.05)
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
    return f"http://{member.listed}" in db._core.directory.reserves


def succeeds(call):
    try:
        return call()
    except gramme.TransportError:
        return False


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
        until(lambda: get() and knows(db, member))
        seed.is_down = member.is_down = True
        with pytest.raises(gramme.TransportError):
            get()
        member.is_down = False
        until(lambda: succeeds(get))
        assert {get() for _ in range(6)} == {member.address}

    run(kind, seed.address, scenario)
    assert {(each.method, each.headers["Authorization"]) for each in stranger.requests} == {("OPTIONS", None)}


@pytest.mark.parametrize("options", [{"discovery": False}, {"behind_proxy": True}])
def test_discovery_can_be_turned_off(start, options):
    seed, _ = start(), start()

    def scenario(db, get):
        until(lambda: get() and db._core.directory.identity)
        assert not db._core.directory.reserves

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
        run(kind, f"nodes.test:{port}", lambda db, get: get(), attempt_timeout=0.3)
    assert {each.headers["Host"] for each in healthy.requests} == {f"nodes.test:{port}"}


def test_members_of_the_clients_zone_get_all_calls_while_they_work(start):
    seed, near, far = start(), start(zone="b"), start(zone="c")

    def scenario(db, get):
        until(lambda: get() == near.address)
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


def test_endpoint_under_another_name_is_a_member(start):
    seed, near = start(), start(zone="b")
    run(gramme.Client, f"localhost:{seed.server_port}", lambda _, get: until(lambda: get() == near.address), zone="b")


@pytest.mark.parametrize(("is_own_node", "knows_others"), [(False, False), (True, True)])
def test_nothing_leaves_the_machine_in_plain_text_around_a_tunnel(start, monkeypatch, is_own_node, knows_others):
    """The client probes neither of these addresses, because its endpoint works."""
    endpoint, other = start(), start()
    endpoint.listed, other.listed = f"192.0.2.1:{endpoint.server_port}", "192.0.2.2:7070"
    monkeypatch.setattr(_discovery, "_is_own", lambda address: is_own_node and address == "192.0.2.1")
    with endpoint.client() as db:
        db.bucket("b").get("k")
        assert knows(db, other) == knows_others
        assert not db._core.directory.permitted


@both_modes
@pytest.mark.parametrize("is_proxy", [False, True])
def test_calls_with_one_attempt_leave_a_failed_endpoint(start, kind, is_proxy):
    endpoint, member = start(), start()
    if is_proxy:
        endpoint.ring.remove(endpoint)

    def scenario(db, get):
        until(lambda: get() and knows(db, member))
        endpoint.is_down = True
        until(lambda: succeeds(get))

    run(kind, endpoint.address, scenario, max_attempts=1)


def test_member_is_forgotten_if_the_cluster_behind_a_proxy_has_never_seen_it(start):
    balancer, member = start(), start()
    balancer.ring.remove(balancer)
    start()

    def scenario(db, get):
        until(lambda: get() and knows(db, member))
        member.state = "unknown"
        until(lambda: get() and not knows(db, member))

    run(gramme.Client, balancer.address, scenario)


def test_load_balancer_is_retried_before_the_members_are_probed(start):
    balancer, member = start(), start()
    balancer.ring.remove(balancer)
    respond, refusals = balancer.respond, []

    def scenario(db, get):
        until(lambda: get() and knows(db, member))
        refusals.extend([(503, {}, {"type": "draining", "outcome": "none", "retryable": True})] * 2)
        assert get() == balancer.address
        assert not member.requests

    balancer.respond = lambda request: refusals.pop() if refusals and "/kv/" in request.target else respond(request)
    run(gramme.Client, balancer.address, scenario)


def test_call_keeps_its_last_attempt_for_the_members(start):
    port, member = start(), start()
    port.ring.remove(port)

    def scenario(db, get):
        until(lambda: get() and knows(db, member))
        port.respond = lambda _: (503, {}, {"type": "draining", "outcome": "none", "retryable": True})
        assert get() == member.address

    run(gramme.Client, port.address, scenario, max_attempts=2)


def test_calls_that_time_out_leave_a_hung_endpoint(start):
    seed, member = start(), start()
    has_ended = threading.Event()
    with seed.client() as db:
        bucket = db.bucket("b")
        until(lambda: bucket.get("k") and knows(db, member))
        seed.respond = lambda _: has_ended.wait(45) and None
        try:
            until(lambda: succeeds(lambda: bucket.get("k", timeout=0.2)))
        finally:
            has_ended.set()


@both_modes
def test_absent_key_ends_the_failure_of_an_endpoint(start, kind):
    seed, member = start(), start()

    def scenario(db, get):
        get()
        seed.is_down = True
        assert get() == member.address
        seed.respond = lambda _: (404, {}, {"type": "key-not-found"})
        until(lambda: get() is None)
        assert {get() for _ in range(6)} == {None}

    run(kind, seed.address, scenario)


@both_modes
def test_discovery_needs_no_thread(start, kind, monkeypatch):
    seed, member = start(), start()
    start_thread, caller = threading.Thread.start, threading.current_thread()

    def refuse(thread):
        if threading.current_thread() is caller:
            raise RuntimeError("can't start new thread")
        start_thread(thread)

    async def main():
        db = seed.client(kind)
        for is_down, server in ((False, seed), (True, member)):
            seed.is_down = is_down
            entry = db.bucket("b").get("k")
            assert (await entry if kind is gramme.AsyncClient else entry).value == server.address
        if closing := db.close():
            await closing

    monkeypatch.setattr(threading.Thread, "start", refuse)
    asyncio.run(main())


def test_call_succeeds_if_the_probe_of_a_stalled_endpoint_gets_no_thread(start, monkeypatch):
    stalled, healthy = start(), start()
    with gramme.Client([stalled.address, healthy.address], timeout=45, attempt_timeout=45) as db:
        db._core.endpoints[0].is_stalled = True
        monkeypatch.setattr("gramme._urllib3.threading", NoThreads())
        until(lambda: db.bucket("b").get("k").value == stalled.address)


class NoThreads:
    """The module `threading` of a process that is at its limit."""

    def __getattr__(self, name):
        if name == "Thread":
            raise RuntimeError("can't start new thread")
        return getattr(threading, name)


def test_fork_waits_for_the_probe_of_a_stalled_endpoint(start):
    stalled, healthy = start(), start()
    is_forking = threading.Event()
    # The hooks that were registered last run first.
    os.register_at_fork(before=is_forking.set)
    stalled.respond = lambda _: is_forking.wait(45) and (200, {}, {})
    with gramme.Client([stalled.address, healthy.address], timeout=45, attempt_timeout=45) as db:
        endpoint = db._core.endpoints[0]
        endpoint.is_stalled = True
        until(lambda: db.bucket("b").get("k") and stalled.requests)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)
            child = os.fork()
        if not child:
            os._exit(endpoint.is_stalled)
        assert os.waitpid(child, 0)[1] == 0


def test_feed_follows_the_replacement_of_its_only_node(start):
    old = start()
    with old.client() as db:
        pages = db.bucket("b").changes()
        assert next(pages).cursor == old.address
        # This node has left the ring, and serves nothing else.
        new, respond = start(), old.respond
        old.ring.remove(old)
        left = 503, {"Gramme-Ring-Epoch": "next"}, {"type": "region-not-serving", "outcome": "none", "retryable": True}
        old.respond = lambda request: respond(request) if request.target == "/v1/ring" else left
        assert next(pages).cursor == new.address


def test_open_feed_learns_of_new_members(start, monkeypatch):
    monkeypatch.setattr(_discovery, "_MAX_INTERVAL_SECONDS", 0)
    old = start()
    with old.client() as db:
        pages = db.bucket("b").changes()
        until(lambda: next(pages) and db._core.directory.identity)
        new, respond = start(), old.respond
        old.respond = lambda request: respond(request) if request.target == "/v1/ring" else None
        assert next(pages).cursor == new.address


def test_watch_learns_of_new_members_after_the_timeout_of_a_call(start, monkeypatch):
    old = start()
    with old.client() as db:
        entries = db.bucket("b").watch("k")
        next(entries)
        new, respond = start(), old.respond

        def end_long_poll(request):
            monkeypatch.setattr(_discovery, "monotonic", lambda: time.monotonic() + 46)
            status, headers, body = respond(request)
            return status, {**headers, "ETag": '"2"'}, body

        old.respond = end_long_poll
        next(entries)
        assert knows(db, new)


def test_overloaded_member_of_the_zone_loses_its_preference(start):
    seed, near = start(), start(zone="b")

    def scenario(db, get):
        until(lambda: get() == near.address)
        near.respond = lambda _: (503, {}, {"type": "overloaded", "outcome": "none", "retryable": True})
        near.requests.clear()
        assert {get() for _ in range(60)} == {seed.address}
        assert sum("/kv/" in each.target for each in near.requests) < 20

    run(gramme.Client, seed.address, scenario, zone="b")


def test_call_that_is_refused_learns_the_cluster(start):
    node = start()
    respond, refusal = node.respond, {"type": "precondition-failed", "outcome": "none", "retryable": False}
    epoch = {"Gramme-Ring-Epoch": "1"}
    results = {"results": [{"status": 412, "problem": refusal}]}

    def refuse(request):
        if request.target == "/v1/ring":
            return respond(request)
        return (200, epoch, results) if request.method == "POST" else (412, epoch, refusal)

    node.respond = refuse
    with node.client() as db:
        with pytest.raises(gramme.GrammeError):
            db.bucket("b").put("k", 1)
        assert db._core.directory.identity
    with node.client() as db:
        batch = db.batch()
        batch.put(db.bucket("b"), "k", 1)
        with pytest.raises(gramme.GrammeError):
            batch.send()
        assert db._core.directory.identity


def test_working_endpoint_is_not_looked_up_again(start, monkeypatch):
    node = start()
    monkeypatch.setattr(_discovery, "_MAX_INTERVAL_SECONDS", 0)
    with gramme.Client(f"localhost:{node.server_port}", timeout=45, attempt_timeout=45) as db:
        db.bucket("b").get("k")
        lookups, resolve = [], _discovery.Resolve
        monkeypatch.setattr(_discovery, "Resolve", lambda *name: lookups.append(name) or resolve(*name))
        node.requests.clear()
        db.bucket("b").get("k")
        assert (node.requests[-1].target, lookups) == ("/v1/ring", [])


def test_probe_without_time_does_not_show_that_a_proxy_is_unreachable(start):
    balancer, _ = start(), start()
    balancer.ring.remove(balancer)
    with balancer.client() as db:
        db.bucket("b").get("k")
        core, has_ended = db._core, threading.Event()
        (proxy,) = core.directory.configured
        balancer.respond, proxy.state = lambda _: has_ended.wait(45) and None, State.SILENT
        core.runtime.run(core.discovery.find_alternative([proxy.url], Pool.CALLS, time.monotonic()))
        has_ended.set()
        assert not core.directory.permitted


def test_feed_ends_when_its_endpoint_leads_to_another_cluster(start):
    node = start()
    with node.client() as db:
        db.bucket("b").get("k")
        pages = db.bucket("b").changes()
        next(pages)
        node.cluster = "theirs"
        with pytest.raises(gramme.GrammeError) as raised:
            next(pages)
        assert raised.value.type == "wrong-cluster"


def test_feed_returns_to_its_proxy(start, monkeypatch):
    monkeypatch.setattr(_feed, "_DETOUR_SECONDS", 0)
    balancer, member = start(), start()
    balancer.ring.remove(balancer)
    respond = member.respond

    def many_pages(request):
        status, headers, body = respond(request)
        return status, headers, (json.dumps(body).encode() + b"\n") * 100 if "changes" in request.target else body

    member.respond = many_pages
    with balancer.client() as db:
        db.bucket("b").get("k")
        balancer.is_down = True
        pages = db.bucket("b").changes()
        assert next(pages).cursor == member.address
        balancer.is_down = False
        assert [next(pages).cursor for _ in range(2)] == [member.address, balancer.address]
