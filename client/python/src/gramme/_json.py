"""Writes JSON that reads back as the same value, or refuses."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

_ENCODER = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"))
_SURROGATE_PAIR = re.compile("[\ud800-\udbff][\udc00-\udfff]")
DICTS = (dict, frozendict)
_CONTAINERS = (*DICTS, list, tuple)


def dump_json(value: Any) -> bytes:
    text = _ENCODER.encode(value)
    if isinstance(value, _CONTAINERS):
        _check_names(value)
    try:
        return text.encode()
    except UnicodeEncodeError:
        if pair := _SURROGATE_PAIR.search(text):
            raise ValueError(f"the surrogates {pair[0]!a} would be read as one character; join them") from None
        # A lone surrogate, which JavaScript's strings can have, becomes an escape.
        return text.encode(errors="backslashreplace")


def _check_names(container: Any) -> None:
    if isinstance(container, DICTS):
        for name in container:
            if type(name) is not str:
                text_names(container)
                break
        container = container.values()
    for each in container:
        if isinstance(each, _CONTAINERS):
            _check_names(each)


def json_name(name: Any) -> str:
    return name if type(name) is str else next(iter(json.loads(_ENCODER.encode({name: 0}))))


def text_names(members: Mapping[Any, Any]) -> dict[str, Any]:
    """Converts the names to text as `json` does, but refuses those that then collide."""
    originals: dict[str, Any] = {}
    for name in members:
        if (text := json_name(name)) in originals:
            raise ValueError(
                f"the dict keys {originals[text]!r} and {name!r} are the same name in JSON, so a value would be lost; "
                "JSON returns every key as a str, so convert yours with str()"
            )
        originals[text] = name
    return {text: members[name] for text, name in originals.items()}


class ExactJson:
    """Writes the numbers that it has read with their original digits, which a float would round or rewrite.

    It recognises them by identity, so that the application sees ordinary floats.
    """

    def __init__(self) -> None:
        self._originals: dict[int, tuple[float, str]] = {}

    def load(self, data: bytes) -> Any:
        return json.loads(data, parse_float=self._parse_number)

    def dump(self, value: Any) -> bytes:
        if self._originals and isinstance(value, DICTS):
            members = text_names(value).items()
            return b"{%b}" % b",".join(dump_json(name) + b":" + self.dump(each) for name, each in members)
        if self._originals and isinstance(value, (list, tuple)):
            return b"[%b]" % b",".join(map(self.dump, value))
        original = self._originals.get(id(value))
        return original[1].encode() if original else dump_json(value)

    def _parse_number(self, text: str) -> float:
        if repr(number := float(text)) != text:
            self._originals[id(number)] = number, text
        return number
