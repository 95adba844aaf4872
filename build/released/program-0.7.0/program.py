"""Uses the APIs that release 0.7.0 added to the Python client. Raises if the client behaves differently."""

import json
from urllib.request import ProxyHandler, build_opener

import pytest

import gramme
from gramme.testing import local_node

calls: list[gramme.Report] = []
attempts: list[gramme.Report] = []

with local_node() as endpoint:
    with build_opener(ProxyHandler({})).open(f"{endpoint}/v1/ring", timeout=60) as ring:
        cluster_id = json.load(ring)["cluster"]
    with gramme.Client(
        endpoint,
        timeout=60,
        attempt_timeout=60,
        cluster_id=cluster_id,
        zone="a",
        discovery=True,
        on_call=calls.append,
        on_attempt=attempts.append,
    ) as db:
        counts = db.bucket("counts")
        counts.update("a", lambda count: count + 1, default=0)
        assert counts.get("a").value == 1
        assert (calls[-1].operation, calls[-1].bucket, calls[-1].status) == ("GET kv", "counts", 200)
        assert len(attempts) >= len(calls)
        counts.configure(state="closed")
        with pytest.raises(gramme.InvalidRequestError) as refusal:
            counts.get("a")
        assert refusal.value.type == "bucket-closed"
        assert calls[-1].error is refusal.value
