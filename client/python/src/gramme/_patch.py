"""The patches of documents."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, TypeAlias, TypedDict

from ._json import ExactJson, json_name
from ._wire import integer

Element: TypeAlias = str | int | float | bool | None
PATCH_TYPE = "application/vnd.gramme.patch+json"


class Patch(TypedDict, total=False):
    """The keyword arguments of a patch. Fields are JSON Pointers, such as `/author/name`; see `path`."""

    merge: Mapping[str, Any]
    """A JSON Merge Patch, in which `None` removes a field."""
    set: Mapping[str, Any]
    """Sets fields. An object is merged into its field."""
    replace: Mapping[str, Any]
    """Stores exactly these values, also objects and `None`."""
    unset: Iterable[str]
    """Removes fields."""
    add: Mapping[str, Iterable[Element]]
    """Adds elements to sets. The elements `1` and `1.0` differ."""
    remove: Mapping[str, Iterable[Element]]
    """Removes elements from sets."""
    inc: Mapping[str, int]
    """Adds to counters."""
    renew: bool
    """Restarts the document's TTL."""


def path(*fields: str | int) -> str:
    """Returns the JSON Pointer of a field whose names may have any characters: `path("items", "CD/1")`."""
    for name in fields:
        if isinstance(name, bool) or not isinstance(name, (str, int)):
            raise TypeError(f"a field name must be str or int, not {type(name).__name__}")
    return "".join("/" + json_name(name).replace("~", "~0").replace("/", "~1") for name in fields)


def patch_json(patch: Patch) -> dict[str, Any]:
    members: dict[str, Any] = dict(patch)
    for name, value in members.items():
        if name not in Patch.__annotations__:
            raise TypeError(f"unknown argument {name!r}; a patch takes {', '.join(Patch.__annotations__)}")
        if name in ("add", "remove"):
            members[name] = {pointer: _as_list(elements, f"{name}[{pointer!r}]") for pointer, elements in value.items()}
        elif name == "inc":
            members[name] = {pointer: integer(amount, f"inc[{pointer!r}]") for pointer, amount in value.items()}
        elif name == "unset":
            members[name] = _as_list(value, name)
    return members


def _as_list(elements: Iterable[Any], role: str) -> list[Any]:
    if isinstance(elements, (str, bytes, Mapping)):
        raise TypeError(f"{role} must be a list, such as [{elements!r}]")
    return list(elements)


def difference(before: Any, after: Any, exact: ExactJson) -> dict[str, Any]:
    """Returns the patch that turns one JSON value into another, and leaves their equal fields alone."""
    replace: dict[str, Any] = {}
    unset: list[str] = []

    def compare(pointer: str, old: Any, new: Any) -> None:
        if not (isinstance(old, dict) and isinstance(new, dict)):
            # Python considers 1, 1.0 and True equal.
            if exact.dump(old) != exact.dump(new):
                replace[pointer] = new
            return
        for name in {**old, **new}:
            field = pointer + path(name)
            if name not in new:
                unset.append(field)
            elif name not in old:
                replace[field] = new[name]
            else:
                compare(field, old[name], new[name])

    compare("", before, after)
    return {name: member for name, member in (("unset", unset), ("replace", replace)) if member}
