"""The fixtures for applications, as the guide shows them."""

import re
import subprocess
import sys
import time
from pathlib import Path

import pytest

import gramme
from gramme.testing import local_node

GUIDE = Path(__file__).parents[3] / "docs/how-to/use-python.md"


def test_sample_of_the_guide_passes_and_leaves_nothing(tmp_path, monkeypatch):
    [sample] = re.findall(r"^```py\n(.*?)^```", GUIDE.read_text(), re.DOTALL | re.MULTILINE)
    (tmp_path / "test_sample.py").write_text(sample)
    (temporary := tmp_path / "temporary").mkdir()
    monkeypatch.setenv("TMPDIR", str(temporary))
    monkeypatch.setenv("PYTHONPATH", str(Path(gramme.__file__).parents[1]))
    subprocess.run([sys.executable, "-m", "pytest", "-q"], cwd=tmp_path, check=True)
    assert not list(temporary.glob("gramme-*"))


def test_missing_command_names_the_remedy(monkeypatch, tmp_path):
    monkeypatch.setenv("GRAMME_COMMAND", str(tmp_path / "absent"))
    with pytest.raises(RuntimeError, match="set GRAMME_COMMAND"), local_node():
        pass


def test_node_ends_with_a_killed_process(tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setenv("PYTHONPATH", str(Path(gramme.__file__).parents[1]))
    program = "import os, gramme.testing as t\nwith t.local_node(): os.kill(os.getpid(), 9)"
    assert subprocess.run([sys.executable, "-c", program], check=False).returncode == -9
    deadline = time.monotonic() + 120
    while list(tmp_path.glob("gramme-*")):
        assert time.monotonic() < deadline
        time.sleep(0.1)
