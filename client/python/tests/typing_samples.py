"""The types that users' type checkers see. mypy checks this file, and fails on an `ignore` that is not needed."""

from typing import Any, assert_type

import gramme


def blocking(db: gramme.Client) -> None:
    names = db.bucket("names", gramme.TEXT)
    assert_type(names, gramme.Bucket[str])
    assert_type(names.get("k").value, str | None)
    assert_type(db.bucket("json").get("k"), gramme.Entry[Any])
    assert_type(names.update("k", lambda name: name.upper()), str)
    assert_type(next(names.items("k").range()), gramme.Entry[str])
    assert_type(next(names.index("i").find("a")), gramme.Row[str])
    assert_type(db.batch().get(names, "k").value, gramme.Entry[str])
    with db.lock("jobs", "nightly") as lease:
        assert_type(lease.wait_lost(1), bool)
    assert_type(names.keys(limit=5).page(), gramme.Page[gramme.Name])
    assert_type(db.bucket("counts", gramme.model_codec(gramme.Count)).patch_and_get("k").value, gramme.Count | None)
    names.get("k", regions="all")  # type: ignore[arg-type]
    db.bucket("names", gramme.TEXT, resolve=len)  # type: ignore[arg-type]
    names.put("k", 1)  # type: ignore[arg-type]
    names.patch("k", increment={"/n": 1})  # type: ignore[call-arg]
    gramme.Client("localhost", timout=1)  # type: ignore[call-arg]


async def asynchronous(blocking_db: gramme.Client) -> None:
    async with gramme.AsyncClient.from_env() as db:
        blobs = db.strong("blobs", gramme.BYTES)
        assert_type(blobs, gramme.AsyncStrongBucket[bytes])
        assert_type(await blobs.get("k"), gramme.Entry[bytes])
        assert_type(await blobs.add("n"), int)
        async for page in db.bucket("names", gramme.TEXT).changes():
            assert_type(page, gramme.ChangePage[str])
        async for entry in blobs.entries():
            assert_type(entry, gramme.Entry[bytes])
        assert_type(await db.bucket("names", gramme.TEXT).index("i").find().page(), gramme.Page[gramme.Row[str]])
        async with db.lock("jobs", "nightly") as lease:
            assert_type(lease, gramme.AsyncLease)
        blobs.delete("k")  # type: ignore[unused-coroutine]
        blocking_db.batch().get(blobs, "k")  # type: ignore[arg-type]
        with db.lock("jobs", "nightly"):  # type: ignore[attr-defined]
            pass
