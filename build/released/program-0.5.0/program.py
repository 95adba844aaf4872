"""Uses the Python client of release 0.5.0. Needs strong keys. Raises if the client behaves differently."""

import asyncio
import uuid

import gramme

NAME = f"run-{uuid.uuid4()}"


def use_plain_keys(db: gramme.Client) -> None:
    carts = db.bucket(NAME, resolve=lambda siblings: sorted(set().union(*siblings)), session=gramme.Session())
    absent = carts.get("cart")
    assert not absent
    carts.put("cart", ["apple"], context=absent.context, ttl=3600)
    carts.put("cart", ["pear"], context=absent.context)
    assert len(carts.get("cart").values) == 2
    assert carts.update("cart", lambda items: [*items, "plum"], default=[]) == ["apple", "pear", "plum"]
    batch = db.batch()
    read = batch.get(carts, "cart")
    batch.send()
    assert read.value.value == ["apple", "pear", "plum"]


def use_documents_and_items(db: gramme.Client) -> None:
    posts = db.bucket(f"{NAME}-posts")
    posts.configure(siblings="merge")
    posts.patch("42", set={"/city": "Ghent"}, inc={"/views": 2**58 + 1}, add={"/tags": ["python"]})
    assert posts.get("42").value == {"city": "Ghent", "views": 2**58 + 1, "tags": ["python"]}
    by_city = posts.index("by-city")
    by_city.create("/city")
    by_city.wait_until_ready()
    assert [row.key for row in by_city.find("Ghent")] == ["42"]
    by_city.drop()

    room = db.bucket(f"{NAME}-chat", gramme.TEXT).items("room")
    for number in (9, 10):
        room.put(gramme.sortkeys.encode(number), f"message {number}")
    assert [item.value for item in room.range(reverse=True)] == ["message 10", "message 9"]


def use_strong_keys(db: gramme.Client) -> None:
    stock = db.strong(NAME)
    with db.lock(NAME, "job", ttl=60, wait=60) as lease:
        assert stock.add("apples", 2, fence=lease.token) == 2
    try:
        stock.put("apples", 0, if_absent=True)
    except gramme.PreconditionFailedError as error:
        assert error.outcome == "none"
    assert stock.get("apples").value == 2


async def follow_changes() -> None:
    keys: set[object] = set()
    async with gramme.AsyncClient.from_env() as db:
        async for page in db.bucket(NAME).changes(start="start", follow=False):
            keys.update(change.key for change in page.changes)
    assert keys == {"cart"}


with gramme.Client.from_env() as client:
    use_plain_keys(client)
    use_documents_and_items(client)
    use_strong_keys(client)
asyncio.run(follow_changes())
