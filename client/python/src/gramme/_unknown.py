"""Keeps the JSON fields that a codec does not see through an update."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from ._aliases import with_read_names
from ._codecs import Codec
from ._json import ExactJson
from ._models import ModelCodec


class UnknownFields:
    """Combines the encoded result of an update with the stored values that it replaces."""

    def __init__(self, codec: Codec[Any], exact: ExactJson, stored: Sequence[bytes], data: bytes) -> None:
        self._codec, self._json, self._stored, self._data = codec, exact, stored, data

    def in_document(self) -> Any:
        """Returns the new JSON without unchanged defaults, which could overwrite a concurrent patch."""
        value = self._restored(omits_defaults=True)
        return value if self._is_read_correctly(value) else self.in_value()

    def in_value(self) -> Any:
        """Returns the new JSON."""
        value, new = self._restored(omits_defaults=False), self._new()
        if self._is_read_correctly(value):
            return value
        # A model may read a field under a former name, which must not override the new value.
        unknown = [(parent, name, parent.pop(name)) for parent, name in list(_surplus(value, new))]
        for parent, name, member in unknown:
            parent[name] = member
            if not self._is_read_correctly(value):
                del parent[name]
        return value if self._is_read_correctly(value) else self._json.load(self._data)

    def _new(self) -> Any:
        return self._named_like(self._data, self._stored[0]) if self._stored else self._json.load(self._data)

    def _named_like(self, data: bytes, stored: bytes) -> Any:
        value = self._json.load(data)
        if not isinstance(self._codec, ModelCodec):
            return value
        return with_read_names(self._codec.decode(data), value, self._json.load(stored))

    def _is_read_correctly(self, value: Any) -> bool:
        return not isinstance(self._codec, ModelCodec) or self._codec._reads_alike(self._json.dump(value), self._data)

    def _restored(self, *, omits_defaults: bool) -> Any:
        load, dump = self._json.load, self._json.dump

        def restore(stored: Any, known: Any, new: Any) -> Any:
            """Adds the members of `stored` that `known` lacks. Unchanged members keep their stored form."""
            if not all(isinstance(each, dict) for each in (stored, known, new)):
                return stored if dump(known) == dump(new) else new
            members = {name: member for name, member in stored.items() if name not in known}
            for name, member in new.items():
                if name in known and name in stored:
                    members[name] = restore(stored[name], known[name], member)
                elif not (omits_defaults and name in known and dump(known[name]) == dump(member)):
                    members[name] = member
            return members

        value = self._new()
        for stored in self._stored:
            known = self._named_like(self._codec.encode(self._codec.decode(stored)), stored)
            value = restore(load(stored), known, value)
        return value


def _surplus(value: Any, other: Any) -> Iterator[tuple[dict[str, Any], str]]:
    """Yields the parent and the name of each member that `other` lacks."""
    if isinstance(value, dict) and isinstance(other, dict):
        for name, member in value.items():
            yield from _surplus(member, other[name]) if name in other else [(value, name)]
