"""Checks arguments and converts them to the text of URLs, headers and JSON."""

from __future__ import annotations

import math
import re
from base64 import b64decode
from collections.abc import Mapping
from datetime import date, timedelta
from typing import Any, Literal, TypeAlias, get_args

Name: TypeAlias = str | bytes
Duration: TypeAlias = float | timedelta
Regions: TypeAlias = Literal["local", "majority", "each"]

METADATA_TEXT = re.compile(r"[\t -~\x80-\xff]*")
_UNRESERVED = re.compile(r"[A-Za-z0-9_~-]+")
_ESCAPES = [chr(byte) if _UNRESERVED.match(chr(byte)) else f"%{byte:02X}" for byte in range(256)]
_HEADER_NAME = re.compile(r"[A-Za-z0-9!#$%&'*+.^_`|~-]+")
_UNITS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600, "d": 86400}


def name_bytes(name: Name, role: str) -> bytes:
    if not isinstance(name, (str, bytes)):
        is_sortable = role in ("sort key", "prefix", "start", "stop") and isinstance(name, (int, float, date))
        remedy = "; encode a sort key with gramme.sortkeys.encode" if is_sortable else ""
        raise TypeError(f"the {role} must be str or bytes, not {type(name).__name__}{remedy}")
    if not name:
        raise ValueError(f"the {role} is empty")
    try:
        return name.encode() if isinstance(name, str) else name
    except UnicodeEncodeError:
        raise ValueError(f"the {role} {name!a} has a lone surrogate; pass bytes for a name that is not text") from None


def escape(name: Name, role: str) -> str:
    return name_bytes(name, role).decode("latin-1").translate(_ESCAPES)


def query(parameters: Mapping[str, Name | int | None]) -> str:
    """Returns `name=value&` for each parameter that is not `None`, `False` or empty."""
    text = ""
    for name, value in parameters.items():
        if value is None or value is False or value in ("", b""):
            continue
        text += f"{name}={str(value).lower() if isinstance(value, int) else escape(value, name)}&"
    return text


def name_in(member: Mapping[str, Any], field: str) -> Name | None:
    encoded = member.get(field + "Base64")
    return member.get(field) if encoded is None else b64decode(encoded)


def seconds(duration: Duration, role: str, *, minimum: float = 0.001, maximum: float = 1e9) -> float:
    value = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if isinstance(value, bool) or not isinstance(value, (int, float)):
        raise TypeError(f"{role} must be a number of seconds or a timedelta, not {duration!r}")
    if not minimum <= value <= maximum:
        raise ValueError(f"{role} is {duration!r}; it must be from {minimum:g} to {maximum:g} seconds")
    return value


def call_timeout(timeout: Duration | None) -> float | None:
    return None if timeout is None else seconds(timeout, "timeout")


def check_regions(regions: Regions | None) -> Regions | None:
    if regions is not None and regions not in get_args(Regions):
        raise ValueError(f"regions is {regions!r}; it must be one of {', '.join(get_args(Regions))}")
    return regions


def millis(duration: Duration | None, role: str) -> str | None:
    return None if duration is None else f"{math.ceil(round(seconds(duration, role) * 1000, 3))}ms"


def parse_duration(text: str, role: str) -> float:
    match = re.fullmatch(r"(\d+(?:\.\d+)?) *(ms|s|m|h|d)", text.strip().lower())
    if not match:
        raise ValueError(f"{role} is {text!r}; it must be a number with a unit, such as 500ms or 2s")
    return float(match[1]) * _UNITS[match[2]]


def integer(value: int, role: str) -> int:
    if isinstance(value, bool) or not isinstance(value, int):
        raise TypeError(f"{role} must be an int, not {value!r}")
    return value


def positive(value: int, role: str) -> int:
    if integer(value, role) < 1:
        raise ValueError(f"{role} is {value}; it must be at least 1")
    return value


def header_value(value: str, role: str) -> str:
    if not isinstance(value, str):
        raise TypeError(f"{role} must be a str, not {type(value).__name__}")
    if not (value.isascii() and value.isprintable()):
        raise ValueError(f"{role} must consist of printable ASCII characters")
    return value


def check_names_differ(metadata: Mapping[str, str]) -> None:
    names: dict[str, str] = {}
    for name in metadata:
        if (other := names.setdefault(str(name).lower(), name)) != name:
            raise ValueError(f"the metadata names {other!r} and {name!r} differ only in case; rename one")


def metadata_headers(metadata: Mapping[str, str]) -> dict[str, str]:
    check_names_differ(metadata)
    headers = {}
    for name, text in metadata.items():
        if not _HEADER_NAME.fullmatch(name):
            raise ValueError(f"the metadata name {name!r} is not valid in a header; use letters, digits and hyphens")
        if not isinstance(text, str):
            raise TypeError(f"the metadata {name!r} must be a str, not {type(text).__name__}")
        if not METADATA_TEXT.fullmatch(text):
            raise ValueError(f"the metadata {name!r} must consist of printable ASCII or Latin-1 characters")
        headers["Gramme-Meta-" + name] = text
    return headers
