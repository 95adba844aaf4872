"""Sessions: rule 7 of the rules for clients."""

from __future__ import annotations

import os
import threading
from collections import OrderedDict

_MAX_HEADER_CHARACTERS = 2048


class Session:
    """Makes each get reflect the session's earlier reads and writes of that key. Thread-safe.

    It remembers the `max_keys` most recently used keys.
    """

    def __init__(self, max_keys: int = 10_000) -> None:
        if max_keys < 1:
            raise ValueError(f"max_keys is {max_keys}; it must be at least 1")
        self._max_keys = max_keys
        self._contexts: OrderedDict[str, str] = OrderedDict()
        # Each process has its own lock, because a forked child can inherit one that is held.
        self._locks: dict[int, threading.Lock] = {}

    def _read_after(self, path: str) -> str | None:
        return self._contexts.get(path)

    def _remember(self, path: str, sent: str | None, received: str | None) -> None:
        if not received:
            return
        replaced = {"", received, *(sent or "").split(",")}
        with self._locks.setdefault(os.getpid(), threading.Lock()):
            contexts = [context for context in self._contexts.get(path, "").split(",") if context not in replaced]
            while contexts and len(",".join([*contexts, received])) > _MAX_HEADER_CHARACTERS:
                del contexts[0]
            self._contexts[path] = ",".join([*contexts, received])
            self._contexts.move_to_end(path)
            if len(self._contexts) > self._max_keys:
                self._contexts.popitem(last=False)
