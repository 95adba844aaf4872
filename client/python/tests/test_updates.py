"""Updates keep what they do not change, on a real cluster."""

import asyncio
import json
import math
import threading
from dataclasses import dataclass, field, replace

import pydantic
import pytest

import gramme
from gramme import _update
from gramme._core import UpdateQueue
from gramme._effects import Sleep

every_kind = pytest.mark.parametrize("kind", ["plain", "strong", "document"])


def keys_of(db, name, kind, codec=gramme.JSON):
    return (db.strong if kind == "strong" else db.bucket)("documents" if kind == "document" else name, codec)


@every_kind
@pytest.mark.parametrize("price", ["1", "19.90"])
def test_integer_keys_work_until_they_would_lose_an_update(db, name, kind, price):
    def add(cart):
        cart[42] = cart.get(42, 0) + 1
        return cart

    keys_of(db, name, kind, gramme.TEXT).put(name, f'{{"price":{price}}}')
    carts = keys_of(db, name, kind)
    assert carts.update(name, add)[42] == 1
    with pytest.raises(ValueError, match="'42' and 42 are the same name"):
        carts.update(name, add)
    assert carts.get(name).value["42"] == 1


@every_kind
def test_update_passes_and_returns_plain_floats(db, name, kind):
    keys_of(db, name, kind, gramme.TEXT).put(name, '{"prices":[19.90]}')
    result = keys_of(db, name, kind).update(name, lambda value: {**value, "seen": type(value["prices"][0]).__name__})
    assert (type(result["prices"][0]), result["seen"]) == (float, "float")


@every_kind
def test_update_keeps_a_lone_surrogate(db, name, kind):
    keys_of(db, name, kind, gramme.TEXT).put(name, r'{"cut":"\ud83d"}')
    keys_of(db, name, kind).update(name, lambda value: {**value, "n": 1})
    assert keys_of(db, name, kind).get(name).value == {"cut": "\ud83d", "n": 1}


@pytest.mark.parametrize("kind", ["plain", "strong"])
def test_update_keeps_the_bytes_of_metadata_in_both_modes(db, name, kind):
    async def update():
        async with gramme.AsyncClient.from_env() as other:
            await keys_of(other, name, kind).update("k", lambda number: number + 1)
            return await keys_of(other, name, kind).get("k")

    keys = keys_of(db, name, kind)
    metadata = {"latin": "Liège", "utf8": "Å voilà".encode().decode("latin-1")}
    keys.put("k", 1, metadata=metadata)
    keys.update("k", lambda number: number + 1)
    for entry in (asyncio.run(update()), keys.get("k")):
        assert (entry.value, entry.metadata) == (3, metadata)


@dataclass
class Address:
    city: str


@dataclass
class Customer:
    address: Address
    points: dict[str, float]


@every_kind
def test_update_of_a_model_keeps_unknown_fields(db, name, kind):
    raw = keys_of(db, name, kind, gramme.TEXT)
    raw.put(name, '{"address":{"city":"Ghent","zip":9000},"points":{"gone":1,"kept":1.50},"vip":true}')
    keys_of(db, name, kind, gramme.model_codec(Customer)).update(
        name, lambda customer: replace(customer, address=Address("Liège"), points={"kept": 1.5})
    )
    stored = json.loads(raw.get(name).value, parse_float=str)
    assert stored == {"address": {"city": "Liège", "zip": 9000}, "points": {"kept": "1.50"}, "vip": True}


@every_kind
def test_former_name_of_a_field_does_not_undo_an_update(db, name, kind):
    class Account(pydantic.BaseModel):
        balance: int = pydantic.Field(validation_alias=pydantic.AliasChoices(pydantic.AliasPath("credit"), "balance"))

    keys_of(db, name, kind).put(name, {"credit": 1, "vip": True})
    keys_of(db, name, kind, gramme.model_codec(Account)).update(name, lambda old: Account(balance=old.balance + 1))
    assert keys_of(db, name, kind).get(name).value == {"balance": 2, "vip": True}


@every_kind
@pytest.mark.parametrize("names", [["home_address"], ["homeAddress"], ["home_address", "homeAddress"]])
def test_update_keeps_the_stored_names_of_a_field(db, name, kind, names):
    class User(pydantic.BaseModel, populate_by_name=True):
        home_address: Address = pydantic.Field(alias="homeAddress")
        log_ins: int = pydantic.Field(alias="logIns")

    def stored(city):
        return {each: {"city": city, "zip": 9000} for each in names} | {"log_ins": 1}

    keys_of(db, name, kind).put(name, stored("Ghent"))
    users = keys_of(db, name, kind, gramme.model_codec(User))
    users.update(name, lambda user: user.model_copy(update={"home_address": Address("Liège")}))
    assert keys_of(db, name, kind).get(name).value == stored("Liège")


def test_order_of_a_set_does_not_affect_unknown_fields(db, name):
    class Post(pydantic.BaseModel):
        readers: set[int]
        views: int

    # These two collide in a set's table, so each round trip swaps them.
    db.bucket(name).put("k", {"readers": [7, 15], "views": 0, "vip": True})
    db.bucket(name, gramme.model_codec(Post)).update("k", lambda post: post.model_copy(update={"views": 1}))
    assert db.bucket(name).get("k").value == {"readers": [7, 15], "views": 1, "vip": True}


@dataclass
class Profile:
    quota: dict[str, int] = field(default_factory=lambda: {"disk": 5, "mail": 9})
    visits: int = 0


@pytest.mark.parametrize("quota", [{"disk": 6, "mail": 9}, {"disk": 5}, {}])
@pytest.mark.parametrize("stored", [{}, {"quota": {"disk": 1}}])
def test_update_of_a_document_stores_a_changed_default_completely(db, name, stored, quota):
    db.bucket("documents").put(name, {"vip": True, **stored})
    db.bucket("documents", gramme.model_codec(Profile)).update(name, lambda profile: replace(profile, quota=quota))
    assert db.bucket("documents").get(name).value == {"vip": True, "quota": quota}


@every_kind
def test_pydantic_model_keeps_lone_surrogates(db, name, kind):
    class Post(pydantic.BaseModel):
        preview: str
        views: int

    keys_of(db, name, kind).put(name, {"preview": "\ud83d", "unknown": "\ude00", "views": 0})
    keys_of(db, name, kind, gramme.model_codec(Post)).update(name, lambda post: post.model_copy(update={"views": 1}))
    assert keys_of(db, name, kind).get(name).value == {"preview": "\ud83d", "unknown": "\ude00", "views": 1}


@pytest.mark.parametrize(("seconds", "tries"), [(0, 100), (25, 2)])
def test_update_that_is_always_overtaken_fails_without_a_sibling(node, monkeypatch, seconds, tries):
    calls = []
    refusal = 412, {}, {"type": "precondition-failed", "outcome": "unknown"}
    node.respond = lambda request: refusal if "If-Match" in request.headers else (200, {"ETag": '"1"'}, {})
    monkeypatch.setattr(_update, "monotonic", lambda: seconds * len(calls))
    monkeypatch.setattr(_update, "backoff", lambda *_, **__: 0)
    with node.client() as db, pytest.raises(gramme.PreconditionFailedError) as failure:
        db.bucket("b").update("k", lambda _: calls.append(1) or 1)
    assert (failure.value.outcome, len(calls)) == ("none", tries)


def test_update_does_not_wait_for_one_that_makes_no_progress(node, monkeypatch):
    monkeypatch.setattr(_update, "Sleep", lambda seconds, until: Sleep(0))
    with node.client() as db:
        bucket = db.bucket("b")
        assert bucket.update("k", lambda _: bucket.update("k", lambda _: 1)) == 1
        assert not db._core.process.updates


def test_only_one_waiter_goes_ahead_of_a_slow_update():
    previous = threading.Event()
    queue = UpdateQueue(previous)
    first, second = (_update._await_turn(queue, previous, 1, math.inf) for _ in range(2))
    assert all([next(first), next(second)])
    assert next(first, None) is None
    assert isinstance(next(second), Sleep)
