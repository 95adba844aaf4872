"""The Python client of Gramme. Start with `Client` or `AsyncClient`."""

from . import sortkeys
from ._batch import AsyncBatch, Batch, Result
from ._bucket import AsyncBucket, AsyncCollection, Bucket, Collection
from ._client import AsyncClient, Client, Health
from ._codecs import BYTES, JSON, TEXT, Codec
from ._entry import Count, Entry, Resolver, Written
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
from ._index import AsyncIndex, Index, IndexStatus, Row
from ._keys import Keyspace
from ._lease import AsyncLease, Lease
from ._locks import AsyncLock, Lock
from ._models import model_codec
from ._modes import Asyncio, Blocking
from ._observer import Report
from ._pages import AsyncPages, Page, Pages
from ._patch import Element, Patch, path
from ._session import Session
from ._settings import Options
from ._strong import AsyncStrongBucket, StrongBucket
from ._wire import Duration, Name, Regions

__version__ = "0.9.0"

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
    "AsyncPages",
    "AsyncStrongBucket",
    "Asyncio",
    "AuthError",
    "Batch",
    "Blocking",
    "Bucket",
    "Change",
    "ChangePage",
    "Client",
    "Codec",
    "Collection",
    "ConflictError",
    "Count",
    "CursorTooOldError",
    "Duration",
    "Element",
    "Entry",
    "FencedError",
    "GrammeError",
    "Health",
    "Index",
    "IndexStatus",
    "InvalidRequestError",
    "KeyNotFoundError",
    "Keyspace",
    "Lease",
    "Lock",
    "LockHeldError",
    "LockLostError",
    "Name",
    "Options",
    "Outcome",
    "Page",
    "Pages",
    "Patch",
    "PreconditionFailedError",
    "Regions",
    "Report",
    "Resolver",
    "Result",
    "Row",
    "Session",
    "SiblingsError",
    "StrongBucket",
    "TransportError",
    "UnavailableError",
    "UndecodableError",
    "Written",
    "model_codec",
    "path",
    "sortkeys",
]
