"""Runs the guide's samples, which `check` has extracted to guide.py, and checks their results."""

import guide
from django.conf import settings
from django.core.cache import cache

import gramme

assert guide.cart == ["apple", "pear"]
assert guide.found == ["alice"]
assert guide.written_by_ann == ["42"]
assert guide.newest_first == [(10, "message 10"), (9, "message 9")]
assert guide.outcome == "none"
assert guide.copy["alice"] == [["apple", "pear"]]

with gramme.Client.from_env() as db:
    db.bucket("django-cache").configure(siblings="lww")
settings.configure(CACHES=guide.CACHES, SESSION_ENGINE=guide.SESSION_ENGINE)
cache.set("greeting", "hello")
assert cache.get("greeting") == "hello"
