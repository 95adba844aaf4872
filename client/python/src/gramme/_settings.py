"""A client's validated settings, from arguments or the environment."""

from __future__ import annotations

import inspect
import os
import re
import ssl
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path
from time import monotonic
from typing import Any, TypeAlias, TypedDict
from urllib.parse import urlsplit

from ._effects import Pool
from ._errors import AuthError
from ._observer import Hooks, Report
from ._wire import Duration, header_value, parse_duration, positive, seconds

FilePath: TypeAlias = str | os.PathLike[str]
_TOKEN_FILE_REFRESH_SECONDS = 1
_LEASE_CONNECTIONS = 8


class Options(TypedDict, total=False):
    """The keyword arguments of `Client` and `AsyncClient`."""

    token: str | Callable[[], str] | None
    """The access token, or a function that returns the current one without blocking."""
    ca: FilePath | None
    """A PEM file with the certificate authority to trust in place of the system's."""
    cert: FilePath | None
    """A PEM file with the client's certificate."""
    key: FilePath | None
    """A PEM file with its private key, unless `cert` contains it."""
    timeout: Duration
    """The deadline of a call with all its attempts; 2 seconds by default."""
    attempt_timeout: Duration
    """The limit of the first attempt, which doubles after each stall; 1 second by default."""
    max_attempts: int
    """The attempts of a call; by default 8, not counting those that a node refuses as overloaded."""
    max_connections: int
    """The connections for ordinary calls, divided among the endpoints; 100 by default. Further calls wait."""
    hedging: bool
    """Whether a late attempt is repeated on another endpoint, for at most 5 % of the calls; true by default."""
    behind_proxy: bool
    """Set it if a proxy may resend requests. Patches then use request ids in place of senders."""
    discovery: bool
    """Whether other members take over while an endpoint fails; true by default, unless `behind_proxy` is set."""
    cluster_id: str | None
    """Nodes of other clusters refuse all calls. By default, it is the id of the first cluster that responds."""
    zone: str | None
    """The application's zone. With `discovery`, its members get all calls while one of them works."""
    on_call: Callable[[Report], object] | None
    """Receives each finished call, page or step. It must not block."""
    on_attempt: Callable[[Report], object] | None
    """Receives each finished attempt. It must not block."""
    tracer: Any
    """An OpenTelemetry `Tracer`, for spans of calls and attempts that the nodes' spans join."""


class Settings:
    def __init__(self, endpoints: str | Sequence[str], options: Options) -> None:
        for name in options.keys() - Options.__annotations__.keys():
            raise TypeError(f"unknown option {name!r}; the options are {', '.join(Options.__annotations__)}")
        scheme = "https" if options.get("ca") or options.get("cert") else "http"
        addresses = re.findall(r"[^,\s]+", endpoints) if isinstance(endpoints, str) else endpoints
        self.endpoints = list(dict.fromkeys(_parse_endpoint(address, scheme) for address in addresses))
        if not self.endpoints:
            raise ValueError("no endpoint: pass the data address of a node, such as localhost:7070")
        self.timeout = seconds(options.get("timeout", 2), "timeout")
        self.attempt_timeout = seconds(options.get("attempt_timeout", 1), "attempt_timeout")
        self.max_attempts = positive(options.get("max_attempts", 8), "max_attempts")
        self.has_attempt_limit = "max_attempts" in options
        share = max(1, positive(options.get("max_connections", 100), "max_connections") // len(self.endpoints))
        self.connections_per_endpoint = {Pool.CALLS: share, Pool.LEASES: _LEASE_CONNECTIONS}
        self.hedging = options.get("hedging", True)
        self.behind_proxy = options.get("behind_proxy", False)
        self.discovery = options.get("discovery", not self.behind_proxy)
        self.cluster_id = header_value((options.get("cluster_id") or "").strip().lower(), "cluster_id")
        self.zone = options.get("zone") or None
        hooks = options.get("on_call"), options.get("on_attempt"), options.get("tracer")
        if any(inspect.iscoroutinefunction(hook) for hook in hooks):
            raise TypeError("on_call and on_attempt must be plain functions; start a task from them if necessary")
        self.hooks = Hooks(*hooks) if any(hook is not None for hook in hooks) else None
        self.headers = {"Accept": "*/*", "Accept-Encoding": "identity", "User-Agent": "gramme-python"}
        token = options.get("token")
        self._token = token if callable(token) else None
        self._fixed_authorization = _bearer(token) if token and not callable(token) else {}
        self.tls = _tls_context(options) if any(url.startswith("https:") for url in self.endpoints) else None

    def authorization(self) -> dict[str, str]:
        """Returns the header with the current token."""
        try:
            return _bearer(self._token()) if self._token else self._fixed_authorization
        except Exception as error:
            raise AuthError(f"the function in the option `token` failed: {error!r}", "unauthorized") from error


class _Secret(str):
    """Hides its text from error reports that show local variables."""

    def __repr__(self) -> str:
        return "'***'"


def _bearer(token: str) -> dict[str, str]:
    text = header_value(token.strip() if isinstance(token, str) else token, "the token")
    return {"Authorization": _Secret("Bearer " + text)}


def _parse_endpoint(address: str, default_scheme: str) -> str:
    if "@" in address or "?" in address:
        raise ValueError("an endpoint must have no credentials and no query; pass the access token as token")
    has_scheme = "://" in address
    try:
        url = urlsplit(address if has_scheme else f"{default_scheme}://{address}")
        port = ":7070" if url.port is None and not has_scheme else ""
        if url.scheme in ("http", "https") and url.hostname and re.fullmatch(r"[!-~]+", address):
            return f"{url.scheme}://{url.netloc}{port}{url.path.rstrip('/')}"
    except ValueError:
        pass
    raise ValueError(f"the endpoint {address!r} is not HOST:PORT or an http or https URL")


def _read_text(path: FilePath) -> str:
    data = Path(path).read_bytes()
    return data.decode("utf-16" if data.startswith((b"\xff\xfe", b"\xfe\xff")) else "utf-8-sig")


def _tls_context(options: Options) -> ssl.SSLContext:
    ca, cert, key = options.get("ca"), options.get("cert"), options.get("key")
    if key and not cert:
        raise ValueError("key is set without cert; pass the client's certificate too")
    try:
        # Comments around the certificates may have any characters, which ssl rejects.
        context = ssl.create_default_context(cadata=re.sub(r"[^\0-~]", "", _read_text(ca)) or " " if ca else None)
    except (OSError, ValueError) as error:
        raise ValueError(f"cannot load the certificate authority from {ca}: {error}") from None
    if ca:
        # A private authority often lacks the extensions that this flag demands, and the other clients accept it.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    try:
        if cert:
            context.load_cert_chain(cert, key or None, password="")
    except OSError as error:
        raise ValueError(
            f"cannot load the certificate {cert} with the unencrypted key {key or cert}: {error}"
        ) from None
    return context


class _TokenFile:
    """Follows a token that is rotated in its file. While the file is missing or empty, the last token stays in use."""

    def __init__(self, path: str) -> None:
        self._path, self._name = Path(path).absolute(), path
        self._token, self._read_at = self._read(), monotonic()

    def __call__(self) -> str:
        if monotonic() - self._read_at > _TOKEN_FILE_REFRESH_SECONDS:
            self._read_at = monotonic()
            with suppress(ValueError):
                self._token = self._read()
        return self._token

    def _read(self) -> str:
        file = f"the file {self._name} in GRAMME_TOKEN_FILE"
        try:
            token = _read_text(self._path).strip()
        except (OSError, UnicodeError) as error:
            raise ValueError(f"cannot read {file}: {type(error).__name__}") from None
        if not token:
            raise ValueError(f"{file} is empty; write the access token to it")
        return header_value(token, file)


def read_environment(endpoints: str | Sequence[str] | None, overrides: Options) -> tuple[str | Sequence[str], Options]:
    variables = {name[7:].lower(): text for name, text in os.environ.items() if name.startswith("GRAMME_") and text}
    if endpoints is None and "endpoints" not in variables:
        raise ValueError("GRAMME_ENDPOINTS is not set: set it to the data addresses of some nodes, separated by commas")
    options: Any = {
        name: variables[name] for name in ("token", "ca", "cert", "key", "cluster_id", "zone") if name in variables
    }
    if "token_file" in variables and "token" not in variables and "token" not in overrides:
        options["token"] = _TokenFile(variables["token_file"])
    for option, name in (("timeout", "request_timeout"), ("attempt_timeout", "attempt_timeout")):
        if name in variables:
            options[option] = parse_duration(variables[name], "GRAMME_" + name.upper())
    if attempts := variables.get("max_attempts"):
        if not attempts.strip().isdecimal():
            raise ValueError(f"GRAMME_MAX_ATTEMPTS is {attempts!r}; it must be a whole number")
        options["max_attempts"] = int(attempts)
    for name in ("hedging", "discovery"):
        if flag := variables.get(name, "").strip().lower():
            if flag not in ("true", "yes", "on", "1", "false", "no", "off", "0"):
                raise ValueError(f"GRAMME_{name.upper()} is {flag!r}; it must be true or false")
            options[name] = flag in ("true", "yes", "on", "1")
    return variables["endpoints"] if endpoints is None else endpoints, options | overrides
