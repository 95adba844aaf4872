"""The configured endpoints and the discovered ones: rule 16 of the rules for clients. Like the core, this has no locks.

The other members of the ring, and the addresses of a name that has several, are reserves. They get calls only while a
configured endpoint fails, and only after a probe without the token has found the same cluster there.
"""

from __future__ import annotations

import json
import logging
import math
import re
from collections.abc import Sequence
from dataclasses import dataclass
from time import monotonic
from urllib.parse import urlsplit

from ._effects import Op, Pool, Resolve, Response, Runtime, Send
from ._errors import AuthError
from ._settings import Settings

LOG = logging.getLogger("gramme")
_TIME_LIFETIME_SECONDS = 60
_MIN_INTERVAL_SECONDS = 1
_MAX_INTERVAL_SECONDS = 30


@dataclass(slots=True)
class Endpoint:
    url: str
    host: str | None = None
    """The configured name and port, if this is one of that name's addresses."""
    is_usable: bool = True
    """False for a configured endpoint that has left the ring, and for another until a probe has confirmed it."""
    listed_as: str | None = None
    """The URL under which a ring has listed this configured endpoint."""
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


class Endpoints:
    def __init__(self, settings: Settings, runtime: Runtime) -> None:
        self._settings, self._runtime = settings, runtime
        self.configured = [Endpoint(url) for url in settings.endpoints]
        self.identity: dict[str, str] = {"Gramme-Cluster": settings.cluster_id} if settings.cluster_id else {}
        """The header with the cluster's id, from the settings or the first ring."""
        self._reserves: dict[str, Endpoint] = {}
        self._members: dict[str, str] = {}
        """The zone of each member, by its URL."""
        self._addresses: dict[str, list[str]] = {each.url: [] for each in self.configured if _is_name(each.url)}
        self._epoch: str | None = None
        self._fetched = self._checked = -math.inf
        self._check_due = -math.inf if self._addresses and settings.discovery else math.inf

    @property
    def usable(self) -> list[Endpoint]:
        return [each for each in (*self.configured, *self._reserves.values()) if each.is_usable] or self.configured

    def candidates(self, tried: Sequence[str], now: float) -> list[Endpoint]:
        """Returns the endpoints that take turns for an attempt."""
        if now >= self._check_due:
            # Times instead of flags, because a fork can lose the work.
            self._checked, self._check_due = math.inf, now + _MAX_INTERVAL_SECONDS
            self._runtime.detach(self._check())
        if (zone := self._settings.zone) and (near := [each for each in self.usable if each.zone == zone]):
            return near if any(each.url not in tried and not each.is_avoided(now) for each in near) else self.usable
        if all(each.is_usable and not each.rest for each in self.configured) and len(tried) < len(self.configured):
            return self.configured
        return self.usable

    def on_response(self, endpoint: Endpoint, response: Response, now: float) -> None:
        epoch = response.headers.get("Gramme-Ring-Epoch", self._epoch)
        is_serving = response.status < 400 or response.status == 404
        if epoch != self._epoch and is_serving and now - self._fetched >= _MIN_INTERVAL_SECONDS:
            self._fetched = now
            self._runtime.detach(self._fetch_ring(endpoint))

    def on_failure(self, endpoint: Endpoint, is_gone: bool) -> None:
        """Brings the next check forward. A reserve whose node is gone must be confirmed again."""
        if is_gone and self._reserves.get(endpoint.url) is endpoint:
            endpoint.is_usable = False
        if self._addresses or self._reserves:
            self._check_due = min(self._check_due, self._checked + _MIN_INTERVAL_SECONDS)

    def report(self, endpoint: Endpoint, reason: str) -> None:
        """Logs a failover, once until the endpoint serves a call again."""
        if not endpoint.is_reported and len(self.usable) > 1:
            endpoint.is_reported = True
            LOG.warning("failing over from %s: %s", endpoint.url, reason)

    def _fetch_ring(self, source: Endpoint) -> Op[None]:
        try:
            headers = self._settings.authorization() | self.identity
        except AuthError:
            return
        result = yield source.send("GET", "/v1/ring", headers, Pool.WAITS, self._settings.timeout)
        if not isinstance(result, Response) or result.status != 200:
            return
        scheme = "https" if self._settings.tls else "http"
        try:
            ring = json.loads(result.body)
            epoch, members = ring["epoch"], {f"{scheme}://{each['data']}": each["zone"] for each in ring["members"]}
        except (ValueError, KeyError, TypeError):
            return
        # A node before release 0.7.0 does not send the id, and could not confirm it.
        if cluster := result.headers.get("Gramme-Cluster"):
            if self.identity.setdefault("Gramme-Cluster", cluster) != cluster:
                return
            if self._settings.discovery:
                self._members = {url: zone for url, zone in members.items() if re.fullmatch(r"\w+://[\w.:[\]-]+", url)}
                if self._epoch is None and self._settings.zone not in (None, *members.values()):
                    LOG.warning(
                        "no member is in the zone %s; gramme cluster status lists the zones", self._settings.zone
                    )
                self._checked, self._check_due = monotonic(), monotonic() + _MAX_INTERVAL_SECONDS
                self._update()
        self._epoch = epoch

    def _check(self) -> Op[None]:
        if self._settings.discovery:
            for url in list(self._addresses):
                parts = urlsplit(url)
                port = parts.port or (443 if parts.scheme == "https" else 80)
                if found := (yield Resolve(parts.hostname or "", port)):
                    hosts = [f"[{address}]" if ":" in address else address for address in dict.fromkeys(found)]
                    self._addresses[url] = [f"{parts.scheme}://{host}:{port}{parts.path}" for host in hosts]
            self._update()
        self._checked = monotonic()

    def _update(self) -> None:
        members, former = self._members, self._reserves
        hosts: dict[str, str | None] = dict.fromkeys(members)
        aliases = set()
        for endpoint in self.configured:
            addresses = self._addresses.get(endpoint.url, [])
            urls = [endpoint.url, *addresses] if len(addresses) == 1 else [endpoint.url]
            aliases.update(urls)
            hosts |= dict.fromkeys(addresses, urlsplit(endpoint.url).netloc)
            endpoint.listed_as = next((url for url in urls if url in members), endpoint.listed_as)
            endpoint.zone = members.get(endpoint.listed_as or "")
            has_left = endpoint.listed_as in urls and endpoint.listed_as not in members
            if has_left and endpoint.is_usable:
                LOG.warning("the endpoint %s has left the ring; replace it in the configuration", endpoint.url)
            endpoint.is_usable = not has_left
        self._reserves = reserves = {
            url: former.get(url) or Endpoint(url, host, is_usable=False)
            for url, host in hosts.items()
            if url not in aliases
        }
        for url in former.keys() - reserves.keys():
            self._runtime.forget(url)
        for reserve in reserves.values():
            reserve.zone = members.get(reserve.url)
            if not reserve.is_usable:
                self._runtime.detach(self._confirm(reserve))

    def _confirm(self, reserve: Endpoint) -> Op[None]:
        """Until the cluster's id is known, the only reserves are the addresses of names, and any node will do."""
        identity = dict(self.identity)
        result = yield reserve.send("OPTIONS", "/v1/ring", identity, Pool.WAITS, self._settings.timeout)
        headers = result.headers if isinstance(result, Response) else {}
        if "Gramme-Request-Id" in headers and headers.get("Gramme-Cluster") == identity.get("Gramme-Cluster"):
            reserve.is_usable = True
            reserve.end_stall()


def _is_name(url: str) -> bool:
    return not re.fullmatch(r"[\d.]+|.*:.*", urlsplit(url).hostname or "")
