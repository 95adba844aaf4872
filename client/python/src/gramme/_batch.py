"""Batches: rule 13 of the rules for clients."""

from __future__ import annotations

import copy
import json
from base64 import b64encode
from collections.abc import Callable, Iterator, Mapping
from typing import Any, Generic, Unpack

from ._bucket import AsyncBucket, AsyncCollection, Bucket, Collection
from ._call import EXPIRED, Attempts, Call, Kind, Progress
from ._codecs import V
from ._core import Core, new_id
from ._effects import Op, T
from ._entry import Entry, Written
from ._errors import GrammeError, from_problem, least_certain
from ._json import dump_json
from ._keys import Keyspace, check_delete
from ._modes import Asyncio, Blocking, Bound, M, operation
from ._patch import Patch, patch_json
from ._strong import AsyncStrongBucket, StrongBucket
from ._wire import Duration, Name, Regions, call_timeout, check_names_differ, check_regions, integer, millis, name_bytes

_MAX_OPERATIONS = 1000
_MAX_BYTES = 1 << 20


class Result(Generic[T]):
    """The result of one operation, which is available once its batch has been sent."""

    error: GrammeError | None = None
    """The operation's failure, with its own outcome."""
    _value: tuple[T] | None = None

    @property
    def value(self) -> T:
        """The result that the single call would have returned. Raises `error` if there is one."""
        if self._value is None:
            raise self.error or RuntimeError("the operation has no result yet; send its batch first")
        return self._value[0]


class _Operation(Progress):
    def __init__(
        self, keys: Keyspace[Any, Any], key: Name, members: dict[str, Any], convert: Callable[[Any], Any]
    ) -> None:
        super().__init__(Kind.READ if members["op"] == "get" else keys._kind)
        self.result: Result[Any] = Result()
        self.path, self.since = keys._path(key), 0
        self._session, self._convert = keys._options.session, convert
        entry = keys._entry(key)
        for field, name in (("bucket", keys._options.name), ("key", entry.key), ("sort", entry.sort)):
            if isinstance(name, str):
                members[field] = name
            elif name is not None:
                members[field + "Base64"] = b64encode(name_bytes(name, field)).decode()
        members["strong"] = keys._kind is Kind.STRONG or None
        if self.kind is Kind.READ:
            members.update(r=keys._options.r, readAfter=self._session and self._session._read_after(self.path))
        else:
            members.update(w=keys._options.w, idempotencyKey=new_id())
        self._sent_contexts = members.get("readAfter") or members.get("context")
        self.json = dump_json({name: member for name, member in members.items() if member is not None})

    def encode(self) -> bytes:
        since = b',"since":"%d"' % self.since if self.kind is Kind.STRONG else b""
        return self.json[:-1] + since + (b"}" if self.outcome == "none" else b',"repeat":true}')

    def on_result(self, result: Mapping[str, Any]) -> bool:
        """Records the operation's own result, and returns whether it must start over at once."""
        if "problem" in result:
            error = from_problem(result["problem"], result["status"])
            if error.type != "key-not-found" or self.kind is not Kind.READ:
                return self.fail(error)
        self.result.error, self.result._value = None, (self._convert(result),)
        if self._session:
            self._session._remember(self.path, self._sent_contexts, result.get("context"))
        return False

    def fail(self, error: GrammeError) -> bool:
        self.result.error, self.result._value = error, None
        return self.on_failure(error)


def _written(result: Mapping[str, Any]) -> Written:
    return Written(result.get("context"), result.get("etag"), int(result["version"]) if "version" in result else None)


class _Batch(Bound[M]):
    def __init__(self, core: Core) -> None:
        self._core = core
        self._operations: list[_Operation] = []

    def get(self, bucket: Keyspace[M, V], key: Name, *, regions: Regions | None = None) -> Result[Entry[V]]:
        """Adds a read."""
        if (pr := bucket._options.pr) is not None:
            raise ValueError(f"a batch cannot apply pr={pr}; use the bucket's `get`, or open the bucket without `pr`")
        members = {"op": "get", "regions": regions}
        return self._add(bucket, key, members, lambda result: bucket._entry(key)._with_json(result))

    def put(
        self,
        bucket: Keyspace[M, V],
        key: Name,
        value: V,
        *,
        context: str | None = None,
        ttl: Duration | None = None,
        metadata: Mapping[str, str] | None = None,
        if_match: str | None = None,
        if_absent: bool = False,
        fence: int | None = None,
        regions: Regions | None = None,
    ) -> Result[Written]:
        """Adds a put."""
        check_names_differ(metadata or {})
        members = {
            "op": "put",
            "base64": b64encode(bucket._options.codec._encoded(value)).decode(),
            "contentType": bucket._options.codec.content_type,
            "context": context,
            "ttl": millis(ttl, "ttl"),
            "metadata": dict(metadata) if metadata else None,
            "ifMatch": if_match,
            "ifNoneMatch": "*" if if_absent else None,
            "fence": fence,
            "regions": regions,
        }
        return self._add(bucket, key, members, _written)

    def delete(
        self,
        bucket: Keyspace[M, Any],
        key: Name,
        *,
        context: str | None = None,
        force: bool = False,
        if_match: str | None = None,
        fence: int | None = None,
        regions: Regions | None = None,
    ) -> Result[Written]:
        """Adds a delete."""
        members: dict[str, Any] = {"op": "delete", "context": context, "ifMatch": if_match, "fence": fence}
        members["regions"] = regions
        if bucket._kind is not Kind.STRONG:
            check_delete(context, force)
            members["force"] = context is None
        return self._add(bucket, key, members, _written)

    def patch(
        self,
        bucket: Bucket[Any] | Collection[Any] | AsyncBucket[Any] | AsyncCollection[Any],
        key: Name,
        *,
        ttl: Duration | None = None,
        regions: Regions | None = None,
        **patch: Unpack[Patch],
    ) -> Result[Written]:
        """Adds a patch. It has a request id, so it suits up to 11 writes per second to one document."""
        members = {"op": "patch", "patch": patch_json(patch), "ttl": millis(ttl, "ttl"), "regions": regions}
        return self._add(bucket, key, members, _written)

    def add(
        self,
        bucket: StrongBucket[Any] | AsyncStrongBucket[Any],
        key: Name,
        amount: int = 1,
        *,
        ttl: Duration | None = None,
        fence: int | None = None,
    ) -> Result[int]:
        """Adds an addition to a strong key."""
        members = {"op": "add", "amount": integer(amount, "amount"), "ttl": millis(ttl, "ttl"), "fence": fence}
        return self._add(bucket, key, members, lambda result: int(result["sum"]))

    @operation
    def send(self, *, raise_on_error: bool = True, timeout: Duration | None = None) -> Op[list[Result[Any]]]:
        """Sends the operations that were added since the last call, and returns their results in order.

        All operations are tried. Unless `raise_on_error` is false, the first failure is then raised with the outcome
        of the whole batch, which is at least `partial` if any change succeeded.
        """
        limit = call_timeout(timeout)
        operations, self._operations = self._operations, []
        for part in _split(operations):
            yield from self._send(part, limit)
        errors = [each.result.error for each in operations if each.result.error]
        if errors and raise_on_error:
            error = copy.copy(errors[0])
            is_applied = any(each.kind is not Kind.READ and not each.result.error for each in operations)
            error.outcome = "partial" if is_applied else "none"
            for other in errors:
                error.outcome = least_certain(error.outcome, other.outcome)
            raise error
        return [each.result for each in operations]

    def _add(
        self, keys: Keyspace[Any, Any], key: Name, members: dict[str, Any], convert: Callable[[Any], T]
    ) -> Result[T]:
        if keys._core is not self._core:
            raise ValueError(f"{keys!r} belongs to another client than the batch")
        if check_regions(members.get("regions")) and keys._kind is Kind.STRONG:
            raise ValueError("a strong key takes no regions, because its home region decides every operation")
        self._operations.append(_Operation(keys, key, members, convert))
        return self._operations[-1].result

    def _send(self, pending: list[_Operation], timeout: float | None) -> Op[None]:
        attempts = Attempts(self._core, scale=1 + len(pending) / 100, timeout=timeout)

        def run() -> Op[None]:
            yield from self._complete(attempts, pending)
            if error := next((each.result.error for each in pending if each.result.error), None):
                attempts.report(error)
            yield from attempts.discover()

        return attempts.observe("POST", "/v1/batch", run())

    def _complete(self, attempts: Attempts, pending: list[_Operation]) -> Op[None]:
        kind = Kind.READ if all(each.kind is Kind.READ for each in pending) else Kind.WRITE
        if any(each.kind is Kind.STRONG for each in pending):
            try:
                since = yield from attempts.fresh_since()
            except GrammeError as error:
                return _fail_all(pending, error)
            for each in pending:
                each.since = since
        while pending:
            pending = yield from self._attempt(attempts, pending)
            errors = [each.result.error for each in pending if each.result.error]
            temporary = [error for error in errors if error.retryable]
            if temporary:
                cause = max(temporary, key=lambda error: (error.status == 429, error.type == "overloaded"))
                if not (yield from attempts.pause(cause, kind)):
                    return None
            elif attempts.remaining <= 0:
                return None
        return None

    def _attempt(self, attempts: Attempts, pending: list[_Operation]) -> Op[list[_Operation]]:
        """Sends the operations once, and returns those to send again."""
        body = b'{"operations":[' + b",".join(each.encode() for each in pending) + b"]}"
        call = Call("POST", "/v1/batch?encoding=base64&", Kind.IDEMPOTENT, {"Content-Type": "application/json"}, body)
        call.is_batch = True
        try:
            response = yield from attempts.send(call)
        except GrammeError as error:
            _fail_all(pending, error)
            return pending if error.retryable else []
        last_of_key = {each.path: each for each in pending}
        unresolved, expired_keys = [], set()
        results = json.loads(response.body)["results"]
        if all(result["status"] == 403 for result in results) and (
            retry := attempts.return_to_proxy(from_problem(results[0]["problem"], 403))
        ):
            _fail_all(pending, retry)
            return pending
        has_progressed = any("problem" not in result for result in results)
        for each, result in zip(pending, results, strict=True):
            starts_over = each.on_result(result)
            if starts_over:
                self._core.since = each.since = int(result["version"])
            failure = each.result.error
            was_skipped = failure and failure.type == "response-too-large" and has_progressed
            if result["status"] == EXPIRED:
                attempts.on_expired()
                expired_keys.add(each.path)
            # A retry must not overtake a later operation on its key. After an expiry, those can only have read.
            is_unresolved = starts_over or was_skipped or (failure and failure.retryable)
            if each.path in expired_keys or (is_unresolved and last_of_key[each.path] is each):
                unresolved.append(each)
        attempts.on_batch_result(pending[0].result.error if all(each.result.error for each in pending) else None)
        return unresolved


class Batch(_Batch[Blocking], mode=Blocking):
    """Collects operations on any buckets and collections, and sends them in few requests. It is not atomic.

    The options are those of the single calls. Operations on one key run in order.
    """


class AsyncBatch(_Batch[Asyncio], mode=Asyncio):
    """The asyncio form of `Batch`."""


def _fail_all(operations: list[_Operation], error: GrammeError) -> None:
    for each in operations:
        each.fail(copy.copy(error))


def _split(operations: list[_Operation]) -> Iterator[list[_Operation]]:
    part: list[_Operation] = []
    size = 0
    for each in operations:
        if part and (len(part) == _MAX_OPERATIONS or size + len(each.json) > _MAX_BYTES):
            yield part
            part, size = [], 0
        part.append(each)
        size += len(each.json)
    if part:
        yield part
