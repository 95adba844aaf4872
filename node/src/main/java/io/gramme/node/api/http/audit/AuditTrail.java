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
    private static final int REFUSED_A_MINUTE = 10;

    private static final int MOST_TEXT = 500;

    private final AuditLog log;
    private final Supplier<String> node;
    private final Clock clock;
    private final LogThrottle refused;

    /** @param node this node's name */
    public AuditTrail(AuditLog log, Supplier<String> node, Clock clock) {
        this.log = log;
        this.node = node;
        this.clock = clock;
        this.refused = new LogThrottle(clock, REFUSED_A_MINUTE);
    }

    /** Whether the request's method may change state. */
    public static boolean changes(HttpExchange exchange) {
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
    public void follow(HttpExchange exchange, String pattern) {
        if (changes(exchange)) {
            exchange.follow(new PendingAuditEvent(exchange, pattern));
        }
    }

    private final class PendingAuditEvent implements HttpExchange.ExchangeObserver {
        private final HttpExchange exchange;
        private final String pattern;
        private byte[] body = new byte[0];
        private String facts = "";
        private @Nullable Task task;

        PendingAuditEvent(HttpExchange exchange, String pattern) {
            this.exchange = exchange;
            this.pattern = pattern;
        }

        @Override
        public void onBody(byte[] asked) {
            body = asked;
        }

        @Override
        public void onFacts(String text) {
            facts = text;
        }

        @Override
        public void onTask(Task begun) {
            task = begun;
        }

        @Override
        public void onAnswer(int status, @Nullable Problem problem) {
            Task begun = task;
            if (problem != null) {
                boolean barred = status == 401 || status == 403 || status == 429;
                if (!barred || refused.takes()) {
                    tell(barred ? "refused" : "failed", problem.type() + ": " + problem.detail());
                }
            } else if (begun == null) {
                tell("done", "");
            } else if (begun.state().isOver()) {
                onTaskOver(begun);
            } else {
                tell("begun", "");
                begun.whenOver(() -> onTaskOver(begun));
            }
        }

        private void onTaskOver(Task over) {
            boolean done = over.state() == Task.State.DONE;
            tell(over.state().text(), done ? "" : over.detail());
        }

        private void tell(String outcome, String why) {
            String what =
                    cut(AuditActions.of(exchange.method().name(), pattern, exchange.path(), exchange.query(), body)
                            + (facts.isEmpty() ? "" : " (" + facts + ")"));
            add(new AuditEvent(exchange.who(), exchange.from(), what, outcome, cut(why), exchange.requestId()));
        }
    }

    /** Appends an event with the current time to the audit log, and logs it. */
    public void add(AuditEvent event) {
        log.append(event.line(Instant.ofEpochMilli(clock.wallMillis()), node.get()));
        LOG.info("{}", event);
    }

    /** Also masks secrets, which a request may contain in place of a name. */
    private static String cut(String whole) {
        String text = Redaction.of(whole);
        return text.length() <= MOST_TEXT ? text : text.substring(0, MOST_TEXT) + "...";
    }
}
