"""Runs the guide's samples, which `check` has extracted to guide.py, and checks their results."""

from importlib import import_module

import guide
from django.conf import settings
from django.core.cache import cache

import gramme

assert guide.cart == ["apple", "pear"]
assert guide.found == ["alice"]
assert guide.alive
assert guide.post["votes"]["yes/no"]
assert ([row.key for row in guide.page.items], guide.page.next) == (["42"], None)
assert guide.newest_first == [(10, "message 10"), (9, "message 9")]
assert guide.outcome == "none"
assert guide.copy["alice"] == [["apple", "pear"]]

with gramme.Client.from_env() as db:
    db.bucket("django-cache").configure(siblings="lww")
settings.configure(CACHES=guide.CACHES, GRAMME_SESSIONS=guide.GRAMME_SESSIONS)
cache.set("greeting", "hello")
assert cache.get("greeting") == "hello"
session = import_module(guide.SESSION_ENGINE).SessionStore()
session["user"] = "ann"
session.save()
assert type(session)(session.session_key)["user"] == "ann"
