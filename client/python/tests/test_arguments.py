"""Settings, arguments, encodings and bounds, without a cluster."""

import json
import math
import os
import pickle
import re
import traceback
from datetime import datetime, timedelta, timezone
from pathlib import Path

import pytest

import gramme
from gramme import sortkeys


def problem(status, name, outcome="none", *, retryable=False):
    return {"type": f"https://gramme.io/problems/{name}", "status": status, "outcome": outcome, "retryable": retryable}


def test_version_is_that_of_the_release():
    pom = (Path(__file__).parents[3] / "pom.xml").read_text()
    assert gramme.__version__ == re.search("<revision>(.+)</revision>", pom)[1]


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda db: gramme.Client(""), "no endpoint"),
        (lambda db: gramme.Client("ftp://host"), "is not HOST:PORT"),
        (lambda db: gramme.Client("host:port"), "is not HOST:PORT"),
        (lambda db: gramme.Client("host", timout=1), "unknown option 'timout'"),
        (lambda db: gramme.Client("host", timeout=math.nan), "timeout is nan"),
        (lambda db: gramme.Client("host", ca="missing.crt"), "authority from missing.crt"),
        (lambda db: gramme.Client("host", ca=os.devnull), "cannot load the certificate authority"),
        (lambda db: db.bucket("b").get(7), "key must be str or bytes"),
        (lambda db: db.bucket("b").put("k", math.nan), "not JSON compliant"),
        (lambda db: db.bucket("b").put("k", 1, ttl=0), "ttl is 0"),
        (lambda db: db.bucket("b").put("k", 1, ttl="1h"), "ttl must be a number of seconds"),
        (lambda db: db.bucket("b").put("k", 1, metadata={"a": "x\r\ny: z"}), "printable ASCII"),
        (lambda db: db.bucket("b").put("k", 1, metadata={"a b": "x"}), "metadata name 'a b'"),
        (lambda db: db.bucket("b", gramme.BYTES).put("k", 7), "must produce bytes"),
        (lambda db: db.bucket("b").delete("k"), "force=True"),
        (lambda db: db.bucket("b").clear(prefix=None), "must be str or bytes"),
        (lambda db: db.bucket("b").clear(prefix=""), "prefix is empty; omit it"),
        (lambda db: db.bucket("b").items("k").clear(start="a", stop=b""), "stop is empty; omit it"),
        (lambda db: db.bucket("b").items("k").get(9), "sort key must be .*sortkeys.encode"),
        (lambda db: list(db.bucket("b").items("k").range(start=9)), "start must be .*sortkeys.encode"),
        (lambda db: db.bucket("b").items("k").count(stop=0), "stop must be .*sortkeys.encode"),
        (lambda db: db.bucket("b").count(prefix=9), "prefix must be str or bytes"),
        (lambda db: db.bucket("b").index("i").create(["/a"]), "JSON Pointers as separate arguments"),
        (lambda db: db.bucket("b").index("i").create(), "JSON Pointers as separate arguments"),
        (lambda db: db.bucket("b").items(None), "must be str or bytes"),
        (lambda db: db.bucket("b").patch("k", add={"/tags": "new"}), "must be a list"),
        (lambda db: db.bucket("b").patch("k", increment={}), "unknown argument 'increment'"),
        (lambda db: db.strong("b").add("k", 1.5), "amount must be an int"),
        (lambda db: db.bucket("b").get("k", regions="all"), "regions is 'all'"),
        (lambda db: db.bucket("b").get("k", timeout=0), "timeout is 0"),
        (lambda db: db.bucket("b").keys(limit=0), "limit is 0"),
        (lambda db: db.bucket("b").put("k", [{1: 0, "1": 0}]), "same name in JSON"),
        (lambda db: db.bucket("b").patch("k", set={"/a": {1: 0, "1": 0}}), "same name in JSON"),
        (lambda db: db.bucket("b").put("k", 1, metadata={"a": "€"}), "Latin-1"),
        (lambda db: db.bucket("b").put("k", 1, metadata={"Id": "1", "id": "2"}), "'Id' and 'id' differ only in case"),
        (lambda db: db.batch().put(db.bucket("b"), "k", 1, metadata={"Id": "1", "id": "2"}), "differ only in case"),
        (lambda db: db.batch().get(db.bucket("b", pr=2), "k"), "cannot apply pr=2"),
        (lambda db: db.bucket("b", gramme.model_codec(gramme.Count)).put("k", {}), "stores Count, not dict"),
        (lambda db: db.batch().get(db.strong("b"), "k", regions="each"), "takes no regions"),
        (lambda db: gramme.model_codec(dict), "needs the class of a dataclass"),
        (lambda db: gramme.path("items", None), "must be str or int"),
        (lambda db: gramme.Client("host", max_connections=0), "max_connections is 0"),
        (lambda db: db.lock("b", "job", ttl=0.5), "ttl is 0.5"),
        (lambda db: db.batch().get(gramme.Client("host").bucket("b"), "k"), "another client"),
        (lambda db: sortkeys.encode(datetime(2026, 1, 1)), "no time zone"),  # noqa: DTZ001
        (lambda db: sortkeys.encode(2**63), "64 bits"),
        (lambda db: sortkeys.decode("42", int), "not an encoded int"),
    ],
)
def test_rejects_a_bad_argument_without_a_request(node, call, message):
    with node.client() as db, pytest.raises((ValueError, TypeError), match=message):
        call(db)
    assert not node.requests


@pytest.mark.parametrize("content", [b"", b" \r\n", b"\xff", None])
def test_empty_or_unreadable_token_file_is_named(node, monkeypatch, tmp_path, content):
    path = tmp_path / "token"
    if content is not None:
        path.write_bytes(content)
    monkeypatch.delenv("GRAMME_TOKEN", raising=False)
    monkeypatch.setenv("GRAMME_TOKEN_FILE", str(path))
    monkeypatch.setenv("GRAMME_ENDPOINTS", node.address)
    with pytest.raises(ValueError, match=re.escape(str(path))):
        gramme.Client.from_env()


def test_401_names_the_option_and_the_variable(node):
    node.respond = lambda request: (401, {}, problem(401, "unauthenticated"))
    with node.client() as db, pytest.raises(gramme.AuthError, match="`token` or GRAMME_TOKEN"):
        db.bucket("b").get("k")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be"])
def test_reads_the_environment(node, monkeypatch, tmp_path, encoding):
    (tmp_path / "token").write_bytes("\ufeffsecret\r\n".encode(encoding))
    monkeypatch.delenv("GRAMME_TOKEN", raising=False)
    monkeypatch.setenv("GRAMME_TOKEN_FILE", str(tmp_path / "token"))
    monkeypatch.setenv("GRAMME_ENDPOINTS", f" HTTP://{node.address}/base/ ,")
    monkeypatch.setenv("GRAMME_ATTEMPT_TIMEOUT", "40s")
    with gramme.Client.from_env(timeout=timedelta(minutes=5)) as db:
        db.bucket("b").put("k", 1, ttl=timedelta(seconds=1.1))
    assert node.requests[0].target == "/base/v1/kv/b/k?ttl=1100ms&timeout=40000ms"
    assert node.requests[0].headers["Authorization"] == "Bearer secret"


def test_errors_and_reprs_omit_the_token(node):
    token = "s3" + "cret"
    node.respond = lambda request: None
    with node.client(token=token, max_attempts=1) as db:
        for call in (
            lambda: db.bucket("b").get("k"),
            lambda: node.client(token=token + "\nx"),
            lambda: gramme.Client(f"http://user:{token}@host"),
        ):
            with pytest.raises((gramme.GrammeError, ValueError)) as failure:
                call()
            assert token not in "".join(traceback.format_exception(failure.value)) + repr(db)


def test_error_keeps_its_outcome_between_processes(node):
    node.respond = lambda request: (504, {}, problem(504, "quorum-timeout", "unknown"))
    with node.client() as db, pytest.raises(gramme.UnavailableError) as failure:
        db.bucket("b").put("k", 1)
    error = pickle.loads(pickle.dumps(failure.value))
    assert (error.type, error.outcome, error.status, error.request_id) == ("quorum-timeout", "unknown", 504, "r")


@pytest.mark.parametrize(
    ("parts", "encoded"),
    [
        ((42,), b"0000000000000000042"),
        ((-1,), b"-9223372036854775807"),
        ((1.0,), b"bff0000000000000"),
        ((-1.0,), b"400fffffffffffff"),
        ((datetime(2026, 3, 1, 11, tzinfo=timezone(timedelta(hours=1))),), b"2026-03-01T10:00:00.000000000Z"),
        (("a\0\1", 7, b"\0\2"), b"a\0\2\1\0\1" + b"0000000000000000007_\0\2"),
    ],
)
def test_sort_keys_have_the_encodings_of_the_java_sdk(parts, encoded):
    assert sortkeys.encode(*parts) == encoded
    assert sortkeys.decode(encoded, *map(type, parts)) == parts


def test_session_bounds_its_keys_and_its_header(node):
    node.respond = lambda request: (200, {"Gramme-Context": f"{len(node.requests):0>1000}"}, 1)
    with node.client() as db:
        bucket = db.bucket("b", session=gramme.Session(max_keys=1))
        for _ in range(3):
            bucket.put("k", 1)
        for key in ("k", "other", "k"):
            bucket.get(key)
    assert [int(context) for context in node.requests[3].headers["Gramme-Read-After"].split(",")] == [2, 3]
    assert "Gramme-Read-After" not in node.requests[5].headers


def test_too_late_restarts_are_bounded(node):
    node.respond = lambda request: (409, {}, problem(409, "too-late"))
    with node.client() as db, pytest.raises(gramme.GrammeError, match="too-late") as failure:
        db.strong("b").add("n")
    assert failure.value.outcome == "none"
    assert [request.method for request in node.requests].count("POST") == 33


def test_batch_retries_no_operation_behind_a_later_one_on_its_key(node):
    failed = {"status": 503, "problem": problem(503, "overloaded", retryable=True)}
    responses = iter([[failed, {"status": 204}, failed], [{"status": 204}]])
    node.respond = lambda request: (200, {}, {"results": next(responses)})
    with node.client() as db:
        batch = db.batch()
        results = [batch.put(db.bucket("b"), key, 1) for key in ("a", "a", "other")]
        with pytest.raises(gramme.UnavailableError) as failure:
            batch.send()
    assert (failure.value.outcome, results[0].error.outcome) == ("partial", "none")
    assert [result.error is None for result in results] == [False, True, True]
    assert [each["key"] for each in json.loads(node.requests[1].body)["operations"]] == ["other"]


def test_batch_restarts_a_strong_change_with_the_version_of_too_late(node):
    responses = iter(
        [{"status": 409, "version": "99", "problem": problem(409, "too-late")}, {"status": 200, "sum": "1"}]
    )
    node.respond = lambda request: (200, {}, (request.body and {"results": [next(responses)]}) or None)
    with node.client() as db:
        batch = db.batch()
        total = batch.add(db.strong("b"), "n")
        batch.send()
    assert total.value == 1
    assert [json.loads(request.body)["operations"][0]["since"] for request in node.requests[1:]] == ["1", "99"]


def test_batch_resends_skipped_gets_while_it_makes_progress(node):
    served, skipped = {"status": 200, "siblings": [{"base64": "MQ=="}]}, {"status": 413}
    skipped["problem"] = problem(413, "response-too-large")
    responses = iter([[served, skipped, skipped], [served, skipped], [skipped]])
    node.respond = lambda request: (200, {}, {"results": next(responses)})
    with node.client() as db:
        batch = db.batch()
        results = [batch.get(db.bucket("b"), key) for key in "abc"]
        batch.send(raise_on_error=False)
    assert [result.error and result.error.type for result in results] == [None, None, "response-too-large"]


def test_timeout_and_regions_apply_to_every_request_of_one_call(node):
    body = {"deleted": 0, "keys": [], "rows": [], "items": [], "results": [{"status": 204}]}
    node.respond = lambda request: (200, {"ETag": "e"}, body)
    with node.client(timeout=55, attempt_timeout=55) as db:
        bucket, batch, options = db.bucket("b"), db.batch(), {"timeout": 40, "regions": "each"}
        for keys in (bucket, bucket.items("c")):
            keys.get("k", **options)
            keys.put("k", 1, **options)
            keys.delete("k", force=True, **options)
            keys.update("k", dict, **options)
            keys.patch("k", inc={"/n": 1}, **options)
            keys.patch_and_get("k", inc={"/n": 1}, **options)
            keys.clear(**options)
        assert all("regions=each" in request.target for request in node.requests)
        batch.put(bucket, "k", 1, regions="each")
        batch.send(timeout=40)
        assert b'"regions":"each"' in node.requests[-1].body
        for select in (bucket.keys, bucket.items("c").range, bucket.index("i").find):
            list(select(timeout=40))
        db.strong("b").update("k", dict, timeout=40)
        db.strong("b").delete("k", timeout=40)
        bucket.get("k")
    *limited, last = [int(re.search(r"timeout=(\d+)", each.target)[1]) for each in node.requests if "?" in each.target]
    assert max(limited) <= 40_000 < last
    assert "regions" not in node.requests[-1].target


def test_page_continues_after_short_responses_and_requests_only_its_rest(node):
    pages = iter([(["a"], "1"), ([], "2"), (["b", "c"], "3")])

    def respond(request):
        keys, cursor = next(pages)
        return 200, {}, {"keys": [{"key": key} for key in keys], "next": cursor}

    node.respond = respond
    with node.client() as db:
        assert db.bucket("b").keys(limit=3).page() == gramme.Page(["a", "b", "c"], "3")
    assert [re.search(r"limit=(\d+)", request.target)[1] for request in node.requests] == ["3", "2", "2"]


def test_health_counts_the_live_members(node):
    node.respond = lambda request: (200, {}, {"members": [{"state": "alive"}, {"state": "dead"}]})
    with node.client() as db:
        assert db.health() == gramme.Health(nodes=2, alive=1)
