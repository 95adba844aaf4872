"""A throwaway node for tests. For its fixtures, add `pytest_plugins = ["gramme.testing"]` to `conftest.py`."""

from __future__ import annotations

import json
import os
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from subprocess import DEVNULL, PIPE, Popen, run

import pytest

from ._client import Client

__all__ = ["gramme_client", "gramme_node", "local_node"]

_TIMEOUT_SECONDS = 30
_CLEANUP = 'read -r _; [ ! -d "$1/cluster" ] || "$0" local down --purge -y --dir "$1/cluster" && rm -rf "$1"'
"""Waits for a line, or for the end of the test's process, which closes the pipe even if it is killed."""


@contextmanager
def local_node() -> Iterator[str]:
    """Starts an empty node with the command `gramme` or `GRAMME_COMMAND`, yields its endpoint, and deletes it."""
    command = os.environ.get("GRAMME_COMMAND") or "gramme"
    # The other variables are meant for another cluster.
    kept = ("GRAMME_BASE_PORT", "GRAMME_NODE_OPTS")
    variables = {name: text for name, text in os.environ.items() if not name.startswith("GRAMME_") or name in kept}
    if not shutil.which(command):
        raise RuntimeError(f"there is no command {command}; add it to the PATH, or set GRAMME_COMMAND")
    parent = tempfile.mkdtemp(prefix="gramme-")
    directory = os.path.join(parent, "cluster")
    cleanup = Popen(
        ["sh", "-c", _CLEANUP, command, parent],
        env=variables,
        stdin=PIPE,
        stdout=DEVNULL,
        stderr=DEVNULL,
        start_new_session=True,
    )
    try:
        up = [command, "local", "up", "-n", "1", "--dir", directory, "-o", "json"]
        done = run(up, env=variables, capture_output=True, text=True, check=False)
        if done.returncode:
            raise RuntimeError(f"gramme local up failed: {done.stderr}")
        yield json.loads(done.stdout)["nodes"][0]["data"]
    finally:
        cleanup.communicate(b"\n")
    if cleanup.returncode:
        raise RuntimeError(f"could not stop the node; run gramme local down --purge --dir {directory}")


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
