"""Chooses the JSON names of pydantic fields, which can be written under one name and read from several others."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def read_names(kind: Any, name: str) -> list[str]:
    """Returns the members from which a model reads a field. Omits paths."""
    alias, config = kind.model_fields[name].validation_alias, kind.model_config
    if alias is None or config.get("validate_by_alias") is False:
        return [name]
    names = [choice for choice in getattr(alias, "choices", [alias]) if isinstance(choice, str)]
    return [*names, name] if config.get("populate_by_name") or config.get("validate_by_name") else names


def with_read_names(value: Any, data: Any, stored: Any = None) -> Any:
    """Returns `data`, the JSON of `value`, with each field under a name that its model reads.

    A field takes the names that it has in `stored`, an earlier JSON value, so that none keeps an outdated value.
    """
    if getattr(value, "__pydantic_root_model__", False):
        return with_read_names(value.root, data, stored)
    if isinstance(data, list) and isinstance(value, (list, tuple, set, frozenset)) and len(value) == len(data):
        return [with_read_names(*pair) for pair in zip(value, data, strict=True)]
    if not isinstance(data, dict):
        return data
    stored = stored if isinstance(stored, dict) else {}
    members = _members(value, data, stored)
    renamed: dict[str, Any] = {}
    for source, each in data.items():
        member, names = members.get(source, (None, [source]))
        renamed |= {name: with_read_names(member, each, stored.get(name)) for name in names}
    return renamed


def _members(value: Any, data: dict[str, Any], stored: dict[str, Any]) -> dict[str, tuple[Any, list[str]]]:
    """Returns, by their names in `data`, the members of a model or mapping and their new names."""
    if isinstance(value, Mapping) and len(value) == len(data):
        return {name: (member, [name]) for name, member in zip(data, value.values(), strict=True)}
    members = {}
    for name, field in getattr(type(value), "model_fields", {}).items():
        written = field.serialization_alias or name
        names = read_names(type(value), name) or [written]
        default = written if written in names else names[0]
        source = default if default in data else written
        # A name that `data` has for something else belongs to another field.
        kept = [each for each in names if each in stored and (each == source or each not in data)]
        members[source] = vars(value).get(name), kept or [default]
    return members
