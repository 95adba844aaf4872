"""Runs the shop on the cluster in GRAMME_ENDPOINTS."""

import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from fastapi.testclient import TestClient
from shop import app

import gramme

NAME = os.environ["SHOP_NAME"] = "shop-" + os.urandom(6).hex()


@pytest.fixture(scope="module")
def web() -> Iterator[TestClient]:
    with TestClient(app) as client:
        yield client


def add(web: TestClient, user: str, sku: str) -> object:
    return web.post(f"/users/{user}/cart", json={"sku": sku, "quantity": 1}).json()


def test_concurrent_additions_all_count(web: TestClient) -> None:
    with ThreadPoolExecutor(5) as threads:
        list(threads.map(lambda _: add(web, "ann", "CD/1"), range(5)))
    assert add(web, "ann", "~") == {"CD/1": 5, "~": 1}


def test_double_click_places_one_order_and_audits_it(web: TestClient) -> None:
    add(web, "bob", "lamp")
    with ThreadPoolExecutor(2) as threads:
        responses = sorted(threads.map(web.post, ["/users/bob/orders"] * 2), key=lambda each: each.status_code)
    assert [response.status_code for response in responses] == [201, 409]
    with gramme.Client.from_env() as db:
        assert (
            db.bucket(f"{NAME}-audit", gramme.TEXT).get(str(responses[0].json()["number"])).value == "bob checked out"
        )


def test_ordered_articles_leave_no_fields_in_the_cart(web: TestClient) -> None:
    add(web, "dan", "lamp")
    web.post("/users/dan/orders")
    assert add(web, "dan", "desk") == {"desk": 1}
    with gramme.Client.from_env() as db:
        assert db.bucket(f"{NAME}-carts").get("dan").value == {"items": {"desk": 1}}
    assert add(web, "dan", "lamp") == {"desk": 1, "lamp": 1}


def test_lists_orders_in_pages_with_the_newest_first(web: TestClient) -> None:
    for sku in "abc":
        add(web, "eve", sku)
        web.post("/users/eve/orders")
    first = web.get("/users/eve/orders", params={"limit": 2}).json()
    rest = web.get("/users/eve/orders", params={"limit": 2, "cursor": first["next"]}).json()
    assert [[order["items"] for order in page["orders"]] for page in (first, rest)] == [
        [{"c": 1}, {"b": 1}],
        [{"a": 1}],
    ]
    assert rest["next"] is None
    assert web.get("/users/eve/orders", params={"cursor": "forged"}).status_code == 400


def test_reports_the_health_of_the_cluster(web: TestClient) -> None:
    health = web.get("/health").json()
    assert 0 < health["alive"] <= health["nodes"]
