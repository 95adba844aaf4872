"""Uses the APIs that release 0.6.0 added to the Python client. Raises if the client behaves differently."""

import uuid
from dataclasses import dataclass

from django.conf import settings

import gramme
from gramme.django.sessions import SessionStore

NAME = f"run-{uuid.uuid4()}"


@dataclass
class Order:
    """A stored model."""

    city: str
    total: int


def find_models(db: gramme.Client) -> None:
    orders = db.bucket(NAME, gramme.model_codec(Order))
    orders.update("a", lambda order: order, default=Order("Ghent", 30))
    orders.update("b", lambda order: order, default=Order("GHENT", 5))
    assert orders.get("a", timeout=60).value == Order("Ghent", 30)
    by_city = orders.index("by-city")
    by_city.create("/city", ignore_case=True)
    by_city.wait_until_ready()
    assert by_city.count("ghent") == 2
    first = by_city.find("ghent", limit=1).page()
    assert [row.key for row in by_city.find("ghent", cursor=first.next)] == ["b"]
    by_city.drop()


def patch_a_quoted_path(db: gramme.Client) -> None:
    polls = db.bucket(f"{NAME}-polls")
    polls.configure(siblings="merge")
    assert polls.patch_and_get("1", inc={gramme.path("votes", "yes/no"): 1}).value == {"votes": {"yes/no": 1}}


def store_a_session() -> None:
    settings.configure(SECRET_KEY=NAME, GRAMME_SESSIONS={"OPTIONS": {"bucket": f"{NAME}-sessions"}})
    session = SessionStore()
    session["user"] = "ann"
    session.save()
    key = session.session_key
    assert SessionStore(key)["user"] == "ann"
    session.flush()
    assert "user" not in SessionStore(key)


with gramme.Client.from_env(hedging=False) as client:
    assert client.health().alive
    find_models(client)
    patch_a_quoted_path(client)
store_a_session()
