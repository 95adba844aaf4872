"""The stored state of a session, and the merge of concurrent versions."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import TypeAlias

from .._codecs import JSON, Codec
from .._json import dump_json

Change: TypeAlias = tuple[int, str]
_REMOVED = ""
_TOMBSTONE_MILLIS = 86_400_000


@dataclass(frozen=True)
class Record:
    """In any order of merging, the latest change of each attribute wins, and an ended session stays ended."""

    saved: float
    """The time of the last save, in seconds since the epoch."""
    longest: int
    """The longest lifetime in seconds that the session has had or that a request has announced. It sets the TTL."""
    ended: bool = False
    attributes: Mapping[str, Change] = field(default_factory=dict)
    """The time of each attribute's last change in milliseconds, and its serialized form, which is empty if removed."""

    @staticmethod
    def merge(siblings: list[Record]) -> Record:
        ended = any(sibling.ended for sibling in siblings)
        attributes: dict[str, Change] = {}
        for sibling in () if ended else siblings:
            for name, change in sibling.attributes.items():
                attributes[name] = max(change, attributes.get(name, change))
        return Record(max(each.saved for each in siblings), max(each.longest for each in siblings), ended, attributes)

    def texts(self) -> dict[str, str]:
        return {name: text for name, (_, text) in self.attributes.items() if text != _REMOVED}

    def changed(self, before: Mapping[str, str], after: Mapping[str, str], now: float) -> Record:
        """Applies the difference between two states of a request, after all changes that this record has."""
        stamp = max([int(now * 1000), *(at + 1 for at, _ in self.attributes.values())])
        attributes = {
            name: (at, text)
            for name, (at, text) in self.attributes.items()
            if text != _REMOVED or at > now * 1000 - _TOMBSTONE_MILLIS
        }
        for name in {**before, **after}:
            if before.get(name) != after.get(name):
                attributes[name] = stamp, after.get(name, _REMOVED)
        return replace(self, saved=max(now, self.saved), attributes=attributes)


def _decode(data: bytes) -> Record:
    members = json.loads(data)
    attributes = {name: (at, text) for name, (at, text) in members["attributes"].items()}
    return Record(members["saved"], members["longest"], members["ended"], attributes)


CODEC = Codec(lambda record: dump_json(vars(record)), _decode, JSON.content_type)
