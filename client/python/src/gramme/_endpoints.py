"""The addresses that may receive a client's calls: rule 16 of the rules for clients. Like the core, this has no locks.

The other members of the ring, and the addresses of a name that has several, are reserves. The configured endpoints
decide whether reserves may be used at all. `Discovery` finds and confirms them.
"""

from __future__ import annotations

import logging
import math
from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum, auto
from time import monotonic

from ._effects import NoResponse, Pool, Response, Send
from ._errors import GrammeError
from ._settings import Settings

LOG = logging.getLogger("gramme")
WRONG_CLUSTER = 421
_TIME_LIFETIME_SECONDS = 60
_PROBE_DELAY_SECONDS = 1
"""If a stalled endpoint's probe is overdue by more, the client has been idle, and knows nothing about that endpoint."""
_PROXY_ATTEMPTS = 3
_REFERRALS = {"draining", "region-not-serving", "not-enough-replicas"}
"""With these, a node of the client's own cluster refers it to the other members, even through a proxy."""


class State(Enum):
    """What the last requests to an endpoint have shown."""

    RESPONDS = auto()
    SILENT = auto()
    """An attempt got no response, which may concern only its connection."""
    UNREACHABLE = auto()
    """A new connection got no response either."""
    REFERS = auto()
    """The node behind it cannot serve."""
    FOREIGN = auto()
    """It leads to another cluster."""


@dataclass(slots=True)
class Endpoint:
    url: str
    host: str | None = None
    """The configured name and port, if this is one of that name's addresses."""
    is_usable: bool = True
    """False for a configured endpoint that has left the ring, and for another until a probe has confirmed it."""
    is_proxy: bool = False
    """Whether this is a configured endpoint that no ring has shown to be a member."""
    state: State = State.RESPONDS
    zone: str | None = None
    is_reported: bool = False
    """Whether its failure has been logged."""
    rest: float = 0
    rests_until: float = -math.inf
    is_stalled: bool = False
    """Whether it gets no turns until it has responded to a probe."""
    responded: float = -math.inf
    time: int = 0
    """Its last `Gramme-Clock` or `Gramme-Time`."""
    time_received: float = -math.inf
    accepts_start_times: bool = False
    """Whether any change may have a start time, and not only one that may be hedged."""

    def send(self, method: str, target: str, headers: dict[str, str], pool: Pool, limit: float) -> Send:
        """Returns a request of the client itself."""
        return Send(self.url, method, target, headers, None, pool, limit, monotonic() + limit, host=self.host)

    @property
    def is_bypassed(self) -> bool:
        return self.is_proxy and self.state in (State.UNREACHABLE, State.REFERS)

    def may_offer_other_node(self, tried: Sequence[str]) -> bool:
        """Whether to retry this proxy before probing the members, which may be unreachable and cost a timeout."""
        return self.is_proxy and self.state is State.REFERS and tried.count(self.url) < _PROXY_ATTEMPTS

    def is_avoided(self, now: float) -> bool:
        return self.is_stalled or self.rests_until > now

    def has_recent_time(self, now: float) -> bool:
        """Whether the reading of the clock is precise enough for a hedge."""
        return now - self.time_received < _TIME_LIFETIME_SECONDS

    def time_at(self, now: float) -> int:
        """Returns a time that the node's clock has certainly reached."""
        return self.time + int((now - self.time_received) * 1000)

    def end_stall(self) -> None:
        self.is_stalled, self.rests_until = False, -math.inf

    def avoid(self, now: float, at_least: float = 0) -> None:
        self.rest = min(5, max(0.1, 2 * self.rest, at_least))
        self.rests_until = now + self.rest

    def on_foreign_result(self, result: Response | NoResponse) -> None:
        """Records a result that is not from a node."""
        if isinstance(result, Response) and self.state is not State.FOREIGN:
            self.state = State.RESPONDS
        elif self.state in (State.RESPONDS, State.REFERS):
            self.state = State.SILENT

    def on_node_result(self, error: GrammeError | None) -> None:
        """Records a node's result. A node that is starting may not know its cluster yet."""
        problem = error.type if error else None
        if problem == "wrong-cluster":
            self.state = State.FOREIGN
        elif problem != "starting":
            self.state = State.REFERS if problem in _REFERRALS else State.RESPONDS
        if not (error and error.retryable):
            self.rest, self.is_reported = 0, False


class Endpoints:
    def __init__(self, settings: Settings) -> None:
        self._zone = settings.zone
        self.configured = [Endpoint(url, is_proxy=True) for url in settings.endpoints]
        self.reserves: dict[str, Endpoint] = {}
        self.identity: dict[str, str] = {"Gramme-Cluster": settings.cluster_id} if settings.cluster_id else {}
        """The header with the cluster's id, from the settings or the first ring."""

    @property
    def _proxies(self) -> list[Endpoint]:
        """The endpoints that decide whether members may be used. There are none while one endpoint is a member."""
        current = [each for each in self.configured if each.is_usable]
        return current if all(each.is_proxy or each.state is State.FOREIGN for each in current) else []

    @property
    def is_switched(self) -> bool:
        """Whether all endpoints lead to another cluster."""
        proxies = self._proxies
        return bool(proxies) and all(each.state is State.FOREIGN for each in proxies)

    @property
    def permitted(self) -> list[Endpoint]:
        """The reserves that the configured endpoints permit at present, whether or not they are confirmed."""
        if self.is_switched:
            return []
        may_use_members = all(each.is_bypassed for each in self._proxies)
        return [each for each in self.reserves.values() if each.host or may_use_members]

    @property
    def usable(self) -> list[Endpoint]:
        return [each for each in (*self.configured, *self.permitted) if each.is_usable] or self.configured

    def is_detour(self, endpoint: Endpoint) -> bool:
        """Whether this is a member that stands in for the proxies."""
        return not endpoint.host and endpoint.url in self.reserves and bool(self._proxies)

    def end_referrals(self) -> bool:
        """Returns the calls to the proxies that respond, if there are any."""
        responding = [each for each in self._proxies if each.state in (State.RESPONDS, State.REFERS)]
        for proxy in responding:
            proxy.state = State.RESPONDS
        return bool(responding)

    def bypassed_proxies(self, now: float, is_long_poll: bool) -> list[Endpoint]:
        """Returns the proxies that a call would go around, except those that have just hung."""
        if not all(each.is_bypassed or not each.is_usable for each in self.configured) or not self.reserves:
            return []
        return [
            each
            for each in self._proxies
            if not (each.is_stalled and (is_long_poll or now < each.rests_until + _PROBE_DELAY_SECONDS))
        ]

    def candidates(self, tried: Sequence[str], now: float) -> list[Endpoint]:
        """Returns the endpoints that take turns for an attempt."""
        referring = [each for each in self.configured if each.is_proxy and each.state is State.REFERS]
        near = [each for each in self.usable if each.zone == self._zone] if self._zone else []
        for preferred in (referring, near):
            if any(each.url not in tried and not each.is_avoided(now) for each in preferred):
                return preferred
        are_well = all(each.is_usable and not each.rest for each in self.configured)
        return self.configured if are_well and not near and len(tried) < len(self.configured) else self.usable

    def report(self, endpoint: Endpoint, reason: str) -> None:
        """Logs a failover, once until the endpoint serves a call again."""
        if not endpoint.is_reported and len(self.usable) > 1:
            endpoint.is_reported = True
            LOG.warning("failing over from %s: %s", endpoint.url, reason)
