"""Runs Django's own tests of cache backends and of sessions on the cluster in GRAMME_ENDPOINTS.

The directory `tests` of Django's source distribution must be on the path. Arguments select tests.
"""

import os
import pickle
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from unittest import mock

import django
from django.conf import settings
from django.core.cache import cache, caches
from django.core.exceptions import ImproperlyConfigured
from django.test import TestCase, override_settings
from django.test.runner import DiscoverRunner

import gramme
from gramme.django import GrammeCache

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


@contextmanager
def simulated_time():
    """Makes each second of a timeout last an hour, and makes `sleep` shorten the stored TTLs by as much."""
    ttl_of = GrammeCache._ttl

    def stretched_ttl(backend, timeout):
        ttl = ttl_of(backend, timeout)
        return ttl and ttl * 3600

    def sleep(seconds):
        bucket = cache._bucket
        for entry in map(bucket.get, list(bucket.keys())):
            if entry.ttl is not None and entry.ttl > seconds * 3600:
                bucket.put(entry.key, entry.value, ttl=entry.ttl - seconds * 3600)
            elif entry.ttl is not None:
                cache._remove([entry.key])

    with mock.patch.object(GrammeCache, "_ttl", stretched_ttl), mock.patch.object(cache_tests, "time", sleep=sleep):
        yield


class CacheTests(cache_tests.BaseCacheTests):
    # In real time, these two need three requests to finish within a second. Other tests cover real expiry.
    test_touch = simulated_time()(cache_tests.BaseCacheTests.test_touch)
    test_forever_timeout = simulated_time()(cache_tests.BaseCacheTests.test_forever_timeout)

    def test_keys_beyond_the_limit_stay_distinct(self):
        with self.assertWarns(django.core.cache.CacheKeyWarning):
            cache.set_many({"k" * 2000 + "a": 1, "k" * 2000 + "b": 2})
            self.assertEqual(cache.get("k" * 2000 + "a"), 1)

    def test_value_above_the_limit_removes_the_old_one_and_is_logged(self):
        for size in (1_100_000, 17_000_000):
            large = bytes(size)
            cache.set_many({"single": "old", "many": "old"})
            with self.assertLogs("gramme", "WARNING") as logs:
                cache.set("single", large)
                self.assertEqual(cache.set_many({"many": large, "small": 1}), ["many"])
                self.assertFalse(cache.add("added", large))
            self.assertEqual(cache.get_many(["single", "many", "small", "added"]), {"small": 1})
            self.assertEqual(len(logs.output), 3)

    def test_any_failed_write_removes_the_old_value(self):
        outage = gramme.UnavailableError("too few replicas responded", "quorum-timeout", "unknown")
        cache.set_many(dict.fromkeys("abc", "old"))
        with self.assertLogs("gramme", "WARNING"):
            self.assertRaises(pickle.PickleError, cache.set, "a", cache_tests.Unpicklable())
            self.assertRaises(pickle.PickleError, cache.set_many, {"b": cache_tests.Unpicklable()})
            with mock.patch.object(cache._bucket, "put", side_effect=outage):
                self.assertRaises(gramme.UnavailableError, cache.set, "c", "new")
        self.assertEqual(cache.get_many("abc"), {})


@with_caches(BUCKET)
class LastWriterWinsTests(CacheTests, TestCase):
    @with_caches(BUCKET + "-with-siblings")
    def test_rejects_a_bucket_that_keeps_siblings(self):
        backend = caches["default"]
        self.assertRaisesRegex(ImproperlyConfigured, "siblings=lww", backend.set, "key", "value")

    @with_caches("documents")
    def test_advises_another_bucket_than_one_of_documents(self):
        self.assertRaisesRegex(ImproperlyConfigured, "another bucket", caches["default"].get, "key")

    def test_location_replaces_only_the_endpoints(self):
        with mock.patch.dict(os.environ):
            backend = GrammeCache(os.environ.pop("GRAMME_ENDPOINTS"), {"OPTIONS": {"bucket": BUCKET}})
        self.assertEqual(backend.get_or_set("key", "value"), "value")

    def test_failed_read_is_logged_before_the_cache_engine_hides_it(self):
        outage = gramme.UnavailableError("too few replicas responded", "quorum-timeout")
        with mock.patch.object(cache._bucket, "get", side_effect=outage), self.assertLogs("gramme", "WARNING"):
            SessionStore("a-session-key").load()

    def test_threads_do_not_wait_for_each_other_to_check_the_bucket(self):
        both = threading.Barrier(2, timeout=30)

        def check(client, name):
            both.wait()
            return client.bucket(name)

        def get_with_own_backend(key):
            return cache.get(key)

        with mock.patch("gramme.django._cache._lww_bucket", check), ThreadPoolExecutor(2) as threads:
            self.assertEqual(list(threads.map(get_with_own_backend, "ab")), [None, None])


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
    labels = [f"__main__.{name}Tests" for name in ("LastWriterWins", "Strong", "Session")] + ["django_sessions"]
    sys.exit(DiscoverRunner().run_tests(sys.argv[1:] or labels) > 0)
