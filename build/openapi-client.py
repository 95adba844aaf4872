"""Tests a node through the client that build/check-openapi generates. Arguments: the data URL and the admin URL."""

import sys

from gramme_client import ApiClient, ApiException, Configuration
from gramme_client.api import CollectionsApi, HealthApi, RingApi, ValuesApi

passed = 0


def check(description, actual, expected):
    global passed
    if actual != expected:
        sys.exit(f"{description}: {actual!r} instead of {expected!r}")
    passed += 1


values = ValuesApi(ApiClient(Configuration(host=sys.argv[1])))
value = bytes(range(256)) + "café".encode()

written = values.put_with_http_info("files", "a/b café", value)
check("write", written.status_code, 204)
read = values.get_with_http_info("files", "a/b café")
check("the value read", bytes(read.data), value)
check("its type", read.headers["Content-Type"], "application/octet-stream")
# A node that has just started can run out of time for a page, and return only a cursor.
pages = [values.list("files")]
while pages[-1].next:
    pages.append(values.list("files", cursor=pages[-1].next))
check("the list", [entry.key for page in pages for entry in page.keys], ["a/b café"])

context = read.headers["Gramme-Context"]
values.put("files", "a/b café", b"second", gramme_context=context, _content_type="text/plain")
changed = values.get_with_http_info("files", "a/b café")
check("the second value", bytes(changed.data), b"second")
check("its type", changed.headers["Content-Type"], "text/plain")

try:
    values.delete("files", "a/b café")
    check("a delete without context", "done", "refused")
except ApiException as error:
    check("a delete without context", error.status, 428)
values.delete("files", "a/b café", gramme_context=changed.headers["Gramme-Context"])
try:
    values.get("files", "a/b café")
    check("a read after the delete", "a value", "404")
except ApiException as missing:
    check("a read after the delete", missing.status, 404)

items = CollectionsApi(ApiClient(Configuration(host=sys.argv[1])))
for sort in ["a", "b/1 café", "b/2+", "b/3", "c"]:
    items.put_item("chat", "room 7", sort, sort.encode(), _content_type="text/plain")
check("an item", bytes(items.get_item("chat", "room 7", "b/2+")), b"b/2+")
first = items.range("chat", "room 7", prefix="b/", reverse=True, limit=2)
check("the first page of a range", [entry.sort for entry in first.items], ["b/3", "b/2+"])
last = items.range("chat", "room 7", prefix="b/", reverse=True, cursor=first.next)
check("its last page", ([entry.siblings[0].text for entry in last.items], last.next), (["b/1 café"], None))
check("a count between bounds", items.count_items("chat", "room 7", var_from="b/2+", to="c").items, 2)
check("a clear", items.clear_items("chat", "room 7", prefix="b/").deleted, 3)
check("the remaining items", [entry.sort for entry in items.range("chat", "room 7", values=False).items], ["a", "c"])

check("the ring", len(RingApi(ApiClient(Configuration(host=sys.argv[1]))).ring().members), 1)
check("health", HealthApi(ApiClient(Configuration(host=sys.argv[2]))).ready_with_http_info().status_code, 200)
print(f"openapi.yaml: {passed} passed, 0 failed")
