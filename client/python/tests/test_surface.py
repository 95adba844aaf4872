"""What frameworks, mocks and `help` see of the package, and its structure."""

import ast
import asyncio
import builtins
import graphlib
import inspect
import re
import subprocess
import sys
from pathlib import Path
from unittest import mock

import pytest

import gramme

SOURCES = Path(gramme.__file__).parent


def test_asyncio_methods_are_coroutine_functions():
    db = gramme.AsyncClient("localhost")
    bucket = db.bucket("b")
    methods = [bucket.put, bucket.items("k").clear, bucket.index("i").drop, db.strong("b").add, db.batch().send]
    assert all(map(inspect.iscoroutinefunction, [*methods, db.lock("b", "job").acquire]))
    assert not any(map(inspect.iscoroutinefunction, [bucket.keys, gramme.Client("localhost").bucket("b").put]))


@pytest.mark.parametrize("spec", [gramme.AsyncBucket, gramme.AsyncClient("localhost").bucket("b")])
def test_mocks_of_asyncio_methods_are_awaited_and_check_their_arguments(spec):
    bucket = mock.create_autospec(spec, instance=True)
    asyncio.run(bucket.put("k", 1))
    bucket.put.assert_awaited_once_with("k", 1)
    with pytest.raises(TypeError):
        asyncio.run(bucket.put("k"))


@pytest.mark.parametrize("kind", [mock.Mock, mock.MagicMock, mock.AsyncMock])
def test_mocks_with_the_spec_of_an_asyncio_class_are_awaited(kind):
    bucket = kind(spec=gramme.AsyncBucket)
    asyncio.run(bucket.get("k"))
    bucket.get.assert_awaited_once_with("k")


def test_asyncio_put_stores_the_value_as_it_was_at_the_call(node):
    async def main():
        async with node.client(gramme.AsyncClient) as db:
            value = [1]
            put = db.bucket("b").put("k", value)
            value.append(2)
            await put

    asyncio.run(main())
    assert node.requests[0].body == b"[1]"


def test_signatures_name_only_public_types():
    standard = {"Any", "Callable", "Mapping", "Sequence", "Generator", "AsyncGenerator", "Literal", "Self", "Unpack"}
    known = {*gramme.__all__, *vars(gramme.sortkeys), *vars(builtins), *standard}
    checked = 0
    for name in gramme.__all__:
        exported = getattr(gramme, name)
        for member, function in inspect.getmembers(exported, inspect.isfunction):
            if function.__module__.startswith("gramme") and (member == "__init__" or not member.startswith("_")):
                checked += 1
                signature = inspect.signature(function)
                internal = set(re.findall(r"(?<![\w.])_?[A-Z][a-z]\w*", str(signature))) - known
                assert not internal, f"{name}.{member}{signature}"
    assert checked > 100
    assert inspect.signature(gramme.AsyncBucket.get).return_annotation == "Entry[V]"


def imports_of(file):
    """Includes the imports inside functions and those for type checkers."""
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.ImportFrom) and node.level:
            package = file.parents[node.level - 1]
            for name in [node.module] if node.module else [alias.name for alias in node.names]:
                module = package / f"{name}.py"
                yield module if module.exists() else package / "__init__.py"


def test_modules_have_no_import_cycle():
    graph = {file: set(imports_of(file)) for file in SOURCES.rglob("*.py")}
    assert SOURCES / "_core.py" in graph[SOURCES / "_call.py"]
    graphlib.TopologicalSorter(graph).prepare()


def test_dataclasses_need_no_pydantic():
    program = "import sys; sys.modules['pydantic'] = None\n"
    program += "from gramme import *; model_codec(Count).encode(Count(1,2,3))"
    subprocess.run([sys.executable, "-c", program], check=True)
