"""A session engine for Django: `SESSION_ENGINE = "gramme.django.sessions"`.

A session is one key, named by the hash of the session key. A save applies the request's changes to a fresh read and
writes with that read's context, so concurrent saves become siblings, which the next reader merges. A logout is a
version too, and wins the merge.

A logout or a removed attribute must therefore not expire before a concurrent version. Each version's TTL covers the
longest lifetime that the session has had. A request that wants a longer one first announces it in a write that changes
nothing else, and reads again. A request that stores a change reads afterwards, and writes again if it finds a longer
lifetime. Both write before they read, so at least one of them sees the other.
"""

from __future__ import annotations

import functools
import hashlib
import logging
import math
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from time import sleep, time
from typing import Any

from django.conf import settings
from django.contrib.sessions.backends.base import VALID_KEY_CHARS, CreateError, SessionBase, UpdateError
from django.core.exceptions import ImproperlyConfigured
from django.utils import timezone
from django.utils.crypto import get_random_string

from .._bucket import Bucket
from .._call import backoff
from .._client import Client
from .._entry import Entry
from .._errors import ConflictError, GrammeError, PreconditionFailedError, UnavailableError
from ._connection import MAX_TTL_SECONDS, connect, options_in
from ._record import CODEC, Record

__all__ = ["SessionStore"]

_TTL_MARGIN_SECONDS = 3600
"""Allows for clock skew, slow requests and partitions."""
_TRIES = 20
_LARGE_SESSION_CHARACTERS = 32_768
_CONDITIONAL_TRIES = 10
"""A node rewrites all siblings with each write, so saves of a large session first try to avoid creating one."""
_UNCERTAIN = ""
"""Differs from every serialized attribute, so that the next save stores or removes it."""


@functools.cache
def _checked_bucket(client: Client, name: str) -> Bucket[Record]:
    bucket = client.bucket(name, CODEC, resolve=Record.merge)
    if (siblings := bucket.settings().get("siblings")) in ("lww", "merge"):
        raise ImproperlyConfigured(
            f"the sessions' bucket {name!r} has siblings={siblings}, which could undo a logout; "
            "set the option `bucket` in GRAMME_SESSIONS to a bucket that keeps siblings"
        )
    return bucket


def _tries() -> Iterator[int]:
    yield from range(_TRIES)
    raise UnavailableError("too many requests are changing the session at once", "conflict", "unknown", retryable=True)


class _Key:
    """The reads and writes of one session."""

    def __init__(self, session_key: str) -> None:
        params = getattr(settings, "GRAMME_SESSIONS", {})
        for name in params.keys() - {"LOCATION", "OPTIONS"}:
            raise ImproperlyConfigured(f"GRAMME_SESSIONS has the unknown entry {name!r}; it takes LOCATION and OPTIONS")
        options = options_in(params)
        self._bucket_name = options.pop("bucket", "django-sessions")
        self._client = connect(params.get("LOCATION", ""), options, "GRAMME_SESSIONS")
        self._bucket = _checked_bucket(self._client, self._bucket_name)
        self._name = hashlib.sha256(session_key.encode(errors="surrogatepass")).hexdigest()

    def read(self, *, is_expected: bool = True) -> Entry[Record]:
        entry = self._bucket.get(self._name)
        if not entry and is_expected:
            # Fallbacks lack the session while they stand in for its owners, and that is no logout.
            majority = self._bucket.settings()["n"] // 2 + 1
            owners = self._client.bucket(self._bucket_name, CODEC, resolve=Record.merge, r=majority, pr=majority)
            entry = owners.get(self._name)
        if len(entry.values) > 1 and (record := entry.value) and record.ended:
            # Replaces late saves, which have attributes and may outlive the logout. The next read tries again.
            with suppress(GrammeError):
                self.write(record, entry)
        return entry

    def write(self, record: Record, read: Entry[Record], if_match: str | None = None) -> bool:
        """Returns `False` if the condition fails or the key has too many siblings, which a new read resolves."""
        ttl = min(record.longest + _TTL_MARGIN_SECONDS, MAX_TTL_SECONDS)
        try:
            self._bucket.put(self._name, record, context=read.context, ttl=ttl, if_match=if_match)
        except ConflictError, PreconditionFailedError:
            return False
        except UnavailableError as error:
            if error.type == "disk-full" and record.ended and read.value and not read.value.ended:
                # Full disks accept deletes. The error stays, because a request in flight could undo this logout.
                with suppress(GrammeError):
                    self._bucket.delete(self._name, context=read.context)
            raise
        return True

    def confirm(self, written: Record) -> Record:
        """Makes a change last as long as all concurrent versions, and returns their merge."""
        for _ in _tries():
            entry = self.read()
            merged = entry.value or written
            if merged.longest <= written.longest:
                break
            if self.write(merged, entry):
                written = merged
        return merged


class SessionStore(SessionBase):
    """Raises `GrammeError` during an outage, so that Django responds with an error and keeps the cookie.

    The optional setting `GRAMME_SESSIONS` has `LOCATION` and `OPTIONS`, like a cache's settings.
    """

    _seen: dict[str, str] | None = None
    """The serialized attributes that this request has loaded or saved."""

    def load(self) -> dict[str, Any]:
        data = self._valid_data(self.session_key)
        if data is None:
            self._session_key = None
        self._seen = self._serialize(data or {})
        return data or {}

    def exists(self, session_key: str) -> bool:
        return self._valid_data(session_key) is not None

    def create(self) -> None:
        # The key has 165 random bits, and a new session must not depend on the owners that `exists` asks.
        self._session_key = get_random_string(32, VALID_KEY_CHARS)
        self.save(must_create=True)
        self.modified = True

    def save(self, must_create: bool = False) -> None:
        texts = self._serialize(self._get_session(no_load=must_create))  # type: ignore[attr-defined]
        if self.session_key is None:
            return self.create()
        key, lifetime = _Key(self.session_key), max(0, math.ceil(self.get_expiry_age()))
        if must_create:
            entry = key.read(is_expected=False)
            if entry or not key.write(Record(0, lifetime).changed({}, texts, time()), entry):
                raise CreateError
        else:
            self._update(key, texts, lifetime)
        self._seen = texts
        return None

    def delete(self, session_key: str | None = None) -> None:
        if not (session_key := self.session_key if session_key is None else session_key):
            return
        key = _Key(session_key)
        for _ in _tries():
            entry = key.read()
            if not (record := entry.value):
                return
            # Writes even if the session has ended, because a failed logout may have reached too few replicas.
            if key.write(ended := replace(record, ended=True, attributes={}), entry):
                key.confirm(ended)
                return

    @classmethod
    def clear_expired(cls) -> None:
        """Does nothing, because sessions expire by their TTL."""

    def _update(self, key: _Key, texts: dict[str, str], lifetime: int) -> None:
        for tries in _tries():
            now, entry = time(), key.read()
            record = entry.value
            # The session may expire during a request, but not so long before that a logout could have expired too.
            if not record or record.ended or now > record.saved + record.longest + _TTL_MARGIN_SECONDS / 2:
                raise UpdateError
            if lifetime > record.longest:
                key.write(replace(record, longest=lifetime), entry)
                continue
            # After a `clear` without a load, the request removes everything.
            seen = record.texts() if self._seen is None else self._seen
            changed = record.changed(seen, texts, now)
            # A write that fails may still be applied.
            self._seen = {
                name: texts[name] if seen.get(name) == texts.get(name) else _UNCERTAIN for name in seen | texts
            }
            is_large = sum(map(len, changed.texts().values())) > _LARGE_SESSION_CHARACTERS
            if key.write(changed, entry, entry.etag if is_large and tries < _CONDITIONAL_TRIES else None):
                if seen != texts and key.confirm(changed).ended:
                    raise UpdateError
                return
            sleep(backoff(tries + 1, first=0.05, longest=0.5))

    def _valid_data(self, session_key: str | None) -> dict[str, Any] | None:
        record = _Key(session_key).read().value if session_key else None
        if not record or record.ended:
            return None
        data: dict[str, Any] = {}
        serializer = self.serializer()
        try:
            for text in record.texts().values():
                data |= serializer.loads(text.encode("latin-1"))
        except Exception as error:
            # An error would recur on each of the user's requests, including the logout.
            log = logging.getLogger("django.security.SuspiciousSession")
            log.warning("ignoring a session that SESSION_SERIALIZER cannot read: %s", type(error).__name__)
            return None
        idle = time() - record.saved
        saved_at = timezone.now() - timedelta(seconds=idle)
        lifetime = self.get_expiry_age(modification=saved_at, expiry=data.get("_session_expiry"))
        return data if idle < min(lifetime, record.longest) else None

    def _serialize(self, data: dict[Any, Any]) -> dict[str, str]:
        serializer, texts = self.serializer(), {}
        for name, value in data.items():
            serialized = serializer.dumps({name: value})
            # The serializer may convert the name, as JSON does with an integer.
            [stored] = [name] if isinstance(name, str) else serializer.loads(serialized)
            texts[stored if isinstance(stored, str) else f"\0{stored!r}"] = serialized.decode("latin-1")
        return texts
