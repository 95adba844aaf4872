"""The parts of the API that the conformance suite does not reach, on a real cluster."""

import asyncio
import json
import multiprocessing
import os
from concurrent.futures import ThreadPoolExecutor
from copy import deepcopy
from datetime import timedelta
from functools import partial

import pytest

import gramme


def test_threads_and_forks_count_exactly(db, name):
    documents = db.bucket("documents")

    def count(_=None):
        for _ in range(10):
            documents.patch(name, inc={"/n": 1})

    count()
    children = [multiprocessing.get_context("fork").Process(target=count) for _ in range(2)]
    for child in children:
        child.start()
    with ThreadPoolExecutor(3) as threads:
        list(threads.map(count, range(3)))
    for child in children:
        child.join()
    assert documents.get(name).value == {"n": 60}


def test_update_of_a_document_changes_only_the_fields_that_differ(db, name):
    raw = db.bucket("documents", gramme.TEXT)
    raw.put(name, '{"a/b":1,"exact":0.12345678901234567890123,"gone":{"x":1},"unknown":true}', ttl=3600)
    known = gramme.Codec(
        lambda value: json.dumps(value).encode(),
        lambda data: {field: value for field, value in json.loads(data).items() if field != "unknown"},
    )
    db.bucket("documents", known).update(name, lambda value: {"a/b": True, "exact": value["exact"], "new": None})
    entry = raw.get(name)
    assert entry.value == '{"a/b":true,"exact":0.12345678901234567890123,"new":null,"unknown":true}'
    assert entry.ttl


@pytest.mark.parametrize("kind", ["plain", "strong", "document"])
def test_update_keeps_the_digits_of_numbers_that_it_does_not_change(db, name, kind):
    keys = partial(db.strong if kind == "strong" else db.bucket, "documents" if kind == "document" else name)
    keys(gramme.TEXT).put(name, '{"a":1.50,"list":[0.12345678901234567890123],"sum":12345678901234567890.25}')
    keys().update(name, lambda value: {**deepcopy(value), "a": value["a"] * 2, "list": ["é", *value["list"]]})
    stored = keys(gramme.TEXT).get(name).value
    assert stored == '{"a":3.0,"list":["é",0.12345678901234567890123],"sum":12345678901234567890.25}'


def test_update_needs_a_default_for_an_absent_key_and_a_result(db, name):
    bucket, default = db.bucket(name), []
    with pytest.raises(gramme.KeyNotFoundError):
        bucket.update("k", list)
    with pytest.raises(TypeError, match="returned None"):
        bucket.update("k", lambda value: value.append(1), default=default)
    assert default == []
    assert not bucket.get("k")


def test_update_of_siblings_keeps_metadata_and_ttl(db, name):
    bucket = db.bucket(name, resolve=sum)
    bucket.put("k", 1, ttl=3600, metadata={"A": "1"})
    bucket.put("k", 2, ttl=3600, metadata={"b": "2"})
    bucket.update("k", lambda total: total * 10)
    entry = bucket.get("k")
    assert (entry.values, entry.metadata) == ([30], {"a": "1", "b": "2"})
    assert entry.ttl


@pytest.mark.parametrize("kind", ["plain", "strong", "document"])
def test_update_sets_a_ttl(db, name, kind):
    keys = db.strong(name) if kind == "strong" else db.bucket("documents" if kind == "document" else name)
    keys.update(name, dict, default={"a": 1}, ttl=3600)
    assert 0 < keys.get(name).ttl <= 3600
    keys.update(name, dict, ttl=timedelta(days=1))
    assert keys.get(name).ttl > 3600


def test_a_bucket_with_keys_gets_lww_only_with_consent(db, name):
    bucket = db.bucket(name)
    bucket.put("k", 1)
    with pytest.raises(gramme.GrammeError, match="discardSiblings"):
        bucket.configure(siblings="lww")
    assert bucket.configure(siblings="lww", discard_siblings=True)["siblings"] == "lww"
    assert bucket.configure(siblings="lww")["siblings"] == "lww"


def test_configure_takes_durations(db, name):
    configure = db.bucket(name).configure
    assert configure(ttl=3600)["ttl"] == configure(ttl=timedelta(hours=1))["ttl"] == configure(ttl="1h")["ttl"]


def test_undecodable_value_fails_only_when_it_is_accessed(db, name):
    db.bucket(name, gramme.TEXT).items("k").put("a", "not JSON")
    db.bucket(name).items("k").put("b", 1)
    bad, good = db.bucket(name).items("k").range()
    assert good.value == 1
    with pytest.raises(gramme.GrammeError, match=r"^undecodable: .*'k'.*'a'.*gramme\.BYTES"):
        _ = bad.value


@pytest.mark.parametrize("kind", ["bucket", "strong"])
def test_reads_and_updates_a_value_with_more_metadata_than_http_libraries_take_headers(db, name, kind):
    async def get():
        async with gramme.AsyncClient.from_env() as other:
            return await getattr(other, kind)(name).get("k")

    keys, metadata = getattr(db, kind)(name), {f"m{number}": "x" for number in range(150)}
    keys.put("k", 1, metadata=metadata, ttl=3600)
    keys.update("k", lambda number: number + 1)
    for entry in (keys.get("k"), asyncio.run(get())):
        assert (entry.values, entry.metadata, entry._content_type) == ([2], metadata, "application/json")
        assert entry.ttl
        assert entry.context or entry.version


@pytest.mark.parametrize("kind", [gramme.Client, gramme.AsyncClient])
def test_failed_handshake_applies_nothing_and_suggests_http(name, kind):
    endpoints = os.environ["GRAMME_ENDPOINTS"].replace("http:", "https:")
    bucket = kind(endpoints, max_attempts=1, timeout=45, attempt_timeout=45).bucket(name)
    with pytest.raises(gramme.TransportError, match="http://") as failure:
        asyncio.run(bucket.put("k", 1))
    assert failure.value.outcome == "none"


def test_batch_takes_every_kind_of_key(db, name):
    strong, items, documents = db.strong(name), db.bucket(name).items(b"\xff"), db.bucket("documents")
    batch = db.batch()
    batch.put(strong, "k", "first", if_absent=True, ttl=3600, fence=5)
    refused = batch.put(strong, "k", "second", fence=4)
    total = batch.add(strong, "n", 2**60)
    batch.put(items, b"\xfe", [1], metadata={"a": "b"})
    batch.patch(documents, name, inc={"/n": 2})
    reads = [batch.get(strong, "k"), batch.get(items, b"\xfe"), batch.get(documents, name), batch.get(strong, "none")]
    batch.send(raise_on_error=False)
    assert isinstance(refused.error, gramme.FencedError)
    assert total.value == 2**60
    assert [read.value.value for read in reads] == ["first", [1], {"n": 2}, None]
    assert reads[0].value.version == strong.get("k").version
    assert reads[1].value.metadata == {"a": "b"}
    assert {entry.key: entry.value for entry in strong.entries()} == {"k": "first", "n": 2**60}
    assert (items.count().items, items.clear(), items.count().items) == (1, 1, 0)


def test_feed_and_watch_deliver_strong_keys(db, name):
    db.strong(name).put("k", 1)
    pages = db.bucket(name).changes(start="start", strong=True, follow=False)
    assert {(change.key, change.strong, change.value) for page in pages for change in page.changes} == {("k", True, 1)}
    states = db.strong(name).watch("k")
    assert next(states).value == 1
    db.strong(name).delete("k")
    assert not next(states)


def test_block_reports_a_lost_lease(db, name):
    lock = db.lock(name, "job", ttl=3600)
    with pytest.raises(gramme.LockLostError), lock:
        with pytest.raises(RuntimeError, match="in use"), lock:
            pass
        with pytest.raises(gramme.LockHeldError):
            db.lock(name, "job", wait=0.1).acquire()
        db.strong(name).delete("job")
    with lock as lease:
        assert lease.valid
    assert not lease.wait_lost()


@pytest.mark.parametrize("follow", [lambda bucket: bucket.changes(heartbeat=60), lambda bucket: bucket.watch("k")])
def test_closing_an_async_client_ends_a_waiting_iterator(name, follow):
    async def consume(iterator):
        async for _ in iterator:
            pass

    async def main():
        async with gramme.AsyncClient.from_env() as db:
            iterator = follow(db.bucket(name))
            await anext(iterator)
            consumer = asyncio.create_task(consume(iterator))
            await db.bucket(name).get("k")
        with pytest.raises(gramme.GrammeError, match=r"^closed:"):
            await asyncio.wait_for(consumer, 40)

    asyncio.run(main())


def test_siblings_error_names_the_remedies(db, name):
    for value in (1, 2):
        db.bucket(name).put("k", value)
    with pytest.raises(gramme.SiblingsError, match=r"`update`.*lww"):
        _ = db.bucket(name).get("k").value


def test_patch_returns_the_new_values_of_fields_with_any_name(db, name):
    documents, counter = db.bucket("documents"), {gramme.path("items", "CD/~1", 7): 2}
    documents.patch(name, inc=counter, regions="each")
    assert documents.patch_and_get(name, inc=counter).value == {"items": {"CD/~1": {"7": 4}}}


@pytest.mark.parametrize("kind", ["keys", "strong", "range"])
def test_cursor_resumes_after_a_limit(db, name, kind):
    keys = {"keys": db.bucket(name), "strong": db.strong(name), "range": db.bucket(name).items("k")}[kind]
    select, batch = keys.range if kind == "range" else keys.entries, db.batch()
    for number in range(7):
        batch.put(keys, str(number), number)
    batch.send()
    everything = [entry.value for entry in select()]
    first = select(limit=3, page_size=2).page()
    rest = list(select(cursor=first.next, page_size=3).pages())
    assert [entry.value for entry in first.items] == [entry.value for entry in select(limit=3)] == everything[:3]
    assert [entry.value for page in rest for entry in page.items] == everything[3:]
    assert (sorted(everything), rest[-1].next) == (list(range(7)), None)
