"""Derives the methods of the blocking and the asyncio classes from one definition.

A base class defines each method as a generator of effects, and marks it with `operation` or `iteration`. A public class
names its `mode`, and receives methods that run those generators and that have the signatures which callers see.
"""

from __future__ import annotations

import functools
import inspect
from collections.abc import AsyncGenerator, Callable, Coroutine, Generator
from typing import Any, ClassVar, Concatenate, Generic, NamedTuple, ParamSpec, Protocol, TypeVar, overload

from ._core import Core
from ._effects import Op, Source, T, T_co


class Blocking:
    """Marks the types of the blocking API."""


class Asyncio:
    """Marks the types of the asyncio API."""


M = TypeVar("M")
P = ParamSpec("P")


class Form(NamedTuple):
    """How a mode's method turns the definition's result into its own, and the resulting type in each mode."""

    start: Callable[[Bound[Any], Any], Any]
    blocking_type: str
    asyncio_type: str
    is_awaited: bool = False

    def mark(self, definition: Any) -> Any:
        definition.form = self
        return definition


class Bound(Generic[M]):
    """An object that belongs to a client of the mode `M`."""

    _core: Core
    _is_asyncio: ClassVar[bool]

    def __init_subclass__(cls, mode: type | None = None, **options: Any) -> None:
        super().__init_subclass__(**options)
        if mode is None:
            return
        cls._is_asyncio = mode is Asyncio
        for name, definition in inspect.getmembers(cls, lambda member: hasattr(member, "form")):
            setattr(cls, name, _derive(cls, definition))
        # Only the client creates these objects, so `help` need not show their parts.
        constructor: Any = cls.__init__
        if "core" in constructor.__annotations__:
            constructor.__signature__ = inspect.signature(lambda self, *parts: None)


def _derive(owner: type[Bound[Any]], definition: Any) -> Any:
    form: Form = definition.form

    def method(self: Bound[Any], /, *args: Any, **kwargs: Any) -> Any:
        return form.start(self, definition(self, *args, **kwargs))

    element = definition.__annotations__["return"].partition("[")[2][:-1]
    result = (form.asyncio_type if owner._is_asyncio else form.blocking_type).format(element)
    functools.update_wrapper(method, definition, updated=())
    # Mocks would follow this link, and take the method for a generator.
    del vars(method)["__wrapped__"]
    method.__qualname__ = f"{owner.__name__}.{method.__name__}"
    method.__annotations__ = {**definition.__annotations__, "return": result}
    vars(method)["__signature__"] = inspect.signature(definition).replace(return_annotation=result)
    # Frameworks and mocks look for an `async def`. A real one would encode a value only when awaited, and so store the
    # changes that its caller has made meanwhile.
    return inspect.markcoroutinefunction(method) if owner._is_asyncio and form.is_awaited else method


class _Operation(Protocol[P, T_co]):
    @overload
    def __get__(self, instance: Bound[Blocking], owner: Any = ..., /) -> Callable[P, T_co]: ...
    @overload
    def __get__(self, instance: Bound[Asyncio], owner: Any = ..., /) -> Callable[P, Coroutine[Any, Any, T_co]]: ...


class _Iteration(Protocol[P, T_co]):
    @overload
    def __get__(self, instance: Bound[Blocking], owner: Any = ..., /) -> Callable[P, Generator[T_co]]: ...
    @overload
    def __get__(self, instance: Bound[Asyncio], owner: Any = ..., /) -> Callable[P, AsyncGenerator[T_co]]: ...


def operation(definition: Callable[Concatenate[Any, P], Op[T]]) -> _Operation[P, T]:
    """Marks a method that blocks or returns a coroutine, depending on the mode."""
    form = Form(lambda self, op: self._core.runtime.run(op), "{}", "{}", is_awaited=True)
    marked: _Operation[P, T] = form.mark(definition)
    return marked


def iteration(definition: Callable[Concatenate[Any, P], Source[T]]) -> _Iteration[P, T]:
    """Marks a method that returns an ordinary or an asynchronous generator."""
    form = Form(lambda self, source: self._core.runtime.iterate(source), "Generator[{}]", "AsyncGenerator[{}]")
    marked: _Iteration[P, T] = form.mark(definition)
    return marked
