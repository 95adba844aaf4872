"""The options and counts of secondary indexes."""

import json

import pytest


@pytest.mark.parametrize(("ignore_case", "members"), [(True, {"ignoreCase": True}), (False, {})])
def test_create_sends_ignore_case_only_if_it_is_set(node, ignore_case, members):
    progress = {"fields": ["/a"], "state": "ready", "readyPartitions": 1, "partitions": 1, "entersArrays": True}
    node.respond = lambda request: (201, {}, progress | members)
    with node.client() as db:
        status = db.bucket("b").index("i").create("/a", ignore_case=ignore_case)
    assert json.loads(node.requests[-1].body) == {"fields": ["/a"], **members}
    assert (status.ignore_case, status.enters_arrays, status.overflow) == (ignore_case, True, False)


def test_count_adds_up_all_pages_without_values(node):
    pages = iter([{"rows": [{}, {}], "next": "1"}, {"rows": [], "next": "2"}, {"rows": [{}]}])
    node.respond = lambda request: (200, {}, next(pages))
    with node.client() as db:
        assert db.bucket("b").index("i").count(7, start=1) == 3
    assert node.requests[-1].target.startswith("/v1/find/b/i?eq=%5B7%5D&from=1&values=false&limit=1000&cursor=2")
