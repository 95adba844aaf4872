"""The operations on one eventually consistent key, which buckets and collections share."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Unpack

from ._call import Kind
from ._codecs import V
from ._effects import Op, Response, Source, T
from ._entry import Entry, Written
from ._json import dump_json
from ._keys import Keyspace, check_delete, conditions, ttl_parameter
from ._modes import M, iteration, operation
from ._patch import Patch, patch_json
from ._update import update
from ._wire import Duration, Name, Regions, query


def _select(patching: Op[tuple[Written, Response]], result: Callable[[Written, Response], T]) -> Op[T]:
    return result(*(yield from patching))


class PlainKeys(Keyspace[M, V]):
    _kind = Kind.WRITE

    @operation
    def get(self, key: Name, *, timeout: Duration | None = None, regions: Regions | None = None) -> Op[Entry[V]]:
        """Reads a key. An absent key results in an empty entry."""
        return self._for_call(timeout, regions)._get(key)

    @iteration
    def watch(self, key: Name) -> Source[Entry[V]]:
        """Yields a key's state, and then each change. After the first state, it outlasts temporary failures."""
        return self._watch(key)

    @operation
    def put(
        self,
        key: Name,
        value: V,
        *,
        context: str | None = None,
        ttl: Duration | None = None,
        metadata: Mapping[str, str] | None = None,
        if_match: str | None = None,
        if_absent: bool = False,
        timeout: Duration | None = None,
        regions: Regions | None = None,
    ) -> Op[Written]:
        """Replaces the versions that `context` covers. Without it, a plain value becomes a sibling of the others.

        While a node fails, two puts can pass one condition and become siblings. Metadata loses the spaces around its
        values.
        """
        return self._for_call(timeout, regions)._put(
            key, value, conditions(if_match, if_absent, context), ttl, metadata
        )

    @operation
    def delete(
        self,
        key: Name,
        *,
        context: str | None = None,
        force: bool = False,
        if_match: str | None = None,
        timeout: Duration | None = None,
        regions: Regions | None = None,
    ) -> Op[Written]:
        """Deletes the versions that `context` covers or, with `force`, those that a read would return."""
        check_delete(context, force)
        keys, headers = self._for_call(timeout, regions), conditions(if_match, False, context)
        return keys._write(keys._change("DELETE", key, query({"force": context is None}), headers))

    @operation
    def update(
        self,
        key: Name,
        change: Callable[[V], V],
        *,
        default: V | None = None,
        ttl: Duration | None = None,
        timeout: Duration | None = None,
        regions: Regions | None = None,
    ) -> Op[V]:
        """Reads, resolves siblings, applies `change`, and writes and returns its result.

        After a conflict, `change` runs again. For an absent key, it receives a copy of `default`.
        Metadata is kept, and so is the TTL unless `ttl` replaces it.
        """
        return update(self._for_call(timeout, regions), key, change, default, ttl)

    @operation
    def patch(
        self,
        key: Name,
        *,
        context: str | None = None,
        ttl: Duration | None = None,
        if_match: str | None = None,
        timeout: Duration | None = None,
        regions: Regions | None = None,
        **patch: Unpack[Patch],
    ) -> Op[Written]:
        """Changes fields, counters and sets of a document, which it creates if necessary.

        The bucket needs the setting `siblings="merge"`. `ttl` applies only to a new document, or with `renew`.
        """
        headers, body = conditions(if_match, False, context), dump_json(patch_json(patch))
        patching = self._for_call(timeout, regions)._patch(key, ttl_parameter(ttl), headers, body)
        return _select(patching, lambda written, _: written)

    @operation
    def patch_and_get(
        self,
        key: Name,
        *,
        context: str | None = None,
        ttl: Duration | None = None,
        if_match: str | None = None,
        timeout: Duration | None = None,
        regions: Regions | None = None,
        **patch: Unpack[Patch],
    ) -> Op[Entry[V]]:
        """Like `patch`, but returns the new document, which may include concurrent patches."""
        headers, body = conditions(if_match, False, context), dump_json(patch_json(patch))
        patching = self._for_call(timeout, regions)._patch(key, ttl_parameter(ttl) + "returnbody=true&", headers, body)
        return _select(patching, lambda _, response: self._entry(key)._with_response(response))
