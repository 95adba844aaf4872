"""Errors, and their construction from problem documents."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Literal, TypeAlias

Outcome: TypeAlias = Literal["none", "partial", "unknown"]
_OUTCOMES: tuple[Outcome, ...] = ("none", "partial", "unknown")


def least_certain(first: Outcome, second: Outcome) -> Outcome:
    return max(first, second, key=_OUTCOMES.index)


class GrammeError(Exception):
    """A failed call. Invalid arguments raise `ValueError` or `TypeError` instead."""

    type: str
    """The last segment of the problem type, such as `lock-held`."""
    retryable: bool
    """Whether the cause is temporary. A new call is a new change, so check `outcome` too."""
    code: str | None = None
    """The cause, for the types that have several."""
    status: int | None = None
    """The HTTP status, if a node responded."""
    request_id: str | None = None
    """The id under which the node logged the request."""
    endpoint: str | None = None
    """The endpoint of the last attempt."""
    problem: Mapping[str, Any] = {}
    """The node's problem document."""
    _headers: Mapping[str, str] = {}
    _is_only_attempt = False
    """Whether no earlier attempt of the call can have had an effect."""

    def __init__(self, detail: str, type: str = "", outcome: Outcome = "none", *, retryable: bool = False) -> None:
        super().__init__(detail)
        self.type, self.outcome, self.retryable = type, outcome, retryable

    @property
    def outcome(self) -> Outcome:
        """Whether a change was applied: not at all, by too few replicas, or possibly."""
        return self._outcome

    @outcome.setter
    def outcome(self, outcome: Outcome) -> None:
        # Task queues rebuild an error from its arguments alone.
        self._outcome, self.args = outcome, (*self.args[:1], self.type, outcome)

    def __str__(self) -> str:
        facts = {"outcome": self.outcome, "endpoint": self.endpoint, "request": self.request_id}
        return f"{self.type}: {self.args[0]} ({', '.join(f'{name} {fact}' for name, fact in facts.items() if fact)})"


class TransportError(GrammeError):
    """No node responded in time, or the response did not come from a node."""


class UnavailableError(GrammeError):
    """The node is overloaded or stopping, too few replicas responded, or the token exceeded its rate limit."""


class AuthError(GrammeError):
    """The token or certificate is missing or unknown, or lacks a permission."""


class InvalidRequestError(GrammeError):
    """The node rejected the request as invalid or too large, or the bucket is full, closed, dropped or protected."""


class KeyNotFoundError(GrammeError):
    """An update without a default found no value."""


class SiblingsError(GrammeError):
    """The key has concurrent values, and its bucket was opened without a resolver."""


class UndecodableError(GrammeError):
    """The bucket's codec cannot decode the value that was accessed."""


class ConflictError(GrammeError):
    """The change conflicts with the key's state; `code` has the cause."""


class PreconditionFailedError(GrammeError):
    """The condition `if_match` or `if_absent` is false."""


class FencedError(GrammeError):
    """The key has accepted a write with a higher fencing token."""


class LockHeldError(GrammeError):
    """The lock has another holder."""


class LockLostError(GrammeError):
    """The lease expired or was broken."""


class CursorTooOldError(GrammeError):
    """The feed cannot resume from this cursor; `code` has the cause."""


_BY_TYPE: dict[str, type[GrammeError]] = {
    "conflict": ConflictError,
    "precondition-failed": PreconditionFailedError,
    "fenced": FencedError,
    "lock-held": LockHeldError,
    "lock-lost": LockLostError,
    "cursor-too-old": CursorTooOldError,
    **dict.fromkeys(("quota-exceeded", "bucket-closed", "bucket-dropped", "bucket-protected"), InvalidRequestError),
}
_BY_STATUS: dict[int, type[GrammeError]] = {
    **dict.fromkeys((400, 413, 414, 415, 428, 431), InvalidRequestError),
    **dict.fromkeys((401, 403), AuthError),
    **dict.fromkeys((408, 421, 429, 503, 504, 507), UnavailableError),
}


def from_problem(problem: Mapping[str, Any], status: int) -> GrammeError:
    name = str(problem.get("type", "invalid-response")).rpartition("/")[2]
    if name == "attempt-expired":
        # Start times are the client's own concern. To a program, an expiry is a timeout.
        name, status = "quorum-timeout", 504
    outcome = problem.get("outcome")
    detail = problem.get("detail", f"the node responded with status {status}")
    if status == 401:
        detail = f"{detail}; check the option `token` or GRAMME_TOKEN, or the file in GRAMME_TOKEN_FILE"
    error = (_BY_TYPE.get(name) or _BY_STATUS.get(status, GrammeError))(
        detail,
        name,
        outcome if outcome in _OUTCOMES else "unknown",
        retryable=problem.get("retryable") is True,
    )
    error.status, error.problem = status, problem
    error.code, error.request_id = problem.get("code"), problem.get("requestId")
    return error
