"""A cache backend for Django, on a last-writer-wins bucket or on strong keys."""

from __future__ import annotations

import functools
import hashlib
import pickle
from collections.abc import Iterable, Mapping
from typing import Any

from asgiref.sync import sync_to_async
from django.core.cache.backends.base import DEFAULT_TIMEOUT, BaseCache
from django.core.exceptions import ImproperlyConfigured

from .._bucket import Bucket
from .._client import Client
from .._codecs import Codec
from .._endpoints import LOG
from .._errors import GrammeError, KeyNotFoundError, PreconditionFailedError
from .._strong import StrongBucket
from ._connection import MAX_TTL_SECONDS, connect, options_in

_MAX_KEY_BYTES = 1024
_TOUCH_TRIES = 10
_PICKLE: Codec[Any] = Codec(pickle.dumps, pickle.loads)


@functools.cache
def _lww_bucket(client: Client, name: str) -> Bucket[Any]:
    bucket = client.bucket(name, _PICKLE)
    siblings = bucket.settings().get("siblings")
    if siblings == "merge":
        raise ImproperlyConfigured(
            f"the cache's bucket {name!r} holds documents; set the option `bucket` to another bucket"
        )
    if siblings != "lww":
        raise ImproperlyConfigured(
            f"the cache's bucket {name!r} is not last-writer-wins; run `gramme bucket set {name} siblings=lww`, "
            "or set the option `strong`"
        )
    return bucket


def _is_too_large(error: Exception) -> bool:
    return isinstance(error, GrammeError) and error.type == "value-too-large"


class GrammeCache(BaseCache):
    """Stores pickled values in a bucket of its own.

    `LOCATION` has the endpoints, and `OPTIONS` has `bucket`, `strong` and the client's options. Both override the
    `GRAMME_*` variables. Only with `strong` are `add`, `incr` and `decr` atomic.
    """

    def __init__(self, location: str | Iterable[str], params: dict[str, Any]) -> None:
        super().__init__(params)
        options = options_in(params)
        self._name = options.pop("bucket", "django-cache")
        self._strong = options.pop("strong", False)
        self._client = connect(location, options, "the Gramme cache")

    @functools.cached_property
    def _bucket(self) -> Bucket[Any] | StrongBucket[Any]:
        return self._client.strong(self._name, _PICKLE) if self._strong else _lww_bucket(self._client, self._name)

    def _key(self, key: Any, version: int | None) -> bytes:
        name = self.make_and_validate_key(key, version).encode(errors="surrogatepass")
        return name if len(name) <= _MAX_KEY_BYTES else b"sha256:" + hashlib.sha256(name).hexdigest().encode()

    def _ttl(self, timeout: Any) -> float | None:
        """Returns `None` for a value that never expires, and 0 for one that has expired already."""
        seconds = self.default_timeout if timeout is DEFAULT_TIMEOUT else timeout
        if seconds is None or seconds > MAX_TTL_SECONDS:
            return None
        return float(seconds) if seconds >= 0.001 else 0

    def _remove(self, keys: Iterable[str | bytes]) -> None:
        batch = self._client.batch()
        for key in keys:
            batch.delete(self._bucket, key, force=True)
        batch.send()

    def _discard_old(self, keys: list[bytes], error: Exception) -> bool:
        """Deletes the values that a failed write should have replaced, and returns whether they are gone."""
        LOG.warning(
            "cannot store %d of the values in the cache %r: %s", len(keys), self._name, str(error) or repr(error)
        )
        try:
            self._remove(keys)
        except GrammeError as failure:
            LOG.error("the cache %r may still return their old values: %s", self._name, failure)
            return False
        return True

    def get(self, key: Any, default: Any = None, version: int | None = None) -> Any:
        try:
            entry = self._bucket.get(self._key(key, version))
        except GrammeError as error:
            # Django's cache-based session engine swallows the error, and logs the user out.
            LOG.warning("cannot read from the cache %r: %s", self._name, error)
            raise
        return entry.value if entry else default

    def has_key(self, key: Any, version: int | None = None) -> bool:
        return bool(self._bucket.get(self._key(key, version)))

    def set(self, key: Any, value: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> None:
        name, ttl = self._key(key, version), self._ttl(timeout)
        if ttl == 0:
            self._remove([name])
            return
        bucket = self._bucket
        try:
            bucket.put(name, value, ttl=ttl)
        except Exception as error:
            if not (self._discard_old([name], error) and _is_too_large(error)):
                raise

    def add(self, key: Any, value: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        name, ttl = self._key(key, version), self._ttl(timeout)
        if ttl == 0:
            return not self._bucket.get(name)
        try:
            self._bucket.put(name, value, ttl=ttl, if_absent=True)
        except GrammeError as error:
            if _is_too_large(error):
                LOG.warning("cannot add a value to the cache %r: %s", self._name, error)
            elif not isinstance(error, PreconditionFailedError) or error.outcome != "none":
                raise
            return False
        return True

    def touch(self, key: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        name, ttl = self._key(key, version), self._ttl(timeout)
        if ttl == 0:
            return self.delete(key, version)
        tries = 0
        while entry := self._bucket.get(name):
            try:
                self._bucket.put(name, entry.value, ttl=ttl, if_match=entry.etag)
            except PreconditionFailedError:
                tries += 1
                if tries == _TOUCH_TRIES:
                    raise
            else:
                return True
        return False

    def delete(self, key: Any, version: int | None = None) -> bool:
        name = self._key(key, version)
        existed = bool(self._bucket.get(name))
        self._remove([name])
        return existed

    def incr(self, key: Any, delta: int = 1, version: int | None = None) -> int:
        try:
            total: int = self._bucket.update(self._key(key, version), lambda value: value + delta)
        except KeyNotFoundError:
            raise ValueError(f"Key '{key}' not found") from None
        return total

    def get_many(self, keys: Iterable[Any], version: int | None = None) -> dict[Any, Any]:
        batch = self._client.batch()
        results = {key: batch.get(self._bucket, self._key(key, version)) for key in keys}
        batch.send()
        return {key: result.value.value for key, result in results.items() if result.value}

    def set_many(
        self, data: Mapping[Any, Any], timeout: Any = DEFAULT_TIMEOUT, version: int | None = None
    ) -> list[Any]:
        batch, ttl = self._client.batch(), self._ttl(timeout)
        if ttl == 0:
            self.delete_many(data, version)
            return []
        bucket, names = self._bucket, {key: self._key(key, version) for key in data}
        try:
            results = {key: batch.put(bucket, name, data[key], ttl=ttl) for key, name in names.items()}
        except Exception as error:
            self._discard_old(list(names.values()), error)
            raise
        batch.send(raise_on_error=False)
        errors = {key: result.error for key, result in results.items() if result.error}
        if errors:
            self._discard_old([names[key] for key in errors], next(iter(errors.values())))
        return list(errors)

    def delete_many(self, keys: Iterable[Any], version: int | None = None) -> None:
        self._remove(self._key(key, version) for key in keys)

    def clear(self) -> None:
        if self._strong:
            self._remove(self._bucket.keys())
        else:
            _lww_bucket(self._client, self._name).clear()

    # Django's defaults for these four would neither batch nor be atomic.

    async def aincr(self, key: Any, delta: int = 1, version: int | None = None) -> int:
        return await sync_to_async(self.incr)(key, delta, version)

    async def aget_many(self, keys: Iterable[Any], version: int | None = None) -> dict[Any, Any]:
        return await sync_to_async(self.get_many)(keys, version)

    async def aset_many(
        self,
        data: Mapping[Any, Any],
        timeout: Any = DEFAULT_TIMEOUT,  # noqa: ASYNC109 (Django's name for the TTL)
        version: int | None = None,
    ) -> list[Any]:
        return await sync_to_async(self.set_many)(data, timeout, version)

    async def adelete_many(self, keys: Iterable[Any], version: int | None = None) -> None:
        await sync_to_async(self.delete_many)(keys, version)
