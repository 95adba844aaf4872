"""Relies on what release 0.8.0 changed in the Python client. Raises if the client behaves differently."""

import gramme
from gramme.testing import local_node

calls: list[gramme.Report] = []

with local_node() as endpoint, gramme.Client(endpoint, timeout=60, attempt_timeout=60, on_call=calls.append) as db:
    carts = db.bucket("carts")
    carts.put("ann", "apples")
    batch = db.batch()
    batch.put(carts, "bob", "pears")
    batch.put(carts, "ann", "plums", if_absent=True)
    bob, ann = batch.send(raise_on_error=False)
    assert bob.error is None
    assert isinstance(ann.error, gramme.PreconditionFailedError)
    assert (calls[-1].operation, calls[-1].status) == ("POST batch", 200)
    assert isinstance(calls[-1].error, gramme.PreconditionFailedError)
    assert carts.get("ann").value == "apples"
