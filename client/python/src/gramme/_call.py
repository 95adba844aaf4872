"""Attempts, retries and outcomes: rules 3 to 6, 8, 9, 14 and 15 of the rules for clients."""

from __future__ import annotations

import json
import math
import random
from enum import Enum, auto
from functools import partial
from time import monotonic, time
from typing import Any

from ._core import Core, Sender, new_id
from ._effects import NoResponse, Op, Pool, Response, Send, Sleep, T
from ._endpoints import WRONG_CLUSTER, Endpoint
from ._errors import GrammeError, Outcome, TransportError, from_problem, least_certain
from ._hedging import MAX_HEDGES, Latency
from ._observer import Observer
from ._wire import Duration, call_timeout, query

SLOW = 10
"""Multiplies the timeouts of requests that do much work, such as a step of a count."""
_RETRY_WINDOW_SECONDS = 50
_SINCE_MAX_AGE_SECONDS = 5
_MAX_RESTARTS = 32
_MAX_SENDER_IDLE_SECONDS = 10
"""After a longer pause, this process may be one of several copies of a snapshot. Only the wall clock shows that."""
EXPIRED = 408
_RECOVERY_SECONDS = 1
"""A node that has resumed from a pause refuses changes for this long."""
_REFUSALS = {"precondition-failed", "fenced", "not-a-number", "conflict", "lock-held", "lock-lost", "quota-exceeded"}
_NOT_SERVING = {"starting", "draining", "region-not-serving", "wrong-cluster"}


class Kind(Enum):
    READ = auto()
    IDEMPOTENT = auto()
    """A change that takes no id, because it can be repeated."""
    WRITE = auto()
    STRONG = auto()


def backoff(failures: int, first: float = 0.025, longest: float = 0.25) -> float:
    return random.uniform(0, min(longest, first * 2 ** min(failures - 1, 20)))


def retry_after(error: GrammeError) -> float:
    return _retry_after_header(error) if error.status == 429 else 0


def _retry_after_header(error: GrammeError) -> int:
    text = error._headers.get("retry-after", "")
    return int(text) if text.isdecimal() else 1


class Progress:
    """The possible effect of the failed attempts of one request, or of one operation in a batch."""

    outcome: Outcome = "none"
    _restarts = 0

    def __init__(self, kind: Kind) -> None:
        self.kind = kind

    def on_failure(self, error: GrammeError) -> bool:
        """Sets the error's outcome to that of all attempts. Returns whether to start over with a newer `since`."""
        error._is_only_attempt = self.outcome == "none"
        is_refusal = self.kind is Kind.STRONG and error.outcome == "none" and error.type in _REFUSALS
        if self.kind is Kind.READ or is_refusal:
            self.outcome = "none"
        else:
            self.outcome = least_certain(self.outcome, error.outcome)
        if error.type == "too-late" and self.outcome != "none":
            self.outcome = "unknown"
        error.outcome = self.outcome
        if self.kind is not Kind.STRONG or error.type != "too-late" or self.outcome != "none":
            return False
        self._restarts += 1
        return self._restarts <= _MAX_RESTARTS


class Attempts:
    """The deadline, the endpoints and the pauses of one call."""

    endpoint: Endpoint
    _failures = 0
    _fails_over = False
    _hedges = 0
    _not_before = 0.0
    """Until then, a node may still start an attempt that has failed."""
    _start_by = -math.inf
    """The start time of the last attempt, if its endpoint accepts one on any change."""
    _expired_early: float | None = None
    _excused = 0
    _sent = -math.inf
    _has_lost_turn = False
    """Whether the last attempt's endpoint has failed, and was not merely late."""
    _observer: Observer | None = None

    def __init__(self, core: Core, scale: float = 1, timeout: float | None = None, pool: Pool = Pool.CALLS) -> None:
        self._core, self._pool = core, pool
        self._started = monotonic()
        self._deadline = self._started + (core.settings.timeout * scale if timeout is None else timeout)
        self._limit = core.settings.attempt_timeout * scale
        self._tried: tuple[str, ...] = ()
        core.on_call()

    @property
    def remaining(self) -> float:
        return self._deadline - monotonic()

    def observe(self, method: str, target: str, op: Op[T]) -> Op[T]:
        """Reports the operation that makes these attempts as one call."""
        if hooks := self._core.settings.hooks:
            self._observer = Observer(hooks, method, target)
            return self._observer.call(op)
        return op

    def send(self, call: Call) -> Op[Response]:
        """Makes one attempt. Returns a success or the absence of a key, and raises any other result."""
        if not self._tried:
            yield from self._core.discovery.prepare(self._pool, self._deadline, is_long_poll=call.wait > 0)
        if self._observer:
            return (yield from self._observer.attempt(partial(self._send, call), lambda: self.endpoint.url))
        return (yield from self._send(call, {}))

    def _send(self, call: Call, trace: dict[str, str]) -> Op[Response]:
        core, now = self._core, monotonic()
        endpoint = self.endpoint = core.choose(self._tried, now)
        self._sent, self._has_lost_turn = now, False
        if core.closed:
            raise GrammeError("the client is closed", "closed")
        limit = max(0.001, min(self._limit, self._deadline - now))
        target = call.target
        target = f"{target}timeout={int(min(limit, 60) * 1000)}ms" if call.takes_timeout else target.rstrip("?&")
        self._authorization = core.settings.authorization()
        headers = call.headers | self._authorization | core.directory.identity
        headers |= trace
        latency = self._latency_of(call)
        delay = self._hedge_delay(call, latency, now, limit) if latency else None
        limit = delay or limit
        is_fenced = call.kind is not Kind.READ and endpoint.accepts_start_times and self._expired_early is None
        self._start_by = now + limit if is_fenced else -math.inf
        if is_fenced or (delay and call.kind is not Kind.READ):
            headers["Gramme-Start-By"] = str(endpoint.time_at(now + limit))
        result = yield Send(
            endpoint.url,
            call.method,
            target,
            headers,
            call.body,
            Pool.WAITS if call.wait or call.silence else self._pool,
            limit + call.wait,
            max(self._deadline, now + limit) + call.wait,
            call.silence,
            partial(core.should_leave, endpoint) if call.wait else None,
            endpoint.host,
        )
        elapsed = monotonic() - now
        is_late = result.status == EXPIRED if isinstance(result, Response) else elapsed >= 0.9 * limit
        if isinstance(result, NoResponse) and result.unparsable and call.fallback_type and "Accept" not in call.headers:
            call.headers["Accept"] = call.fallback_type
            return (yield from self._send(call, trace))
        if isinstance(result, Response) and "Gramme-Api" in result.headers and "Gramme-Request-Id" in result.headers:
            self._on_response(call, result, latency, now + elapsed, elapsed)
            # Even a rejected HEAD has served its purpose, and it has no problem document.
            if result.status <= 300 or result.status == 304 or call.method == "HEAD":
                if not call.is_batch:
                    self.on_result(None)
                return result
            error = _problem_in(result)
            if error.type == "wrong-cluster" and not core.settings.behind_proxy:
                error.outcome = "none"
            self.on_result(error)
            if error.type == "key-not-found" and call.kind is Kind.READ:
                return result
            error = self.return_to_proxy(error) or error
        else:
            error = _transport_error(result)
            endpoint.on_foreign_result(result)
        error.endpoint = endpoint.url
        if delay and call.kind is not Kind.READ and error.outcome != "none":
            self._not_before = now + delay
        is_unsent = isinstance(result, NoResponse) and not result.maybe_sent
        self._fails_over = error.type in _NOT_SERVING or is_unsent
        is_only_late = delay and is_late and endpoint.responded > now
        # Calls in flight fail together, so only the first stall lengthens the rest.
        if (self._fails_over or isinstance(error, TransportError)) and not (endpoint.is_stalled or is_only_late):
            endpoint.avoid(now + elapsed, at_least=elapsed)
            endpoint.is_stalled = is_late and len(core.settings.endpoints) + len(core.directory.permitted) > 1
            is_gone = (is_unsent and not is_late) or error.status == WRONG_CLUSTER
            if is_gone and core.directory.reserves.get(endpoint.url) is endpoint:
                # It must be confirmed again before it receives the token.
                endpoint.is_usable = False
        self._has_lost_turn |= (self._fails_over or isinstance(error, TransportError)) and not (delay and is_late)
        if is_late and isinstance(result, Response) and self.on_expired():
            raise error
        if core.hedging and delay and is_late:
            self._hedges += 1
            self._fails_over = True
            if not is_unsent:
                core.hedging.on_hedge()
        elif elapsed >= 0.9 * limit:
            self._limit *= 2
        elif core.hedging and error.type == "overloaded":
            core.hedging.on_overload()
        raise error

    def return_to_proxy(self, error: GrammeError) -> GrammeError | None:
        """Returns a retryable error in place of a member's refusal of the credentials, which a gateway may add."""
        directory, has_attempts = self._core.directory, self._failures + 2 < self._core.settings.max_attempts
        is_refused_detour = error.status in (401, 403) and directory.is_detour(self.endpoint)
        if is_refused_detour and has_attempts and directory.end_referrals():
            return TransportError(f"the member refused the call: {error}", "transport", retryable=True)
        return None

    def on_result(self, error: GrammeError | None) -> None:
        """Records whether the last attempt's node has served it. One that responds but cannot serve loses its turn."""
        endpoint, zone = self.endpoint, self._core.settings.zone
        endpoint.on_node_result(error)
        if error and error.status in (503, 504) and error.type not in _NOT_SERVING:
            # An overloaded node keeps its share of the calls, but not the whole zone's.
            self._has_lost_turn = error.type != "overloaded" or bool(zone and endpoint.zone == zone)
            if self._has_lost_turn and not endpoint.is_avoided(self._sent):
                endpoint.avoid(monotonic())

    def on_batch_result(self, error: GrammeError | None) -> None:
        """Like `on_result`. A node that is not serving responds to a batch with 200, and fails each operation."""
        self.on_result(error)
        if error and error.type in _NOT_SERVING:
            self._has_lost_turn = self._fails_over = True
            self.endpoint.avoid(monotonic())

    def report(self, error: GrammeError) -> None:
        """Reports a failure within a successful response as the call's error."""
        if self._observer:
            self._observer.on_error(error)

    def discover(self, wait: float = 0) -> Op[None]:
        """Refreshes the client's knowledge of the ring, if that is due. A long poll's wait extends the deadline."""
        if self.endpoint.responded >= self._sent:
            yield from self._core.discovery.refresh(self.endpoint, self._pool, self._deadline + wait)

    def on_expired(self) -> bool:
        """Returns whether the last attempt expired before its start time. If so, later attempts have none."""
        now = monotonic()
        if now < self._start_by:
            self._expired_early = now
        return now < self._start_by

    def _latency_of(self, call: Call) -> Latency | None:
        hedging = self._core.hedging
        if not hedging or call.wait or call.kind is Kind.STRONG:
            return None
        return hedging.latency_of(call.method, call.target, call.headers, call.body)

    def _hedge_delay(self, call: Call, latency: Latency, now: float, limit: float) -> float | None:
        """Returns the shorter limit of an attempt that a hedge may replace."""
        core, endpoint = self._core, self.endpoint
        if latency.delay is None or self._failures > self._hedges or self._hedges >= MAX_HEDGES:
            return None
        delay: float = latency.delay * 2**self._hedges
        if (
            delay > limit / 2
            or self._failures + 1 >= core.settings.max_attempts
            or (call.kind is not Kind.READ and not endpoint.has_recent_time(now + delay))
            or not core.has_alternative(endpoint, now)
            or not (core.hedging and core.hedging.has_token())
        ):
            return None
        return delay

    def _on_response(self, call: Call, response: Response, latency: Latency | None, now: float, elapsed: float) -> None:
        core, endpoint, hedge_time = self._core, self.endpoint, response.headers.get("Gramme-Time")
        core.since = max(core.since, int(response.headers.get("Gramme-Since", 0)))
        core.since_received = now
        endpoint.responded = now
        core.discovery.on_response(response)
        if endpoint.is_stalled:
            endpoint.end_stall()
        clock = response.headers.get("Gramme-Clock")
        if reading := clock or hedge_time:
            endpoint.time, endpoint.time_received = int(reading), now
        endpoint.accepts_start_times = bool(clock)
        if latency and (response.status <= 300 or response.status == 404):
            latency.add(elapsed, may_hedge=call.kind is Kind.READ or hedge_time is not None)

    def has_outdated_token(self, error: GrammeError) -> bool:
        """Whether the node rejected a token that has been replaced since the last attempt."""
        return error.status == 401 and self._authorization != self._core.settings.authorization()

    def pause(self, error: GrammeError, kind: Kind) -> Op[bool]:
        """Waits until the next attempt is due. Returns `False` if there must be none."""
        may_retry = yield from self._pause(error, kind)
        if self._has_lost_turn and not may_retry:
            self._core.discovery.is_search_due = True
        return may_retry

    def _pause(self, error: GrammeError, kind: Kind) -> Op[bool]:
        core = self._core
        self._failures += 1
        self._tried += (self.endpoint.url,)
        early = self._expired_early
        is_excused = early is not None and error.status == 504 and monotonic() - early < _RECOVERY_SECONDS
        is_overloaded = error.type == "overloaded"
        self._excused += is_excused or (is_overloaded and not core.settings.has_attempt_limit)
        if not error.retryable or self._failures - self._excused >= core.settings.max_attempts:
            yield from self.discover()
            return False
        if self._has_lost_turn:
            yield from self.discover()
            is_next_last = self._failures + 1 >= core.settings.max_attempts
            if is_next_last or not self.endpoint.may_offer_other_node(self._tried):
                yield from core.discovery.find_alternative(self._tried, self._pool, self._deadline)
            core.directory.report(self.endpoint, error.args[0])
        fails_over, self._fails_over = self._fails_over, False
        at_once = fails_over and any(each.url not in self._tried for each in core.endpoints)
        seconds = max(0 if at_once else backoff(self._failures) + retry_after(error), self._not_before - monotonic())
        end = self._deadline if kind is Kind.READ else min(self._deadline, self._started + _RETRY_WINDOW_SECONDS)
        if is_overloaded:
            seconds = max(self._overload_pause(error), self._not_before - monotonic())
        is_free = fails_over or is_excused or is_overloaded or error.status == 429
        if monotonic() + seconds >= end or not (is_free or core.take_retry_token()):
            return False
        yield Sleep(seconds)
        return monotonic() < end

    def _overload_pause(self, error: GrammeError) -> float:
        """Doubles up to `Retry-After`. Beyond the default attempts or the retry budget, it is that of a 429."""
        longest = _retry_after_header(error) or 1
        if self._failures < self._core.settings.max_attempts and self._core.take_retry_token():
            return backoff(self._failures, longest=longest)
        return longest + backoff(self._failures)

    def fresh_since(self) -> Op[int]:
        if monotonic() - self._core.since_received > _SINCE_MAX_AGE_SECONDS:
            call = Call("HEAD", "/v1/ring?")
            call.takes_timeout = False
            yield from call.run(Attempts(self._core, timeout=self.remaining, pool=self._pool))
        return self._core.since


class Call(Progress):
    """A request that is encoded once, and sent until it succeeds or must not be retried.

    Its target ends in `?` or `&`. To repeat an uncertain strong change later, run the same call again.
    """

    takes_timeout = True
    is_batch = False
    """Whether only the results in the response show that the node has served it."""
    wait: float = 0
    silence: float | None = None
    fallback_type: str | None = None
    """The content type to request if the HTTP library rejects the response."""

    def __init__(
        self,
        method: str,
        target: str,
        kind: Kind = Kind.READ,
        headers: dict[str, str] | None = None,
        body: bytes | None = None,
    ) -> None:
        self.method, self.target, self.kind, self.body = method, target, kind, body
        self.headers = headers or {}
        if (kind is Kind.WRITE or kind is Kind.STRONG) and "Gramme-Sequence" not in self.headers:
            self.headers["Idempotency-Key"] = new_id()

    def run(self, attempts: Attempts) -> Op[Response]:
        return attempts.observe(self.method, self.target, self._run(attempts))

    def _run(self, attempts: Attempts) -> Op[Response]:
        if self.kind is Kind.STRONG and "Gramme-Since" not in self.headers:
            self.headers["Gramme-Since"] = str((yield from attempts.fresh_since()))
        while True:
            if self.outcome != "none" and self.kind is not Kind.IDEMPOTENT:
                self.headers["Gramme-Repeat"] = "true"
            try:
                response = yield from attempts.send(self)
                if not response.stream:
                    yield from attempts.discover(self.wait)
                return response
            except GrammeError as failure:
                error = failure
            except BaseException:
                self.outcome = "unknown"
                raise
            if self.on_failure(error) and attempts.remaining > 0:
                attempts._core.since = int(error._headers["gramme-since"])
                self.headers["Gramme-Since"] = error._headers["gramme-since"]
            elif not (yield from attempts.pause(error, self.kind)):
                raise error


def send_patch(core: Core, target: str, headers: dict[str, str], body: bytes, timeout: float | None) -> Op[Response]:
    if core.settings.behind_proxy:
        return (yield from Call("PATCH", target, Kind.WRITE, headers, body).run(Attempts(core, timeout=timeout)))
    idle = core.process.idle_senders(target.partition("?")[0])
    try:
        sender = idle.pop()
    except IndexError:
        sender = Sender()
    if sender.number and abs(time() - sender.used) > _MAX_SENDER_IDLE_SECONDS:
        sender = Sender()
    sender.used = time()
    sender.number += 1
    headers["Gramme-Sequence"] = f"{sender.name}:{sender.number}"
    call = Call("PATCH", target, Kind.WRITE, headers, body)
    try:
        return (yield from call.run(Attempts(core, timeout=timeout)))
    finally:
        # The sender's next patch would release the receipt that a delayed attempt must find.
        if call.outcome == "none":
            idle.append(sender)


def administer(
    core: Core, method: str, path: str, body: bytes | None = None, timeout: Duration | None = None
) -> Op[Any]:
    """Reads or changes the settings of a bucket or an index, and returns the response's JSON."""
    kind = Kind.READ if method == "GET" else Kind.IDEMPOTENT
    call = Call(method, path, kind, {"Content-Type": "application/json"} if body else None, body)
    call.takes_timeout = False
    response = yield from call.run(Attempts(core, 1 if kind is Kind.READ else SLOW, call_timeout(timeout)))
    return json.loads(response.body)


def add_up(core: Core, method: str, target: str, members: tuple[str, ...], timeout: float | None) -> Op[list[int]]:
    """Runs all steps of a count or clear."""
    kind = Kind.READ if method == "GET" else Kind.IDEMPOTENT
    totals, cursor = [0] * len(members), None
    while True:
        try:
            call = Call(method, target + query({"cursor": cursor}), kind)
            response = yield from call.run(Attempts(core, SLOW, timeout))
        except GrammeError as error:
            if cursor and kind is not Kind.READ:
                error.outcome = least_certain(error.outcome, "partial")
            raise
        step = json.loads(response.body)
        totals = [total + step[member] for total, member in zip(totals, members, strict=True)]
        if not (cursor := step.get("next")):
            return totals


def _problem_in(response: Response) -> GrammeError:
    try:
        problem = json.loads(response.body)
    except ValueError:
        problem = None
    error = from_problem(problem if isinstance(problem, dict) else {}, response.status)
    error.request_id = response.headers["Gramme-Request-Id"]
    error._headers = {name.lower(): value for name, value in response.headers.items()}
    return error


def _transport_error(result: Response | NoResponse) -> GrammeError:
    if isinstance(result, NoResponse):
        return TransportError(result.reason, "transport", "unknown" if result.maybe_sent else "none", retryable=True)
    if result.stream:
        result.stream.close()
    if "Gramme-Request-Id" in result.headers:
        return GrammeError("the node is older than release 0.5.0; upgrade it", "old-node", "unknown")
    detail = f"the response with status {result.status} did not come from a Gramme node; check the endpoint"
    return TransportError(detail, "transport", "none" if 300 <= result.status < 500 else "unknown", retryable=True)
