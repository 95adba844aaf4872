"""The blocking and the asyncio client."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Generic, Self, TypedDict, Unpack, overload

from ._batch import AsyncBatch, Batch
from ._bucket import AsyncBucket, Bucket
from ._call import administer
from ._codecs import JSON, Codec, V
from ._core import Core
from ._effects import Op, Sleep
from ._entry import Resolver
from ._keys import BucketOptions
from ._locks import AsyncLock, Lock
from ._modes import Asyncio, Blocking, Bound, M, operation
from ._session import Session
from ._settings import Options, Settings, read_environment
from ._strong import AsyncStrongBucket, StrongBucket
from ._urllib3 import BlockingRuntime
from ._wire import Duration, Name

if TYPE_CHECKING:

    class _Keywords(TypedDict, Generic[V], total=False):
        resolve: Resolver[V] | None
        session: Session | None
        r: int | None
        w: int | None
        pr: int | None


@dataclass(frozen=True)
class Health:
    """The members of the client's region, as one node sees them."""

    nodes: int
    alive: int


class BaseClient(Bound[M]):
    def __init__(self, endpoints: str | Sequence[str], **options: Unpack[Options]) -> None:
        """Takes the data addresses of some nodes of one region, and the `Options`. It connects on first use."""
        self._start(Settings(endpoints, options))

    def _start(self, settings: Settings) -> None:
        raise NotImplementedError

    @classmethod
    def from_env(cls, endpoints: str | Sequence[str] | None = None, **options: Unpack[Options]) -> Self:
        """Creates a client from `GRAMME_ENDPOINTS` and the other variables, which the arguments override."""
        endpoints, options = read_environment(endpoints, options)
        return cls(endpoints, **options)

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {','.join(self._core.settings.endpoints)}>"

    @overload
    def bucket(self: Bound[Blocking], name: Name, **options: Unpack[_Keywords[Any]]) -> Bucket[Any]: ...
    @overload
    def bucket(self: Bound[Blocking], name: Name, codec: Codec[V], **options: Unpack[_Keywords[V]]) -> Bucket[V]: ...
    @overload
    def bucket(self: Bound[Asyncio], name: Name, **options: Unpack[_Keywords[Any]]) -> AsyncBucket[Any]: ...
    @overload
    def bucket(
        self: Bound[Asyncio], name: Name, codec: Codec[V], **options: Unpack[_Keywords[V]]
    ) -> AsyncBucket[V]: ...
    def bucket(
        self,
        name: Name,
        codec: Codec[Any] = JSON,
        *,
        resolve: Resolver[Any] | None = None,
        session: Session | None = None,
        r: int | None = None,
        w: int | None = None,
        pr: int | None = None,
    ) -> Bucket[Any] | AsyncBucket[Any]:
        """Returns a bucket's plain keys or documents. `resolve` merges siblings; `r` and `w` override its quorums.

        `pr` is the number of owners, as opposed to fallbacks, that must respond to a get.
        """
        options = BucketOptions(name, codec, resolve, session, r, w, pr)
        return (AsyncBucket if self._is_asyncio else Bucket)(self._core, options, "kv")

    @overload
    def strong(self: Bound[Blocking], name: Name) -> StrongBucket[Any]: ...
    @overload
    def strong(self: Bound[Blocking], name: Name, codec: Codec[V]) -> StrongBucket[V]: ...
    @overload
    def strong(self: Bound[Asyncio], name: Name) -> AsyncStrongBucket[Any]: ...
    @overload
    def strong(self: Bound[Asyncio], name: Name, codec: Codec[V]) -> AsyncStrongBucket[V]: ...
    def strong(self, name: Name, codec: Codec[Any] = JSON) -> StrongBucket[Any] | AsyncStrongBucket[Any]:
        """Returns a bucket's strong keys, which are independent of its plain keys."""
        return (AsyncStrongBucket if self._is_asyncio else StrongBucket)(
            self._core, BucketOptions(name, codec), "strong"
        )

    @operation
    def health(self, *, timeout: Duration | None = None) -> Op[Health]:
        """Asks a node how many members are alive. Raises if no node responds, or if the token is rejected."""
        members = (yield from administer(self._core, "GET", "/v1/ring", timeout=timeout))["members"]
        return Health(len(members), sum(member["state"] == "alive" for member in members))

    def _close(self) -> Op[None]:
        process = self._core.process
        try:
            for lease in list(process.leases):
                yield from lease._release_quietly()
            for done in list(process.cleanups):
                yield Sleep(2 * self._core.settings.timeout, done)
        finally:
            self._core.closed = True


class Client(BaseClient[Blocking], mode=Blocking):
    """The blocking client. Threads may share it, and a forked child opens its own connections."""

    def _start(self, settings: Settings) -> None:
        self._runtime = BlockingRuntime(settings)
        self._core = Core(settings, self._runtime)

    def lock(
        self,
        bucket: Name,
        name: Name,
        *,
        ttl: Duration = 10,
        wait: Duration = 0,
        owner: str | None = None,
        timeout: Duration | None = None,
    ) -> Lock:
        """Returns a lock, without acquiring it. `wait` may be `math.inf`; `owner` describes the holder to others."""
        return Lock(self._core, bucket, name, ttl, wait, owner, timeout)

    def batch(self) -> Batch:
        """Returns an empty batch."""
        return Batch(self._core)

    def close(self) -> None:
        """Releases the leases and closes the connections. Feeds and watches fail after their current wait."""
        try:
            self._runtime.run(self._close())
        finally:
            self._runtime.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncClient(BaseClient[Asyncio], mode=Asyncio):
    """The asyncio client, with connections for each event loop that uses it. A cancelled change may be applied."""

    def _start(self, settings: Settings) -> None:
        try:
            from ._aiohttp import AsyncioRuntime
        except ModuleNotFoundError as error:
            raise ImportError("AsyncClient needs aiohttp; install gramme-client with the extra [asyncio]") from error
        self._runtime = AsyncioRuntime(settings)
        self._core = Core(settings, self._runtime)

    def lock(
        self,
        bucket: Name,
        name: Name,
        *,
        ttl: Duration = 10,
        wait: Duration = 0,
        owner: str | None = None,
        timeout: Duration | None = None,
    ) -> AsyncLock:
        """See `Client.lock`."""
        return AsyncLock(self._core, bucket, name, ttl, wait, owner, timeout)

    def batch(self) -> AsyncBatch:
        """Returns an empty batch."""
        return AsyncBatch(self._core)

    async def close(self) -> None:
        """Releases the leases and closes the connections, which makes feeds and watches fail, even if cancelled."""
        await self._runtime.close(self._close())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
