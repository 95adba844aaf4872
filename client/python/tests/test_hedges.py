"""Hedges and stalled endpoints. Most tests execute the effects themselves, in virtual time."""

import asyncio
import contextlib
import itertools
import math
import threading
from types import SimpleNamespace

import pytest

import gramme
from gramme import _call, _keys
from gramme._call import Attempts, Call, Kind
from gramme._core import Core
from gramme._effects import NoResponse, Response, Sleep
from gramme._settings import Settings

OK = Response(200, {"Gramme-Api": "1", "Gramme-Request-Id": "r", "Gramme-Time": "1"}, b"7")
SILENCE = NoResponse("timed out", maybe_sent=True)


@pytest.fixture
def clock(monkeypatch):
    clock = SimpleNamespace(now=100.0)
    monkeypatch.setattr(_call, "monotonic", lambda: clock.now)
    return clock


class Pending:
    """A call whose current attempt is `request`."""

    def __init__(self, core, clock, method="GET"):
        self._clock = clock
        self._op = Call(method, "/v1/kv/b/k?", Kind.READ if method == "GET" else Kind.WRITE).run(Attempts(core))
        self.request = next(self._op)

    @property
    def may_hedge(self):
        return self.request.timeout < 1

    def succeed(self):
        self._clock.now += 0.001
        with pytest.raises(StopIteration):
            self._op.send(OK)

    def time_out(self, result=SILENCE):
        self._clock.now += self.request.timeout
        self.request = self._op.send(result)
        while isinstance(self.request, Sleep):
            self.request = next(self._op)


def warm_core(clock, endpoints="a:1,b:1,c:1", method="GET"):
    core = Core(Settings(endpoints, {"timeout": 45}), SimpleNamespace(detach=lambda _: None, spawn=lambda probe: None))
    for _ in range(18):
        Pending(core, clock, method).succeed()
    return core


def start_on(endpoint, core, clock):
    return next(call for _ in range(9) if (call := Pending(core, clock)).request.endpoint == endpoint.url)


def test_attempts_in_flight_do_not_spend_the_budget(clock):
    core = warm_core(clock)

    assert all(call.may_hedge for call in [Pending(core, clock) for _ in range(300)])


@pytest.mark.parametrize("was_sent", [True, False])
def test_only_hedges_that_add_load_spend_the_budget(clock, was_sent):
    core = warm_core(clock)
    for call in [Pending(core, clock) for _ in range(150)]:
        call.time_out(NoResponse("timed out", maybe_sent=was_sent))

    assert core.hedging.has_token() != was_sent


def test_attempt_is_not_hedged_after_an_overload(clock):
    core = warm_core(clock)
    core.hedging.on_overload()

    assert not Pending(core, clock).may_hedge


def test_overload_does_not_cancel_an_overdraft(clock):
    core = warm_core(clock)
    for call in [Pending(core, clock) for _ in range(150)]:
        call.time_out()
    core.hedging.on_overload()
    for _ in range(100):
        Pending(core, clock).succeed()

    assert not core.hedging.has_token()


def test_endpoint_that_responds_to_other_calls_has_not_stalled(clock):
    core = warm_core(clock)
    endpoint = core.endpoints[0]
    late = start_on(endpoint, core, clock)
    start_on(endpoint, core, clock).succeed()
    late.time_out()

    assert not endpoint.is_avoided(clock.now)


def test_response_ends_the_rest_of_a_stalled_endpoint(clock):
    core = warm_core(clock)
    endpoint = core.endpoints[0]
    late, other = start_on(endpoint, core, clock), start_on(endpoint, core, clock)
    late.time_out()
    assert endpoint.is_stalled

    other.succeed()
    assert not endpoint.is_avoided(clock.now)


def test_untried_endpoint_has_no_priority_if_all_have_stalled(clock):
    core = warm_core(clock, "paused:1,late:1,latest:1")
    for responded, endpoint in enumerate(core.endpoints):
        endpoint.is_stalled, endpoint.responded = True, responded
    _, late, latest = core.endpoints

    assert core.choose((latest.url, late.url), clock.now) is latest


def test_call_returns_from_a_paused_endpoint_to_one_that_was_only_late(clock):
    core = warm_core(clock, "late:1,paused:1")
    late, paused = core.endpoints
    start_on(late, core, clock).succeed()
    call = start_on(late, core, clock)
    call.time_out()
    assert (call.request.endpoint, call.may_hedge) == (paused.url, True)

    call.time_out()
    assert call.request.endpoint == late.url


def test_attempt_may_be_hedged_if_all_endpoints_have_stalled(clock):
    core = warm_core(clock)
    for endpoint in core.endpoints:
        endpoint.is_stalled = True

    assert Pending(core, clock).may_hedge


def test_healthy_endpoint_is_tried_again_before_a_stalled_one(clock):
    core = warm_core(clock, "healthy:1,paused:1")
    healthy, paused = core.endpoints
    paused.is_stalled = True

    assert core.choose((healthy.url,), clock.now) is healthy


@pytest.mark.parametrize("endpoints", ["a:1,b:1", "a:1,b:1,c:1"])
def test_write_that_waits_for_slow_nodes_cannot_expire(clock, endpoints):
    call = Pending(warm_core(clock, endpoints, "PUT"), clock, "PUT")
    assert "Gramme-Start-By" in call.request.headers
    while call.may_hedge:
        call.time_out()

    assert "Gramme-Start-By" not in call.request.headers


@pytest.mark.parametrize("kind", [gramme.Client, gramme.AsyncClient])
def test_watch_leaves_an_endpoint_that_has_stalled(node, monkeypatch, kind):
    monkeypatch.setattr(_keys, "_WATCH_SECONDS", 600)
    db = kind(f"http://{node.address}/a,http://{node.address}/b", timeout=45, attempt_timeout=45)
    stalled, finished = [], threading.Event()

    def respond(request):
        if "Prefer" not in request.headers:
            return 200, {"ETag": '"1"'}, "first"
        endpoint = next(each for each in db._core.endpoints if each.url.endswith(request.target[:2]))
        if not stalled:
            stalled.append(endpoint)
            endpoint.is_stalled, endpoint.rests_until = True, math.inf
            finished.wait(30)
        return 200, {"ETag": '"2"'}, "stayed" if endpoint in stalled else "left"

    async def watch():
        async with db, contextlib.aclosing(db.bucket("b").watch("k")) as entries:
            return [(await anext(entries)).value for _ in range(2)]

    node.respond = respond
    if kind is gramme.Client:
        with db:
            values = [entry.value for entry in itertools.islice(db.bucket("b").watch("k"), 2)]
    else:
        values = asyncio.run(watch())
    finished.set()

    assert values == ["first", "left"]
    assert stalled[0].is_stalled
