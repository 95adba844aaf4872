package io.gramme.node.api.http.exchange;

import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.RequestTimeline.Replica;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Formats a request's phases, in milliseconds, as a W3C Server Timing (§2) header: {@code queue;dur=0.1,
 * replicas;dur=3.2, write;desc="n1";dur=0.9, write;desc="n2";dur=3.1, total;dur=3.4}.
 */
final class ServerTiming {
    private final StringBuilder text = new StringBuilder(160);

    private ServerTiming() {}

    /** @param phases {@code null} if the request never reached the coordinator */
    static String of(long arrivedNanos, @Nullable RequestTimeline phases, long nowNanos) {
        ServerTiming timing = new ServerTiming();
        if (phases != null && phases.decidedNanos() != RequestTimeline.UNSET) {
            timing.add("receive", null, phases.dispatchedNanos() - phases.arrivedNanos());
            timing.add("queue", null, phases.startedNanos() - phases.dispatchedNanos());
            timing.add("replicas", null, phases.decidedNanos() - phases.startedNanos());
            for (Replica replica : phases.replicas()) {
                timing.add(replica, phases.decidedNanos());
            }
            timing.add("answer", null, nowNanos - phases.decidedNanos());
        }
        timing.add("total", null, nowNanos - arrivedNanos);
        return timing.text.toString();
    }

    private void add(Replica replica, long reachedNanos) {
        boolean pending = replica.repliedNanos() == RequestTimeline.UNSET;
        String suffix = pending ? ": no answer yet" : replica.failure() == null ? "" : ": " + replica.failure();
        long endNanos = pending ? reachedNanos : replica.repliedNanos();
        add(replica.action().text(), replica.node() + suffix, endNanos - replica.sentNanos());
    }

    private void add(String name, @Nullable String description, long nanos) {
        text.append(text.isEmpty() ? "" : ", ").append(name);
        if (description != null) {
            text.append(";desc=\"");
            description
                    .chars()
                    .forEach(c ->
                            text.append(c == '"' || c == '\\' ? "\\" : "").append(c < ' ' || c > '~' ? '?' : (char) c));
            text.append('"');
        }
        text.append(";dur=").append(String.format(Locale.ROOT, "%.3f", Math.max(0, nanos) / 1e6));
    }
}
