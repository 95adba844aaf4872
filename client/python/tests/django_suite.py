"""Runs Django's own tests of cache backends and of sessions on the cluster in GRAMME_ENDPOINTS.

The directory `tests` of Django's source distribution must be on the path.
"""

import os
import sys
import threading

import django
from django.conf import settings
from django.core.cache import cache, caches
from django.core.exceptions import ImproperlyConfigured
from django.test import TestCase, override_settings
from django.test.runner import DiscoverRunner

import gramme

settings.configure(
    SECRET_KEY="only-for-tests",
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3"}},
    INSTALLED_APPS=["cache", "sessions_tests", "django.contrib.sessions"],
    DEFAULT_AUTO_FIELD="django.db.models.AutoField",
    USE_TZ=False,
)
django.setup()

from cache import tests as cache_tests  # noqa: E402
from django.contrib.sessions.backends.cache import SessionStore  # noqa: E402
from sessions_tests import tests as session_tests  # noqa: E402

BUCKET = f"django-{os.urandom(4).hex()}"


def with_caches(bucket, **options):
    # A cache that expires its entries never culls them, so Django's settings for that are omitted, as for Redis.
    base = {"BACKEND": "gramme.django.GrammeCache", "OPTIONS": {"bucket": bucket, **options}}
    return override_settings(CACHES=cache_tests.caches_setting_for_tests(base=base, exclude={"cull", "zero_cull"}))


class CacheTests(cache_tests.BaseCacheTests):
    def test_keys_beyond_the_limit_stay_distinct(self):
        with self.assertWarns(django.core.cache.CacheKeyWarning):
            cache.set_many({"k" * 2000 + "a": 1, "k" * 2000 + "b": 2})
            self.assertEqual(cache.get("k" * 2000 + "a"), 1)


@with_caches(BUCKET)
class LastWriterWinsTests(CacheTests, TestCase):
    @with_caches(BUCKET + "-with-siblings")
    def test_rejects_a_bucket_that_keeps_siblings(self):
        backend = caches["default"]
        self.assertRaisesRegex(ImproperlyConfigured, "siblings=lww", backend.set, "key", "value")


@with_caches(BUCKET, strong=True)
class StrongTests(CacheTests, TestCase):
    def test_concurrent_adds_and_increments_are_atomic(self):
        added = []

        def count():
            added.append(cache.add("n", 0))
            for _ in range(5):
                cache.incr("n")

        threads = [threading.Thread(target=count) for _ in range(4)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual((added.count(True), cache.get("n")), (1, 20))


@with_caches(BUCKET)
class SessionTests(session_tests.SessionTestsMixin, TestCase):
    backend = SessionStore


if __name__ == "__main__":
    with gramme.Client.from_env() as db:
        db.bucket(BUCKET).configure(siblings="lww")
    sys.exit(
        DiscoverRunner().run_tests([f"__main__.{name}Tests" for name in ("LastWriterWins", "Strong", "Session")]) > 0
    )
