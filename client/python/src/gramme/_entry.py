"""The results of reads and writes."""

from __future__ import annotations

import json
from base64 import b64decode
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Generic, TypeAlias, TypeVar

from ._codecs import Codec, V
from ._effects import Response
from ._errors import SiblingsError, UndecodableError
from ._wire import Name, parse_duration

Resolver: TypeAlias = Callable[[list[V]], V]
E = TypeVar("E", bound="Entry[Any]")


class Entry(Generic[V]):
    """The state of a key or item. It is true if the key has a value. Values are decoded on first use."""

    key: Name
    """The key, which for an item is that of its collection. A listed name is `bytes` only if it is not UTF-8."""
    sort: Name | None
    """The sort key of an item. Pass it to the methods of its collection."""
    context: str | None = None
    """Identifies the versions that were read, also for an absent key. Pass it to the next write."""
    etag: str | None = None
    """The condition `if_match` for this state."""
    version: int | None = None
    """The version of a strong key, after a get."""

    _data: Sequence[bytes] = ()
    _siblings: Sequence[Mapping[str, Any]] = ()
    _headers: Mapping[str, str] = {}
    _values: list[V] | None = None

    def __init__(self, key: Name, sort: Name | None, codec: Codec[V], resolve: Resolver[V] | None) -> None:
        self.key, self.sort, self._codec, self._resolve = key, sort, codec, resolve

    @property
    def values(self) -> list[V]:
        """All siblings; empty if the key is absent. Raises `UndecodableError` if the codec fails."""
        if self._values is None:
            try:
                self._values = [self._codec.decode(data) for data in self._data]
            except Exception as error:
                sort = "" if self.sort is None else f" with the sort key {self.sort!r}"
                raise UndecodableError(
                    f"cannot decode the value of the key {self.key!r}{sort}: {error}; "
                    "open the bucket with another codec, such as gramme.TEXT or gramme.BYTES",
                    "undecodable",
                ) from error
        return self._values

    @property
    def value(self) -> V | None:
        """The value, or `None` if the key is absent. Siblings are resolved, or raise `SiblingsError`."""
        return self._resolved() if self._data else None

    @property
    def metadata(self) -> dict[str, str]:
        """The metadata with names in lower case. Among siblings, the later write of a name wins."""
        found = {name[12:].lower(): text for name, text in self._headers.items() if name[:12].lower() == "gramme-meta-"}
        for sibling in sorted(self._siblings, key=lambda sibling: sibling["lastModified"]):
            found.update(sibling.get("metadata", {}))
        return found

    @property
    def ttl(self) -> float | None:
        """The remaining seconds at the time of a get, if the value was written with a TTL."""
        text = self._headers.get("Gramme-Ttl")
        return None if text is None else parse_duration(text, "Gramme-Ttl")

    @property
    def _content_type(self) -> str | None:
        if len(self._data) != 1:
            return None
        return self._siblings[0].get("contentType") if self._siblings else self._headers.get("Content-Type")

    def __bool__(self) -> bool:
        return bool(self._data)

    def __repr__(self) -> str:
        sort = "" if self.sort is None else f" sort={self.sort!r}"
        return f"<{type(self).__name__} key={self.key!r}{sort} values={len(self._data)}>"

    def _resolved(self) -> V:
        values = self.values
        if len(values) == 1:
            return values[0]
        if self._resolve is None:
            raise SiblingsError(
                f"the key {self.key!r} has {len(values)} concurrent values; read `values`, or open the bucket with "
                "`resolve`. To avoid them, change keys with `update` instead of `put`, or let the last write win with "
                'the bucket\'s `configure(siblings="lww")`',
                "siblings",
            )
        return self._resolve(list(values))

    def _with_response(self: E, response: Response) -> E:
        if response.status == 300:
            self._with_json(json.loads(response.body))
        elif response.status == 200:
            self._data = (response.body,)
        headers = self._headers = response.headers
        self.context, self.etag = headers.get("Gramme-Context"), headers.get("ETag")
        if self.context is None and (version := headers.get("Gramme-Version")):
            self.version = int(version)
        return self

    def _with_json(self: E, member: Mapping[str, Any]) -> E:
        self._siblings = member.get("siblings", ())
        self._data = [b64decode(sibling["base64"]) for sibling in self._siblings]
        self.context, self.etag = member.get("context"), member.get("etag")
        if "version" in member:
            self.version = int(member["version"])
        if "ttl" in member:
            self._headers = {"Gramme-Ttl": member["ttl"]}
        return self


@dataclass(slots=True)
class Written:
    """The result of a change."""

    context: str | None
    """The context for the next write of a plain key, item or document."""
    etag: str | None
    """The condition `if_match` for the new state."""
    version: int | None
    """The new version of a strong key."""


@dataclass(frozen=True)
class Count:
    """The number of plain keys and items, and their approximate size on one replica."""

    keys: int
    items: int
    bytes: int
