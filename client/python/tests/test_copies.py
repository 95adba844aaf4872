"""Copies of a process, of an error, and of a stack's variables."""

import json
import traceback

import pytest

import gramme
from gramme import _call


def test_sender_is_not_used_after_a_pause(node, monkeypatch):
    with node.client() as db:
        for now in (0, 9, 20):
            monkeypatch.setattr(_call, "time", lambda now=now: now)
            db.bucket("b").patch("k", inc={"/n": 1})
    first, second, third = (each.headers["Gramme-Sequence"].partition(":")[0] for each in node.requests)
    assert first == second != third


@pytest.fixture
def error(node):
    """The error of a write whose first attempt was lost, and whose second was refused."""
    node.respond = lambda _: (403, {}, {"type": "forbidden", "outcome": "none"}) if node.requests[1:] else None
    with node.client(token=lambda: "canary") as db, pytest.raises(gramme.AuthError) as failure:
        db.bucket("b").put("k", 1)
    assert node.requests[0].headers["Authorization"] == "Bearer canary"
    return failure.value


def test_error_that_is_rebuilt_from_its_arguments_keeps_its_outcome(error):
    rebuilt = type(error)(*json.loads(json.dumps(error.args)))
    assert (rebuilt.type, rebuilt.outcome) == ("forbidden", "unknown")


def test_variables_of_an_error_report_hide_the_token(error):
    assert "canary" not in repr([frame.f_locals for frame, _ in traceback.walk_tb(error.__traceback__.tb_next)])
