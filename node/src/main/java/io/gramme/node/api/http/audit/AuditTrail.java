package io.gramme.node.api.http.audit;

import io.gramme.common.text.Redaction;
import io.gramme.node.api.audit.AuditLog;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.LogThrottle;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.base.background.Task;
import io.gramme.node.base.runtime.Clock;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes audit events for the requests of one event loop. Confined to that loop. */
public final class AuditTrail {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.audit");
    /** Refused attempts are rate-limited, because any client can cause them. */
    private static final int REFUSALS_PER_MINUTE = 10;

    private static final int MAX_TEXT_LENGTH = 500;

    private final AuditLog log;
    private final Supplier<String> node;
    private final Clock clock;
    private final LogThrottle refusalThrottle;

    /** @param node this node's name */
    public AuditTrail(AuditLog log, Supplier<String> node, Clock clock) {
        this.log = log;
        this.node = node;
        this.clock = clock;
        this.refusalThrottle = new LogThrottle(clock, REFUSALS_PER_MINUTE);
    }

    /** Whether the request's method may change state. */
    public static boolean isMutating(HttpExchange exchange) {
        return switch (exchange.method().name()) {
            case "GET", "HEAD", "OPTIONS" -> false;
            default -> true;
        };
    }

    /**
     * Records the outcome of a request that may change state. Call this before the handler runs.
     *
     * @param pattern the route's registered path pattern
     */
    public void observe(HttpExchange exchange, String pattern) {
        if (isMutating(exchange)) {
            exchange.setObserver(new PendingAuditEvent(exchange, pattern));
        }
    }

    private final class PendingAuditEvent implements HttpExchange.ExchangeObserver {
        private final HttpExchange exchange;
        private final String pattern;
        private byte[] body = new byte[0];
        private String details = "";
        private @Nullable Task task;

        PendingAuditEvent(HttpExchange exchange, String pattern) {
            this.exchange = exchange;
            this.pattern = pattern;
        }

        @Override
        public void onBody(byte[] requestBody) {
            body = requestBody;
        }

        @Override
        public void onDetails(String text) {
            details = text;
        }

        @Override
        public void onTask(Task started) {
            task = started;
        }

        @Override
        public void onResponse(int status, @Nullable Problem problem) {
            Task started = task;
            if (problem != null) {
                boolean denied = status == 401 || status == 403 || status == 429;
                if (!denied || refusalThrottle.tryAcquire()) {
                    record(denied ? "refused" : "failed", problem.type() + ": " + problem.detail());
                }
            } else if (started == null) {
                record("done", "");
            } else if (started.state().isFinished()) {
                onTaskFinished(started);
            } else {
                record("begun", "");
                started.whenFinished(() -> onTaskFinished(started));
            }
        }

        private void onTaskFinished(Task finished) {
            boolean done = finished.state() == Task.State.DONE;
            record(finished.state().text(), done ? "" : finished.detail());
        }

        private void record(String outcome, String reason) {
            String action =
                    truncate(AuditActions.of(exchange.method().name(), pattern, exchange.path(), exchange.query(), body)
                            + (details.isEmpty() ? "" : " (" + details + ")"));
            add(new AuditEvent(
                    exchange.callerName(),
                    exchange.remoteAddress(),
                    action,
                    outcome,
                    truncate(reason),
                    exchange.requestId()));
        }
    }

    /** Appends an event with the current time to the audit log, and logs it. */
    public void add(AuditEvent event) {
        log.append(event.toJsonLine(Instant.ofEpochMilli(clock.wallMillis()), node.get()));
        LOG.info("{}", event);
    }

    /** Also masks secrets, which a request may contain in place of a name. */
    private static String truncate(String fullText) {
        String text = Redaction.redact(fullText);
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
    }
}
