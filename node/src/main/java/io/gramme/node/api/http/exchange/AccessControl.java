package io.gramme.node.api.http.exchange;

import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.access.AccessTokenHash;
import io.gramme.node.cluster.access.AccessTokenState;
import io.gramme.node.cluster.access.AccessTokenTable;
import io.gramme.node.cluster.access.AccessTokenTable.AccessTokenStatus;
import io.gramme.node.cluster.access.AccessTokenTable.LookupResult;
import io.gramme.node.cluster.access.Grant;
import io.vertx.core.http.HttpHeaders;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates requests by bearer token (RFC 6750) and enforces permissions and rate limits. A cluster that has never
 * had an access token allows every request that passes the {@link WebPageGuard}. Confined to one event loop.
 */
public final class AccessControl {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.http");
    private static final String SCHEME = "bearer ";
    private static final String CHALLENGE = "Bearer realm=\"gramme\"";
    private static final int LOGS_PER_MINUTE = 10;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final Supplier<AccessTokenTable> tables;
    private final WebPageGuard webPages;
    private final Clock clock;
    private final LogThrottle logThrottle;
    private @Nullable String lastHeader;
    private @Nullable AccessTokenHash lastHash;
    private final AuthenticatedCaller anonymous = new AuthenticatedCaller() {
        @Override
        public Grant grant() {
            return Grant.EVERYTHING;
        }

        @Override
        public @Nullable String callerName() {
            return null;
        }

        @Override
        public boolean isValid() {
            return tables.get().allowsAnonymous();
        }
    };

    /** @param tables supplies this loop's current view of the access tokens */
    public AccessControl(Supplier<AccessTokenTable> tables, HttpSettings settings, Clock clock) {
        this.tables = tables;
        this.webPages = new WebPageGuard(settings);
        this.clock = clock;
        this.logThrottle = new LogThrottle(clock, LOGS_PER_MINUTE);
    }

    private final class TokenCaller implements AuthenticatedCaller {
        private final AccessTokenHash hash;
        private final AccessTokenState token;

        TokenCaller(AccessTokenHash hash, AccessTokenState token) {
            this.hash = hash;
            this.token = token;
        }

        @Override
        public Grant grant() {
            return token.grant();
        }

        @Override
        public String callerName() {
            return token.name();
        }

        @Override
        public boolean isValid() {
            AccessTokenStatus status =
                    tables.get().check(hash, clock.wallMillis()).status();
            return status == AccessTokenStatus.VALID || status == AccessTokenStatus.NOT_YET_KNOWN;
        }

        @Override
        public void charge(long bytes) {
            if (token.hasByteLimit()) {
                token.charge(clock.monotonicNanos(), bytes);
            }
        }

        @Override
        public void chargeWork(long requests, long bytes) {
            token.chargeWork(clock.monotonicNanos(), requests, bytes);
        }

        @Override
        public long operationsPerSecond() {
            long rate = token.spec().requestsPerSecond();
            return token.spec().chargesWork() && rate > 0 ? rate : Long.MAX_VALUE;
        }

        @Override
        public long byteDelayNanos() {
            return token.byteDelayNanos(clock.monotonicNanos());
        }
    }

    /** Whether requests need no access token. */
    public boolean allowsAnonymous() {
        return tables.get().allowsAnonymous();
    }

    /** Admits a request that needs no access token. Returns {@code false} after responding with 403. */
    public boolean admitPublic(HttpExchange exchange) {
        return !tables.get().allowsAnonymous() || webPages.admits(exchange);
    }

    /**
     * Authenticates a request and records its permissions. Returns {@code false} after responding with 401, 403, 429 or
     * 503.
     */
    public boolean authenticate(HttpExchange exchange) {
        AccessTokenTable table = tables.get();
        if (table.allowsAnonymous()) {
            exchange.setCaller(anonymous);
            return webPages.admits(exchange);
        }
        String header = exchange.header(HttpHeaders.AUTHORIZATION);
        String bearerToken = header != null && header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? header.substring(SCHEME.length()).strip()
                : null;
        if (bearerToken == null && !table.isStale()) {
            rejectUnauthorized(
                    exchange, header == null ? CHALLENGE : CHALLENGE + ", error=\"invalid_token\"", NO_TOKEN_MESSAGE);
            return false;
        }
        AccessTokenHash hash = hash(header, bearerToken == null ? "" : bearerToken);
        LookupResult lookup = table.check(hash, clock.wallMillis());
        AccessTokenState token = lookup.token();
        if (token != null && lookup.status() == AccessTokenStatus.VALID) {
            exchange.setCaller(new TokenCaller(hash, token));
            return checkRateLimit(exchange, token);
        }
        if (lookup.status() == AccessTokenStatus.NOT_YET_KNOWN) {
            exchange.problem(Problem.of(
                    503,
                    "starting",
                    "this node has just started and is still fetching the access tokens from its peers"));
        } else {
            rejectUnauthorized(exchange, CHALLENGE + ", error=\"invalid_token\"", reason(lookup.status(), token));
        }
        return false;
    }

    /** Caches the last hash, because all requests of a client stream share one header object. */
    @SuppressWarnings("ReferenceEquality") // equals() would leak the length of a common prefix through its timing
    private AccessTokenHash hash(@Nullable String header, String token) {
        AccessTokenHash cached = lastHash;
        if (cached == null || header == null || header != lastHeader) {
            cached = AccessTokenHash.of(token);
            lastHeader = header;
            lastHash = cached;
        }
        return cached;
    }

    private static final String NO_TOKEN_MESSAGE = "this cluster requires an access token: Authorization: Bearer ...";

    private static String reason(AccessTokenStatus status, @Nullable AccessTokenState token) {
        String name = token == null ? "" : " " + token.name();
        return switch (status) {
            case REVOKED -> "the token" + name + " was revoked";
            case EXPIRED -> "the token" + name + " has expired";
            case REPLACED -> "a different token" + name + " is configured on this node";
            case VALID, UNKNOWN, NOT_YET_KNOWN -> "the token is unknown to this node";
        };
    }

    private void rejectUnauthorized(HttpExchange exchange, String challenge, String reason) {
        if (logThrottle.tryAcquire()) {
            long suppressed = logThrottle.drainSuppressed();
            LOG.warn(
                    "rejected request {} from {}: {}{}",
                    exchange.requestId(),
                    exchange.remoteAddress(),
                    reason,
                    suppressed == 0 ? "" : "; " + suppressed + " more were rejected since the last such message");
        }
        exchange.setHeader("WWW-Authenticate", challenge);
        exchange.problem(Problem.of(401, "unauthorized", reason));
    }

    private boolean checkRateLimit(HttpExchange exchange, AccessTokenState token) {
        long waitNanos = token.tryAdmit(clock.monotonicNanos(), clock.wallMillis());
        if (waitNanos > 0 && renewsOrReleasesLease(exchange)) {
            waitNanos = token.tryAdmitForLease(clock.monotonicNanos());
        }
        if (waitNanos == 0) {
            return true;
        }
        long seconds = (waitNanos + NANOS_PER_SECOND - 1) / NANOS_PER_SECOND;
        exchange.setHeader(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
        exchange.problem(Problem.of(
                429,
                "rate-limited",
                "the token " + token.name() + " exceeded its rate limit on this node; retry in " + seconds + " s"));
        return false;
    }

    private static boolean renewsOrReleasesLease(HttpExchange exchange) {
        String method = exchange.method().name();
        return exchange.path().startsWith(KvPath.LOCKS_PREFIX) && (method.equals("PUT") || method.equals("DELETE"));
    }

    /** Checks a permission. Returns {@code false} after responding with 403. */
    public static boolean permits(HttpExchange exchange, Permission permission, byte @Nullable [] bucket) {
        if (exchange.grant().allows(permission, bucket)) {
            if (bucket != null
                    && !exchange.path().startsWith("/v1/buckets/")
                    && !exchange.path().startsWith("/v1/indexes/")) {
                exchange.timing().countFor(bucket);
            }
            return true;
        }
        exchange.problem(forbidden(permission, bucket));
        return false;
    }

    /**
     * Checks that a long-running request's access token is still valid; called at least once per second. Returns
     * {@code false} after responding with 401.
     */
    public static boolean revalidate(HttpExchange exchange) {
        if (exchange.caller().isValid()) {
            return true;
        }
        exchange.setHeader("WWW-Authenticate", CHALLENGE + ", error=\"invalid_token\"");
        exchange.problem(revokedProblem());
        return false;
    }

    /** Returns the problem that ends a long-running request whose access token is no longer valid. */
    public static Problem revokedProblem() {
        return Problem.of(401, "unauthorized", "the token was revoked or expired during the request");
    }

    public static Problem forbidden(Permission permission, byte @Nullable [] bucket) {
        String action = switch (permission) {
            case READ, WRITE -> permission.text();
            case ADMIN -> "administer";
            case BACKUP -> "back up";
        };
        return Problem.of(
                403,
                "forbidden",
                "the token has no permission to " + action + (bucket == null ? " the cluster" : " this bucket"));
    }
}
