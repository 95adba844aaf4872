"""Sort keys whose bytes have the order of their values. The encodings are those of the Java SDK's `SortKeys`."""

from __future__ import annotations

import re
import struct
from datetime import UTC, datetime
from typing import Any, TypeAlias

__all__ = ["Part", "decode", "encode", "prefix"]

Part: TypeAlias = int | float | datetime | str | bytes

_SIGN = 1 << 63
_ALL_BITS = (1 << 64) - 1
_FORMATS = {
    int: rb"-?\d{19}",
    float: rb"[0-9a-f]{16}",
    datetime: rb"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z",
}


def encode(first: Part, *rest: Part) -> bytes:
    """Returns a sort key that is ordered by its first part, then by the second, and so on.

    Each part must have the same type in all sort keys of a collection: `10` and `10.0` have unrelated encodings.
    Convert numbers from JSON, which may be either, with `int` or `float`.
    """
    *leading, last = first, *rest
    return prefix(*leading) + _encode(last)


def prefix(*parts: Part) -> bytes:
    """Returns the prefix of all longer sort keys that begin with exactly these parts."""
    return b"".join(
        _encode(part).replace(b"\0", b"\0\2") + (b"\0\1" if isinstance(part, (str, bytes)) else b"_") for part in parts
    )


def decode(sort: str | bytes, *types: type[Part]) -> tuple[Any, ...]:
    """Returns the parts of a sort key, given their types. Times are truncated to microseconds."""
    rest = sort.encode() if isinstance(sort, str) else sort
    parts = []
    for position, kind in enumerate(types, 1):
        data, is_complete = rest, True
        if position < len(types):
            data, terminator, rest = rest.partition(b"_" if kind in _FORMATS else b"\0\1")
            data, is_complete = data.replace(b"\0\2", b"\0"), bool(terminator)
        if not is_complete or (kind in _FORMATS and not re.fullmatch(_FORMATS[kind], data)):
            raise ValueError(f"part {position} of the sort key {sort!r} is not an encoded {kind.__name__}")
        parts.append(_decode(data, kind))
    return tuple(parts)


def _encode(part: Part) -> bytes:
    if isinstance(part, (str, bytes)):
        return part.encode() if isinstance(part, str) else part
    if isinstance(part, int):
        if not -_SIGN <= part < _SIGN:
            raise ValueError(f"{part} does not fit in the 64 bits of a sort key's integer")
        return b"%019d" % part if part >= 0 else b"-%019d" % (part + _SIGN)
    if isinstance(part, float):
        bits = int.from_bytes(struct.pack(">d", part), "big")
        return b"%016x" % (bits ^ (_ALL_BITS if bits & _SIGN else _SIGN))
    if not isinstance(part, datetime):
        raise TypeError(f"a part of a sort key must be int, float, datetime, str or bytes, not {type(part).__name__}")
    if part.utcoffset() is None:
        raise ValueError(f"the time {part} has no time zone; add one, such as tzinfo=timezone.utc")
    return part.astimezone(UTC).replace(tzinfo=None).isoformat(timespec="microseconds").encode() + b"000Z"


def _decode(data: bytes, kind: type[Part]) -> Any:
    if kind is int:
        return int(data[1:]) - _SIGN if data.startswith(b"-") else int(data)
    if kind is float:
        bits = int(data, 16)
        return struct.unpack(">d", (bits ^ (_SIGN if bits & _SIGN else _ALL_BITS)).to_bytes(8, "big"))[0]
    if kind is datetime:
        return datetime.fromisoformat(data[:-4].decode()).replace(tzinfo=UTC)
    return data.decode() if kind is str else data
