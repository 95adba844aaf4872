"""The start times of attempts that are not hedged, and overloads. The tests execute the effects in virtual time."""

import json
from types import SimpleNamespace

import pytest

from gramme import UnavailableError, _call
from gramme._call import Attempts, Call, Kind
from gramme._core import Core
from gramme._effects import NoResponse, Response, Sleep
from gramme._settings import Settings

EXPIRED = {"type": "attempt-expired", "outcome": "none", "retryable": True}
OVERLOADED = {"type": "overloaded", "outcome": "none", "retryable": True}


class Node:
    """One endpoint and its client. `allowed` has the milliseconds that each attempt had to start."""

    def __init__(self, **options):
        self.now, self.sends_clock, self.allowed = 100.0, True, []
        self.core = Core(Settings("a:1", {"timeout": 10, "discovery": False} | options), SimpleNamespace())

    def response(self, status, problem=None):
        clock = {"Gramme-Clock": str(int(self.now * 1000))} if self.sends_clock else {}
        return Response(status, {"Gramme-Api": "1", "Gramme-Request-Id": "r"} | clock, json.dumps(problem).encode())

    def put(self, respond):
        self.allowed = []
        op = Call("PUT", "/v1/kv/b/k?", Kind.WRITE).run(Attempts(self.core))
        effect = next(op)
        try:
            while True:
                if isinstance(effect, Sleep):
                    self.now += effect.seconds
                    effect = next(op)
                else:
                    start_by = effect.headers.get("Gramme-Start-By")
                    self.allowed.append(start_by and int(start_by) - self.now * 1000)
                    effect = op.send(respond(effect))
        except StopIteration as end:
            return end.value.status


@pytest.fixture
def start(monkeypatch):
    def start(sends_clock=True, **options):
        node = Node(**options)
        node.sends_clock = sends_clock
        monkeypatch.setattr(_call, "monotonic", lambda: node.now)
        node.put(lambda _: node.response(204))
        return node

    return start


@pytest.mark.parametrize(("sends_clock", "allowed"), [(True, pytest.approx([1000, 2000], abs=2)), (False, [None] * 2)])
def test_attempt_must_start_within_its_limit_if_the_clock_is_known(start, sends_clock, allowed):
    node = start(sends_clock)

    def respond(request):
        node.now += request.timeout
        return node.response(204) if len(node.allowed) == 2 else NoResponse("timed out", maybe_sent=True)

    node.put(respond)
    assert node.allowed == allowed


def test_write_outlasts_the_refusals_of_a_node_that_has_resumed(start):
    node = start(max_attempts=1)
    recovered = node.now + 0.99

    def respond(request):
        if "Gramme-Start-By" in request.headers:
            return node.response(408, EXPIRED)
        return node.response(504, EXPIRED | {"type": "quorum-timeout"}) if node.now < recovered else node.response(204)

    assert node.put(respond) == 204
    assert not any(node.allowed[1:])
    assert len(node.allowed) < 50


def test_batch_repeats_an_expired_operation_and_the_later_ones_on_its_key(node):
    sizes = []

    def respond(request):
        results = []
        for operation in json.loads(request.body)["operations"]:
            has_expired = "Gramme-Start-By" in request.headers and operation["op"] == "put" and operation["key"] == "k"
            results.append({"status": 408, "problem": EXPIRED} if has_expired else {"status": 200, "siblings": []})
        sizes.append(len(results))
        return 200, {"Gramme-Clock": "1"}, {"results": results}

    node.respond = respond
    with node.client() as db:
        bucket, batch = db.bucket("b"), db.batch()
        for keys in (["first"], ["other", "k", "k"]):
            for key in keys:
                batch.put(bucket, key, 1)
            batch.send()

    assert sizes == [1, 3, 2]


def test_explicit_attempt_limit_applies_to_an_overload(start):
    node = start(max_attempts=8)
    with pytest.raises(UnavailableError):
        node.put(lambda _: node.response(503, OVERLOADED))
    assert len(node.allowed) == 8


def test_overload_without_retry_budget_is_retried_once_a_second_until_the_timeout(start):
    node = start()
    while node.core.take_retry_token():
        pass
    deadline = node.now + 10
    with pytest.raises(UnavailableError):
        node.put(lambda _: node.response(503, OVERLOADED))
    assert len(node.allowed) <= 10
    assert node.now >= deadline - 1.25
