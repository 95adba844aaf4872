"""What the cache backend and the session engine share."""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping
from typing import Any

from django.core.exceptions import ImproperlyConfigured

from .._client import Client

MAX_TTL_SECONDS = 20 * 365 * 86_400


@functools.cache
def _client(endpoints: tuple[str, ...], **options: Any) -> Client:
    """Django creates a backend for each thread and task, so they share their connections here."""
    return Client.from_env(",".join(endpoints) or None, **options)


def options_in(params: Mapping[str, Any]) -> dict[str, Any]:
    return {name.lower(): value for name, value in params.get("OPTIONS", {}).items()}


def connect(location: str | Iterable[str], options: Mapping[str, Any], role: str) -> Client:
    try:
        return _client((location,) if isinstance(location, str) else tuple(location), **options)
    except (TypeError, ValueError) as error:
        raise ImproperlyConfigured(f"the settings of {role} are invalid: {error}") from error
