"""Conversions between values and stored bytes."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, Generic, TypeVar

from ._json import dump_json

V = TypeVar("V")


@dataclass(frozen=True)
class Codec(Generic[V]):
    """Converts a bucket's values to and from bytes. An update of a plain or strong key keeps only what it decodes."""

    encode: Callable[[V], bytes] = field(repr=False)
    decode: Callable[[bytes], V] = field(repr=False)
    content_type: str = "application/octet-stream"

    def _encoded(self, value: V) -> bytes:
        data = self.encode(value)
        if not isinstance(data, (bytes, bytearray, memoryview)):
            raise TypeError(f"the codec must produce bytes, not {type(data).__name__}")
        return bytes(data)


def _encode_text(value: str) -> bytes:
    if not isinstance(value, str):
        raise TypeError(f"the codec TEXT stores str, not {type(value).__name__}")
    return value.encode()


JSON: Codec[Any] = Codec(dump_json, json.loads, "application/json")
"""The default codec. Tuples become lists and dict keys become strings; keys that then collide are refused.

Integers are exact. Other numbers are floats; an update keeps the digits of unchanged ones.
"""
TEXT: Codec[str] = Codec(_encode_text, bytes.decode, "text/plain; charset=utf-8")
"""Stores strings as UTF-8."""
BYTES: Codec[bytes] = Codec(lambda value: value, lambda data: data)
"""Stores bytes unchanged."""
