"""A JSON codec for dataclasses and pydantic models. It does not import pydantic."""

from __future__ import annotations

import dataclasses
import functools
import json
import re
from codecs import BOM_UTF8
from collections.abc import Mapping
from contextlib import suppress
from datetime import date, datetime, time, timezone
from decimal import Decimal
from enum import Enum
from types import UnionType
from typing import Any, Literal, TypeAliasType, Union, get_args, get_origin, get_type_hints
from uuid import UUID

from ._aliases import read_names, with_read_names
from ._codecs import JSON, Codec, V
from ._json import DICTS, ExactJson, dump_json, text_names

_TIMES = (datetime, date, time)
_COLLECTIONS = (list, tuple, set, frozenset)
_ESCAPED_SURROGATE = re.compile(rb"\\ud[89a-f]", re.IGNORECASE)


def model_codec(model: type[V]) -> Codec[V]:
    """Returns a codec that stores a dataclass or a pydantic model as a JSON object.

    It raises `ValueError` for a value that would not read back as an equal one. An update keeps unknown fields.
    A dataclass may have fields of JSON's types, `Decimal`, `UUID`, `datetime`, `date`, `time`, enums and dataclasses,
    and their unions, lists, tuples, sets and dicts.
    """
    is_pydantic = hasattr(model, "model_validate_json")
    if not isinstance(model, type) or not (is_pydantic or dataclasses.is_dataclass(model)):
        raise TypeError(f"model_codec needs the class of a dataclass or of a pydantic 2 model, not {model!r}")
    kind: Any = model

    def decode(data: bytes) -> Any:
        exact = ExactJson()
        return _load_pydantic(kind, data) if is_pydantic else _build(kind, exact.load(data), exact, kind.__name__)

    def encode(value: Any) -> bytes:
        if not isinstance(value, kind):
            raise TypeError(f"the codec stores {kind.__name__}, not {type(value).__name__}")
        data = _dump_pydantic(value) if is_pydantic else dump_json(_plain(value))
        try:
            _require_same(value, decode(data), kind.__name__)
        except ValueError:
            _require_read_names(value)
            raise
        return data

    return ModelCodec(encode, decode, JSON.content_type)


class ModelCodec(Codec[V]):
    """Marks a codec whose updates must keep the JSON fields that the model lacks."""

    def _reads_alike(self, data: bytes, other: bytes) -> bool:
        try:
            _require_same(self.decode(data), self.decode(other), "")
        except ValueError:
            return False
        return True


def _load_pydantic(kind: Any, data: bytes) -> Any:
    """pydantic's parser rejects a byte order mark, and the lone surrogates that other clients can write."""
    try:
        return kind.model_validate_json(data.removeprefix(BOM_UTF8))
    except ValueError as error:
        if not (_ESCAPED_SURROGATE.search(data) and _is_syntax_error(error)):
            raise
    # Strict mode would demand Python's own types for times, tuples and enums.
    return kind.model_validate(json.loads(data), strict=False)


def _is_syntax_error(error: Any) -> bool:
    return bool(error.errors()[0]["type"] == "json_invalid")


def _dump_pydantic(value: Any) -> bytes:
    try:
        data: bytes = value.model_dump_json(by_alias=True, round_trip=True).encode()
    except ValueError:
        # This escapes a lone surrogate, and repeats any other failure.
        data = dump_json(value.model_dump(mode="json", by_alias=True, round_trip=True))
    exact = ExactJson()
    written = exact.load(data)
    renamed = with_read_names(value, written)
    return data if renamed == written else exact.dump(renamed)


def _require_read_names(value: Any) -> None:
    """Explains a failed round trip if a pydantic field has no name under which it could be stored."""
    kind = type(value)
    for name in getattr(kind, "model_fields", {}):
        if not read_names(kind, name):
            raise ValueError(
                f"{kind.__name__}.{name} is read only from a path; add a plain name to it with `AliasChoices`"
            ) from None
    for member in (_members(value) or {}).values():
        _require_read_names(member)


def _members(value: Any) -> dict[Any, Any] | None:
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, (list, tuple)):
        return dict(enumerate(value))
    if hasattr(value, "model_dump_json"):
        # `dict(value)` fails for a model that has a field named `keys`, or its own `__iter__`.
        declared = type(value).model_fields
        return {name: member for name, member in vars(value).items() if name in declared} | (value.model_extra or {})
    return dict(value) if isinstance(value, Mapping) else None


def _require_same(value: Any, read: Any, place: str) -> None:
    members, read_members = _members(value), _members(read)
    is_same_kind = type(value) is type(read) or (isinstance(value, Mapping) and isinstance(read, Mapping))
    if members is not None and read_members is not None and is_same_kind and members.keys() == read_members.keys():
        for name, member in members.items():
            _require_same(member, read_members[name], f"{place}.{name}")
    elif _with_fixed_offset(value) != _with_fixed_offset(read):
        raise ValueError(
            f"{place}, of the type {type(value).__name__}, would be read back as a different {type(read).__name__}; "
            "declare the field with a type that JSON can restore"
        )


def _with_fixed_offset(value: Any) -> Any:
    """A time in an hour that its zone repeats or skips never equals one with another `tzinfo` (PEP 495)."""
    offset = value.utcoffset() if isinstance(value, datetime) else None
    return value if offset is None else value.replace(tzinfo=timezone(offset))


def _plain(value: Any) -> Any:
    if isinstance(value, Enum):
        return _plain(value.value)
    if isinstance(value, (Decimal, UUID)):
        return str(value)
    if isinstance(value, _TIMES):
        return value.isoformat()
    if isinstance(value, _COLLECTIONS):
        elements = [_plain(element) for element in value]
        return elements if isinstance(value, (list, tuple)) else sorted(elements, key=dump_json)
    members = _members(value)
    return value if members is None else text_names({_plain(name): _plain(each) for name, each in members.items()})


_hints = functools.cache(get_type_hints)


def _build(hint: Any, value: Any, exact: ExactJson, place: str) -> Any:
    """Returns a JSON value as the declared type, or raises `ValueError`."""
    kind, arguments = get_origin(hint) or hint, get_args(hint)
    if hasattr(hint, "__supertype__"):
        return _build(hint.__supertype__, value, exact, place)
    if isinstance(hint, TypeAliasType):
        return _build(hint.__value__, value, exact, place)
    if kind in (Union, UnionType):
        for alternative in sorted(arguments, key=lambda each: each is not type(value)):
            with suppress(ValueError):
                return _build(alternative, value, exact, place)
    elif dataclasses.is_dataclass(kind) and isinstance(value, dict):
        return _build_dataclass(kind, value, exact, place)
    elif kind in _COLLECTIONS and isinstance(value, list):
        is_fixed = kind is tuple and arguments and arguments[-1] is not ...
        hints = arguments if is_fixed else (arguments[:1] or (Any,)) * len(value)
        if len(hints) == len(value):
            return kind(_build(hints[at], each, exact, f"{place}.{at}") for at, each in enumerate(value))
    elif kind in DICTS and isinstance(value, dict):
        of_names, of_values = arguments or (Any, Any)
        return kind(
            (_build_name(of_names, name, exact, place), _build(of_values, each, exact, f"{place}.{name}"))
            for name, each in value.items()
        )
    else:
        with suppress(ValueError, ArithmeticError):
            return _build_scalar(kind, arguments, value, exact)
    name = hint.__name__ if isinstance(hint, type) and not arguments else hint
    raise ValueError(f"{place} is declared as {name}, which cannot be read from this JSON {type(value).__name__}")


def _build_dataclass(kind: Any, value: dict[str, Any], exact: ExactJson, place: str) -> Any:
    fields = [field for field in dataclasses.fields(kind) if field.name in value]
    built = {
        field: _build(_hints(kind)[field.name], value[field.name], exact, f"{place}.{field.name}") for field in fields
    }
    try:
        instance = kind(**{field.name: each for field, each in built.items() if field.init})
    except TypeError as error:
        raise ValueError(f"{place} cannot be created: {error}") from None
    for field, each in built.items():
        if not field.init:
            object.__setattr__(instance, field.name, each)
    return instance


def _build_name(hint: Any, name: str, exact: ExactJson, place: str) -> Any:
    with suppress(ValueError):
        return _build(hint, name, exact, place)
    return _build(hint, int(name) if name.lstrip("-").isdecimal() else name, exact, place)


def _build_scalar(kind: Any, arguments: tuple[Any, ...], value: Any, exact: ExactJson) -> Any:
    actual = type(value)
    if kind in (Any, actual) or (kind is float and actual is int) or (kind is Literal and value in arguments):
        return value
    if kind is Decimal and actual in (str, int, float):
        return Decimal(value if actual is str else exact.dump(value).decode())
    if kind in _TIMES and actual is str:
        return kind.fromisoformat(value)
    if (kind is UUID and actual is str) or (isinstance(kind, type) and issubclass(kind, Enum)):
        return kind(value)
    raise ValueError
