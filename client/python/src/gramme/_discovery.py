"""Finds the cluster's id and the reserves, and confirms them: rule 16 of the rules for clients.

All of this runs within calls, so that it needs no thread and outlives no event loop. It never fails a call.
"""

from __future__ import annotations

import json
import math
import random
import re
import socket
from collections.abc import Sequence
from contextlib import suppress
from time import monotonic
from urllib.parse import urlsplit

from ._effects import NoResponse, Op, Pool, Resolve, Response, Runtime
from ._endpoints import LOG, WRONG_CLUSTER, Endpoint, Endpoints, State
from ._errors import AuthError
from ._settings import Settings

_MIN_INTERVAL_SECONDS = 1
_MAX_INTERVAL_SECONDS = 30
_OPTIONAL_PROBE_SECONDS = 0.25
"""A call that has its result waits no longer for members, which may be unreachable."""
_HANG_SHARE = 1 / 8
"""A proxy hangs if it is silent for this part of the client's timeout. A shorter silence shows nothing."""


class Discovery:
    def __init__(self, settings: Settings, runtime: Runtime, endpoints: Endpoints) -> None:
        self._settings, self._runtime, self._endpoints = settings, runtime, endpoints
        self.is_search_due = False
        """Whether a call has failed, and may have had no time or no attempt left to find another endpoint."""
        self._members: dict[str, str] = {}
        """The zone of each member, by its URL."""
        self._addresses: dict[str, list[str]] = {}
        """The addresses of each host name."""
        self._listed_at: dict[str, list[str]] = {}
        """The addresses that each configured endpoint had when a ring last listed it."""
        self._is_beside_member = False
        """Whether a loopback endpoint is either a member that listens on all interfaces, or a proxy on its machine."""
        self._epoch = ""
        self._fetched = self._resolved = -math.inf
        self._interval = math.inf

    def on_response(self, response: Response) -> None:
        if response.headers.get("Gramme-Ring-Epoch", self._epoch) != self._epoch and response.status != WRONG_CLUSTER:
            self._interval = _MIN_INTERVAL_SECONDS

    def refresh(self, source: Endpoint, pool: Pool, deadline: float, max_age: float = math.inf) -> Op[None]:
        """Fetches the ring, if that is due, from an endpoint that has just responded."""
        now = monotonic()
        if now - self._fetched < max(_MIN_INTERVAL_SECONDS, min(self._interval, max_age)):
            return
        if (self._interval == math.inf and not self._members) or now >= deadline:
            return
        self._fetched, deadline = now, min(deadline, now + self._settings.attempt_timeout)
        former = self._members
        if not self._adopt(source, (yield from self._ask(source, "GET", pool, deadline))):
            return
        # A lookup can block beyond the deadline, so a client that needs only its endpoints avoids it.
        if self._members != former or self._endpoints.reserves.get(source.url) is source:
            yield from self._update(deadline)
        is_orphaned = not any(each.is_usable for each in self._endpoints.configured)
        deadline = min(deadline, monotonic() + _OPTIONAL_PROBE_SECONDS)
        for reserve in self._unconfirmed():
            if is_orphaned or (reserve.zone and reserve.zone == self._settings.zone):
                yield from self._confirm(reserve, pool, deadline)

    def find_alternative(self, tried: Sequence[str], pool: Pool, deadline: float) -> Op[None]:
        """Confirms a reserve, if a call has no other endpoint left. Each step leaves half of the time to the call."""
        now, endpoints = monotonic(), self._endpoints
        if not self._settings.discovery or any(e.url not in tried and not e.is_avoided(now) for e in endpoints.usable):
            return
        if now - self._resolved >= _MIN_INTERVAL_SECONDS:
            yield from self._update(self._halfway(deadline))
        for proxy in endpoints.configured:
            if proxy.is_proxy and proxy.state is State.SILENT and self._members:
                yield from self._check(proxy, self._halfway(deadline))
        if any(each.is_usable and each.url not in tried and not each.is_avoided(now) for each in endpoints.permitted):
            return
        deadline = self._halfway(deadline)
        for reserve in self._unconfirmed():
            if (yield from self._confirm(reserve, pool, deadline)):
                return

    def prepare(self, pool: Pool, deadline: float, is_long_poll: bool) -> Op[None]:
        """Precedes a call, which must not go around a proxy that has been switched since it failed."""
        for proxy in self._endpoints.bypassed_proxies(monotonic(), is_long_poll):
            yield from self._check(proxy, self._halfway(deadline))
        if self.is_search_due:
            self.is_search_due = False
            yield from self.find_alternative([each.url for each in self._endpoints.usable if each.rest], pool, deadline)

    def _check(self, proxy: Endpoint, deadline: float) -> Op[None]:
        """Determines whether a proxy is unreachable, or leads to another cluster."""
        started, settings = monotonic(), self._settings
        result = yield from self._ask(proxy, "OPTIONS", Pool.PROBES, deadline)
        elapsed = monotonic() - started
        has_hung = elapsed >= min(settings.attempt_timeout / 2, _HANG_SHARE * settings.timeout)
        if isinstance(result, NoResponse) and result.is_rejected:
            # Another cluster has another certificate authority, so it fails before it can report its id.
            proxy.state = State.RESPONDS
        elif not isinstance(result, Response):
            was_cut_short = not has_hung and elapsed >= 0.9 * (deadline - started)
            if proxy.state is not State.FOREIGN and not was_cut_short:
                proxy.state, proxy.is_stalled = State.UNREACHABLE, has_hung
                proxy.avoid(monotonic(), at_least=elapsed)
        elif result.status == WRONG_CLUSTER:
            proxy.state = State.FOREIGN
        elif proxy.state is not State.REFERS or "Gramme-Cluster" not in result.headers:
            proxy.state = State.RESPONDS

    def _halfway(self, deadline: float) -> float:
        now = monotonic()
        return now + min(self._settings.attempt_timeout, (deadline - now) / 2)

    def _ask(self, endpoint: Endpoint, method: str, pool: Pool, deadline: float) -> Op[Response | NoResponse]:
        """Sends one request for the ring. `OPTIONS` has no token."""
        try:
            headers = self._endpoints.identity | ({} if method == "OPTIONS" else self._settings.authorization())
        except AuthError as error:
            return NoResponse(str(error), maybe_sent=False)
        limit = max(0.001, deadline - monotonic())
        result: Response | NoResponse = yield endpoint.send(method, "/v1/ring", headers, pool, limit)
        return result

    def _adopt(self, source: Endpoint, result: Response | NoResponse) -> bool:
        """Returns whether the result has members to use."""
        if not isinstance(result, Response) or result.status != 200:
            return False
        scheme, zone = "https" if self._settings.tls else "http", self._settings.zone
        try:
            ring = json.loads(result.body)
            epoch, listed = str(ring["epoch"]), {f"{scheme}://{each['data']}": each for each in ring["members"]}
            # A restored copy lists the original's address for a member that it has never seen.
            may_be_copy = source.is_proxy or _version(epoch)[0] != _version(self._epoch)[0]
            members = {
                url: each["zone"]
                for url, each in listed.items()
                if re.fullmatch(r"\w+://[\w.:[\]-]+", url)
                and _port(url)
                and (each.get("state") != "unknown" or (url in self._members and not may_be_copy))
            }
        except ValueError, KeyError, TypeError:
            return False
        # A node before release 0.7.0 does not send the id, and could not confirm it.
        cluster = result.headers.get("Gramme-Cluster")
        if cluster and self._endpoints.identity.setdefault("Gramme-Cluster", cluster) != cluster:
            return False
        if source.state is State.REFERS and _version(epoch) < _version(self._epoch):
            return False
        is_first, self._epoch, self._interval = not self._epoch, epoch, math.inf
        if not (cluster and self._settings.discovery):
            return False
        if is_first and zone and all(each["zone"] != zone for each in listed.values()):
            LOG.warning("no member is in the zone %s; gramme cluster status lists the zones", zone)
        self._members = members
        self._interval = _MAX_INTERVAL_SECONDS if len(members) == len(listed) else _MIN_INTERVAL_SECONDS
        return True

    def _update(self, deadline: float) -> Op[None]:
        """Determines which endpoints are members, and lists the reserves."""
        self._resolved = monotonic()
        endpoints, members = self._endpoints, self._members
        hosts: dict[str, str | None] = dict.fromkeys(members)
        aliases = set()
        for endpoint in endpoints.configured:
            member = yield from self._identify(endpoint, deadline)
            url, addresses = urlsplit(endpoint.url), self._addresses_of(endpoint.url)
            if len(addresses) == 1 or member == endpoint.url:
                aliases |= {endpoint.url, member}
                endpoint.zone = members.get(member or "")
            if len(addresses) > 1:
                literals = [f"[{address}]" if ":" in address else address for address in addresses]
                hosts |= {f"{url.scheme}://{each}:{_port(endpoint.url)}{url.path}": url.netloc for each in literals}
            if member:
                self._listed_at[endpoint.url] = addresses
            has_left = not member and not set(addresses).isdisjoint(self._listed_at.get(endpoint.url, ()))
            if has_left and endpoint.is_usable:
                LOG.warning("the endpoint %s has left the ring; replace it in the configuration", endpoint.url)
            endpoint.is_usable, endpoint.is_proxy = not has_left, not (member or has_left)
        # A proxy on this machine may be a tunnel that encrypts, so nothing may leave the machine in plain text.
        is_among_members = self._listed_at or self._is_beside_member
        may_be_tunnel = not is_among_members and any(_is_loopback(each.url) for each in endpoints.configured)
        former = endpoints.reserves
        endpoints.reserves = {
            url: former.get(url) or Endpoint(url, host, is_usable=False)
            for url, host in hosts.items()
            if url not in aliases and not (may_be_tunnel and url.startswith("http:") and not _is_loopback(url))
        }
        for gone in former.keys() - endpoints.reserves.keys():
            self._runtime.forget(gone)
        for reserve in endpoints.reserves.values():
            reserve.zone = members.get(reserve.url)

    def _identify(self, endpoint: Endpoint, deadline: float) -> Op[str | None]:
        """Returns a member that is at the endpoint's address, possibly under another name."""
        has_moved = yield from self._resolve(endpoint.url)
        if endpoint.url in self._members:
            return endpoint.url
        for member in self._members:
            if _port(member) == _port(endpoint.url) and not urlsplit(endpoint.url).path:
                if (has_moved or _host(member) not in self._addresses) and monotonic() < deadline:
                    yield from self._resolve(member)
                theirs = self._addresses_of(member)
                if not set(theirs).isdisjoint(self._addresses_of(endpoint.url)):
                    return member
                if _is_loopback(endpoint.url) and not _is_loopback(member) and any(map(_is_own, theirs)):
                    self._is_beside_member = True
        return None

    def _resolve(self, url: str) -> Op[bool]:
        """Returns whether the addresses of the URL's host have changed. A failed lookup keeps them."""
        host, former = _host(url), self._addresses_of(url)
        if not re.fullmatch(r"[\d.]+|.*:.*", host):
            self._addresses[host] = sorted(set((yield Resolve(host, _port(url))))) or former
        return self._addresses_of(url) != former

    def _addresses_of(self, url: str) -> list[str]:
        return self._addresses.get(_host(url), [_host(url)])

    def _unconfirmed(self) -> list[Endpoint]:
        now = monotonic()
        reserves = [each for each in self._endpoints.permitted if not each.is_usable and each.rests_until <= now]
        return sorted(reserves, key=lambda each: (each.rest, each.zone != self._settings.zone, random.random()))

    def _confirm(self, reserve: Endpoint, pool: Pool, deadline: float) -> Op[bool]:
        """Until the cluster's id is known, the only reserves are the addresses of names, and any node will do."""
        started, cluster = monotonic(), self._endpoints.identity.get("Gramme-Cluster")
        if started >= deadline:
            return False
        result = yield from self._ask(reserve, "OPTIONS", pool, deadline)
        headers = result.headers if isinstance(result, Response) else {}
        is_confirmed = "Gramme-Request-Id" in headers and headers.get("Gramme-Cluster") == cluster
        # A restored copy has the original's id, but begins a new term.
        is_confirmed &= _version(headers.get("Gramme-Ring-Epoch", self._epoch))[0] >= _version(self._epoch)[0]
        if is_confirmed and not reserve.host:
            result = yield from self._ask(reserve, "HEAD", pool, deadline)
            is_confirmed = isinstance(result, Response) and result.status not in (401, 403, WRONG_CLUSTER)
        if is_confirmed:
            reserve.is_usable = True
            reserve.end_stall()
        else:
            reserve.avoid(monotonic(), at_least=monotonic() - started)
        return is_confirmed


def _version(epoch: str) -> tuple[int, int]:
    """Returns the term and the number. An epoch of the first term has only the number."""
    parts = re.fullmatch(r"(?:(\d+)\.)?(\d+)", epoch)
    return (int(parts[1] or 1), int(parts[2])) if parts else (1, 0)


def _host(url: str) -> str:
    return urlsplit(url).hostname or ""


def _port(url: str) -> int:
    return urlsplit(url).port or (443 if url.startswith("https:") else 80)


def _is_loopback(url: str) -> bool:
    return bool(re.fullmatch(r"localhost|127\.[\d.]+|::1", _host(url)))


def _is_own(address: str) -> bool:
    """Whether this machine has the address. Connecting a datagram socket only chooses a route, and sends nothing."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with suppress(OSError), socket.socket(family, socket.SOCK_DGRAM) as route:
        socket.inet_pton(family, address)
        route.connect((address, 1))
        return bool(route.getsockname()[0] == address)
    return False
