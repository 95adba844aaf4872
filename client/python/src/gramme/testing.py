"""A throwaway node for tests. For its fixtures, add `pytest_plugins = ["gramme.testing"]` to `conftest.py`."""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from ._client import Client

__all__ = ["gramme_client", "gramme_node", "local_node"]

_TIMEOUT_SECONDS = 30


def _local(*arguments: str) -> str:
    command = os.environ.get("GRAMME_COMMAND") or "gramme"
    # The other variables are meant for another cluster.
    kept = ("GRAMME_BASE_PORT", "GRAMME_NODE_OPTS")
    variables = {name: text for name, text in os.environ.items() if not name.startswith("GRAMME_") or name in kept}
    try:
        done = subprocess.run(
            [command, "local", *arguments], env=variables, capture_output=True, text=True, check=False
        )
    except FileNotFoundError:
        raise RuntimeError(f"there is no command {command}; add it to the PATH, or set GRAMME_COMMAND") from None
    if done.returncode:
        raise RuntimeError(f"gramme local {arguments[0]} failed: {done.stderr}")
    return done.stdout


@contextmanager
def local_node() -> Iterator[str]:
    """Starts an empty node with the command `gramme` or `GRAMME_COMMAND`, yields its endpoint, and deletes it."""
    with tempfile.TemporaryDirectory(prefix="gramme-") as parent:
        directory = os.path.join(parent, "cluster")
        try:
            yield json.loads(_local("up", "-n", "1", "--dir", directory, "-o", "json"))["nodes"][0]["data"]
        finally:
            if os.path.exists(directory):
                _local("down", "--purge", "-y", "--dir", directory)


@pytest.fixture(scope="session")
def gramme_node() -> Iterator[str]:
    """The endpoint of a node that all tests of the session share."""
    with local_node() as endpoint:
        yield endpoint


@pytest.fixture
def gramme_client(gramme_node: str) -> Iterator[Client]:
    """A client of that node, whose timeouts suit a busy machine."""
    with Client(gramme_node, timeout=_TIMEOUT_SECONDS, attempt_timeout=_TIMEOUT_SECONDS) as client:
        yield client
