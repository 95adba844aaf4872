"""The tests of the session engine, which django_suite.py runs."""

import json
import os
import pickle
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from unittest import mock

from django.contrib.sessions.backends.base import UpdateError
from django.contrib.sessions.middleware import SessionMiddleware
from django.core.exceptions import ImproperlyConfigured
from django.core.handlers.exception import convert_exception_to_response
from django.http import HttpResponse, HttpResponseRedirect
from django.test import RequestFactory, TestCase, override_settings
from sessions_tests.tests import SessionTestsMixin

import gramme
from gramme.django.sessions import SessionStore, _Key

BUCKET = f"django-sessions-{os.urandom(4).hex()}"
YEAR = 365 * 86_400
urlpatterns = []


def stored(**attributes):
    session = SessionStore()
    session.update(attributes)
    session.save()
    return session.session_key


def loaded(key):
    session = SessionStore(key)
    session.keys()
    return session


def saving(session, **attributes):
    session.update(attributes)
    return session.save


@contextmanager
def before_write(action, number=1, *, then_crash=False):
    """Runs another request between a read and the write with this number."""
    write, writes = _Key.write, []

    def intercept(*arguments):
        writes.append(arguments)
        if len(writes) != number:
            return write(*arguments)
        action()
        result = write(*arguments)
        if then_crash:
            raise SystemExit
        return result

    with mock.patch.object(_Key, "write", intercept):
        yield


@contextmanager
def recorded_ttls():
    """Collects the TTL of the latest write of a logout, and of a live version."""
    put, ttls = gramme.Bucket.put, {}

    def record(bucket, key, value, **options):
        ttls["ended" if value.ended else "live"] = options["ttl"]
        return put(bucket, key, value, **options)

    with mock.patch.object(gramme.Bucket, "put", record):
        yield ttls


class Scenario:
    """The steps in sessions.json. Each scenario begins with a session that has the attribute `user`."""

    def __init__(self):
        self.key, self.requests = stored(user="ann"), {}

    def open(self, request):
        self.requests[request] = loaded(self.key)

    def set(self, request, attribute, length):
        self.requests[request][attribute] = "x" * length

    def remove(self, request, attribute):
        del self.requests[request][attribute]

    def save(self, request):
        # This is how Django's engines report a session that has ended.
        with suppress(UpdateError):
            self.requests[request].save()

    def logout(self, request):
        self.requests[request].flush()

    def saveAtOnce(self, *names):  # noqa: N802
        for name in names:
            self.open(name)
            self.set(name, name, 1)
        with ThreadPoolExecutor(len(names)) as threads:
            list(threads.map(self.save, names))

    def expect(self, *names):
        assert tuple(sorted(loaded(self.key).keys())) == names

    def length(self, attribute, length):
        assert len(loaded(self.key)[attribute]) == length

    def copies(self, count):
        assert len(_Key(self.key).read().values) == count


@override_settings(
    GRAMME_SESSIONS={"OPTIONS": {"bucket": BUCKET}}, SESSION_ENGINE="gramme.django.sessions", ROOT_URLCONF=__name__
)
class EngineTests(SessionTestsMixin, TestCase):
    backend = SessionStore

    def test_shared_scenarios(self):
        for name, steps in json.loads((Path(__file__).parents[2] / "conformance/sessions.json").read_text()).items():
            with self.subTest(name):
                scenario = Scenario()
                for action, *values in steps:
                    getattr(scenario, action)(*values)

    def test_300_logins_with_a_redirect_lose_none(self):
        def log_in(request):
            request.session["user"] = request.GET["user"]
            return HttpResponseRedirect("/home")

        home = SessionMiddleware(lambda request: HttpResponse(request.session.get("user")))
        for number in range(300):
            redirect = SessionMiddleware(log_in)(RequestFactory().get("/", {"user": number}))
            request = RequestFactory().get(redirect.url)
            request.COOKIES["sessionid"] = redirect.cookies["sessionid"].value
            self.assertEqual(home(request).text, str(number))

    def test_outage_is_an_error_and_keeps_the_cookie(self):
        request = RequestFactory().get("/")
        key = request.COOKIES["sessionid"] = stored(user="ann")
        serve = SessionMiddleware(convert_exception_to_response(lambda each: HttpResponse(each.session.get("user"))))
        outage = gramme.UnavailableError("too few replicas responded", "quorum-timeout")
        with mock.patch.object(gramme.Bucket, "get", side_effect=outage), self.assertLogs("django.request", "ERROR"):
            response = serve(request)
        self.assertEqual((response.status_code, dict(response.cookies)), (500, {}))
        self.assertEqual(SessionStore(key)["user"], "ann")

    def test_logout_on_full_disks_deletes_the_session(self):
        key = stored(user="ann")
        with mock.patch.object(gramme.Bucket, "put", side_effect=gramme.UnavailableError("no space", "disk-full")):
            self.assertRaises(gramme.UnavailableError, saving(loaded(key), a=1))
            self.assertEqual(SessionStore(key).load(), {"user": "ann"})
            self.assertRaises(gramme.UnavailableError, loaded(key).flush)
        self.assertEqual(SessionStore(key).load(), {})

    def test_only_owners_can_report_that_a_session_is_absent(self):
        key, get = stored(user="ann"), gramme.Bucket.get

        def from_fallbacks(bucket, name):
            return get(bucket, name if "pr=2" in bucket._read_query else "absent")

        with mock.patch.object(gramme.Bucket, "get", from_fallbacks):
            self.assertEqual(SessionStore(key).get("user"), "ann")

    def test_overtaken_save_of_a_large_session_leaves_no_sibling(self):
        key = stored(draft="x" * 40_000)
        first, second = loaded(key), loaded(key)
        with before_write(saving(first, a=1)):
            saving(second, b=2)()
        self.assertEqual(len(_Key(key).read().values), 1)
        self.assertEqual(SessionStore(key).load().keys(), {"draft", "a", "b"})

    def test_save_of_a_large_session_succeeds_although_it_is_always_overtaken(self):
        key, put = stored(draft="x" * 40_000), gramme.Bucket.put

        def overtaken(bucket, name, value, **options):
            entry = bucket.get(name)
            put(bucket, name, entry.value, context=entry.context)
            return put(bucket, name, value, **options)

        with mock.patch.object(gramme.Bucket, "put", overtaken), mock.patch("gramme.django.sessions.sleep"):
            saving(loaded(key), a=1)()
        self.assertEqual(SessionStore(key)["a"], 1)

    def test_parallel_requests_keep_each_others_attributes_and_removals(self):
        key = stored(removed=1, cart=[])
        first, second, third = loaded(key), loaded(key), loaded(key)
        del first["removed"]
        third["cart"].append("apple")
        with before_write(saving(first, a=1)):
            saving(second, b=2)()
        third.save()
        self.assertEqual(SessionStore(key).load(), {"a": 1, "b": 2, "cart": ["apple"]})

    def test_many_parallel_requests_keep_all_attributes(self):
        key = stored()
        with ThreadPoolExecutor(8) as threads:
            list(threads.map(lambda number: saving(SessionStore(key), **{str(number): 1})(), range(16)))
        self.assertEqual(len(SessionStore(key).load()), 16)

    def test_change_wins_although_its_clock_is_behind(self):
        key = stored(theme="dark")
        with mock.patch("gramme.django.sessions.time", lambda: time.time() - 60):
            with before_write(loaded(key).save):
                saving(loaded(key), theme="light")()
            self.assertEqual(SessionStore(key)["theme"], "light")

    def test_save_that_races_with_a_logout_does_not_undo_it(self):
        key = stored(user="ann")
        with before_write(loaded(key).flush), self.assertRaises(UpdateError):
            saving(loaded(key), secret=1)()
        self.assertEqual(SessionStore(key).load(), {})
        entry = _Key(key)._bucket.get(_Key(key)._name)
        self.assertEqual([record.attributes for record in entry.values], [{}])

    def test_logout_outlasts_a_concurrent_extension(self):
        key = stored(user="ann")
        with recorded_ttls() as ttls, before_write(saving(loaded(key), _session_expiry=YEAR)):
            loaded(key).flush()
        self.assertGreaterEqual(ttls["ended"], ttls["live"])
        self.assertGreater(ttls["live"], YEAR)

    def test_extension_that_crashes_after_a_logout_does_not_outlast_it(self):
        key = stored(user="ann")
        with before_write(loaded(key).flush, then_crash=True), self.assertRaises(SystemExit):
            saving(loaded(key), _session_expiry=YEAR)()
        # The logout's version expires, and leaves that of the extension.
        bucket, name = _Key(key)._bucket, _Key(key)._name
        entry = bucket.get(name)
        [survivor] = [record for record in entry.values if not record.ended]
        bucket.put(name, survivor, context=entry.context)
        with mock.patch("gramme.django.sessions.time", lambda: time.time() + 15 * 86_400):
            self.assertEqual(SessionStore(key).load(), {})

    def test_each_save_restarts_the_lifetime(self):
        key, start = stored(_session_expiry=600), time.time()
        with mock.patch("gramme.django.sessions.time", return_value=start + 500) as clock:
            loaded(key).save()
            clock.return_value = start + 1000
            self.assertTrue(self.session.exists(key))
            clock.return_value = start + 1200
            self.assertFalse(self.session.exists(key))

    def test_clear_without_a_load_removes_everything(self):
        session = SessionStore(stored(a=1))
        session.clear()
        saving(session, b=2)()
        self.assertEqual(SessionStore(session.session_key).load(), {"b": 2})

    def test_save_after_one_with_an_unknown_outcome_reverts_its_changes(self):
        session = loaded(stored(busy=False))
        lost = gramme.TransportError("no response", "transport", "unknown")
        with mock.patch.object(_Key, "confirm", side_effect=lost), self.assertRaises(gramme.TransportError):
            saving(session, busy=True, step=1)()
        del session["step"]
        saving(session, busy=False)()
        self.assertEqual(SessionStore(session.session_key).load(), {"busy": False})

    def test_session_that_the_serializer_cannot_read_is_replaced(self):
        session = SessionStore(stored(user="ann"))
        session.serializer = lambda: pickle
        with self.assertLogs("django.security.SuspiciousSession", "WARNING"):
            self.assertEqual((session.load(), session.session_key), ({}, None))

    def test_integer_name_replaces_its_stored_form(self):
        session = loaded(stored(**{"0": "old"}))
        session[0] = "new"
        session.save()
        self.assertEqual(SessionStore(session.session_key).load(), {"0": "new"})

    def test_bucket_does_not_reveal_session_keys(self):
        key = stored(user="ann")
        with gramme.Client.from_env() as db:
            entries = [(entry.key, entry.values) for entry in db.bucket(BUCKET, gramme.TEXT).entries()]
        self.assertIn("ann", str(entries))
        self.assertNotIn(key, str(entries))

    def test_rejects_unusable_settings(self):
        for params, message in ({"OPTIONS": {"bucket": "documents"}}, "siblings=merge"), ({"BUCKET": "b"}, "'BUCKET'"):
            with self.settings(GRAMME_SESSIONS=params):
                self.assertRaisesRegex(ImproperlyConfigured, message, stored)
