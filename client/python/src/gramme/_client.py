"""The blocking and the asyncio client."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, overload

from ._batch import Batch
from ._bucket import Bucket, StrongBucket
from ._codecs import JSON, Codec, V
from ._core import Core
from ._effects import Asyncio, Blocking, Bound, M, Op, Sleep
from ._entry import Resolver
from ._keys import BucketOptions
from ._locks import Lock
from ._session import Session
from ._settings import Options, Settings, read_environment
from ._urllib3 import BlockingRuntime
from ._wire import Duration, Name

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack


class BaseClient(Bound[M]):
    def __init__(self, endpoints: str | Sequence[str], **options: Unpack[Options]) -> None:
        """Takes the data addresses of some nodes of one region, and the `Options`. It connects on first use."""
        self._start(Settings(endpoints, options))

    def _start(self, settings: Settings) -> None:
        raise NotImplementedError

    @classmethod
    def from_env(cls, **options: Unpack[Options]) -> Self:
        """Creates a client from `GRAMME_ENDPOINTS` and the other variables, which `options` override."""
        endpoints, saved = read_environment()
        saved.update(options)
        return cls(endpoints, **saved)

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {','.join(self._core.settings.endpoints)}>"

    @overload
    def bucket(
        self,
        name: Name,
        *,
        resolve: Resolver[Any] | None = None,
        session: Session | None = None,
        r: int | None = None,
        w: int | None = None,
    ) -> Bucket[M, Any]: ...
    @overload
    def bucket(
        self,
        name: Name,
        codec: Codec[V],
        *,
        resolve: Resolver[V] | None = None,
        session: Session | None = None,
        r: int | None = None,
        w: int | None = None,
    ) -> Bucket[M, V]: ...
    def bucket(
        self,
        name: Name,
        codec: Codec[Any] = JSON,
        *,
        resolve: Resolver[Any] | None = None,
        session: Session | None = None,
        r: int | None = None,
        w: int | None = None,
    ) -> Bucket[M, Any]:
        """Returns a bucket's plain keys or documents. `resolve` merges siblings; `r` and `w` override its quorums."""
        return Bucket(self._core, BucketOptions(name, codec, resolve, session, r, w), "kv")

    @overload
    def strong(self, name: Name) -> StrongBucket[M, Any]: ...
    @overload
    def strong(self, name: Name, codec: Codec[V]) -> StrongBucket[M, V]: ...
    def strong(self, name: Name, codec: Codec[Any] = JSON) -> StrongBucket[M, Any]:
        """Returns a bucket's strong keys, which are independent of its plain keys."""
        return StrongBucket(self._core, BucketOptions(name, codec), "strong")

    def lock(
        self, bucket: Name, name: Name, *, ttl: Duration = 10, wait: Duration = 0, owner: str | None = None
    ) -> Lock[M]:
        """Returns a lock, without acquiring it. `wait` may be `math.inf`; `owner` describes the holder to others."""
        return Lock(self._core, Lock._path_of(bucket, name), ttl, wait, owner)

    def batch(self) -> Batch[M]:
        """Returns an empty batch."""
        return Batch(self._core)

    def _close(self) -> Op[None]:
        process = self._core.process
        try:
            for lease in list(process.leases):
                yield from lease._release_quietly()
            for done in list(process.cleanups):
                yield Sleep(2 * self._core.settings.timeout, done)
        finally:
            self._core.closed = True


class Client(BaseClient[Blocking]):
    """The blocking client. Threads may share it, and a forked child opens its own connections."""

    def _start(self, settings: Settings) -> None:
        self._runtime = BlockingRuntime(settings)
        self._core = Core(settings, self._runtime)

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


class AsyncClient(BaseClient[Asyncio]):
    """The asyncio client, with connections for each event loop that uses it. A cancelled change may be applied."""

    def _start(self, settings: Settings) -> None:
        try:
            from ._aiohttp import AsyncioRuntime
        except ModuleNotFoundError as error:
            raise ImportError("AsyncClient needs aiohttp; install gramme-client with the extra [asyncio]") from error
        self._runtime = AsyncioRuntime(settings)
        self._core = Core(settings, self._runtime)

    async def close(self) -> None:
        """Releases the leases and closes the connections, which makes feeds and watches fail."""
        try:
            await self._runtime.run(self._close())
        finally:
            await self._runtime.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
