"""The Python client of Gramme. Start with `Client` or `AsyncClient`."""

from typing import TypeAlias

from . import _batch, _bucket, _index, _locks, sortkeys
from ._batch import Result
from ._client import AsyncClient, Client
from ._codecs import BYTES, JSON, TEXT, Codec, V
from ._effects import Asyncio, Blocking
from ._entry import Count, Entry, Written
from ._errors import (
    AuthError,
    ConflictError,
    CursorTooOldError,
    FencedError,
    GrammeError,
    InvalidRequestError,
    KeyNotFoundError,
    LockHeldError,
    LockLostError,
    Outcome,
    PreconditionFailedError,
    SiblingsError,
    TransportError,
    UnavailableError,
    UndecodableError,
)
from ._feed import Change, ChangePage
from ._index import IndexStatus, Row
from ._patch import Patch
from ._session import Session
from ._settings import Options

__version__ = "0.5.0"

# One class serves both modes. These names are for annotations.
Bucket: TypeAlias = _bucket.Bucket[Blocking, V]
AsyncBucket: TypeAlias = _bucket.Bucket[Asyncio, V]
Collection: TypeAlias = _bucket.Collection[Blocking, V]
AsyncCollection: TypeAlias = _bucket.Collection[Asyncio, V]
StrongBucket: TypeAlias = _bucket.StrongBucket[Blocking, V]
AsyncStrongBucket: TypeAlias = _bucket.StrongBucket[Asyncio, V]
Index: TypeAlias = _index.Index[Blocking, V]
AsyncIndex: TypeAlias = _index.Index[Asyncio, V]
Batch: TypeAlias = _batch.Batch[Blocking]
AsyncBatch: TypeAlias = _batch.Batch[Asyncio]
Lock: TypeAlias = _locks.Lock[Blocking]
AsyncLock: TypeAlias = _locks.Lock[Asyncio]
Lease: TypeAlias = _locks.Lease[Blocking]
AsyncLease: TypeAlias = _locks.Lease[Asyncio]

__all__ = [
    "BYTES",
    "JSON",
    "TEXT",
    "AsyncBatch",
    "AsyncBucket",
    "AsyncClient",
    "AsyncCollection",
    "AsyncIndex",
    "AsyncLease",
    "AsyncLock",
    "AsyncStrongBucket",
    "AuthError",
    "Batch",
    "Bucket",
    "Change",
    "ChangePage",
    "Client",
    "Codec",
    "Collection",
    "ConflictError",
    "Count",
    "CursorTooOldError",
    "Entry",
    "FencedError",
    "GrammeError",
    "Index",
    "IndexStatus",
    "InvalidRequestError",
    "KeyNotFoundError",
    "Lease",
    "Lock",
    "LockHeldError",
    "LockLostError",
    "Options",
    "Outcome",
    "Patch",
    "PreconditionFailedError",
    "Result",
    "Row",
    "Session",
    "SiblingsError",
    "StrongBucket",
    "TransportError",
    "UnavailableError",
    "UndecodableError",
    "Written",
    "sortkeys",
]
