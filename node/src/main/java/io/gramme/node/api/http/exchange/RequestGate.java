package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.PauseDetector;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.ring.Key;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The entry of the requests of one port and event loop, which no route can bypass. It gives each change its {@link
 * Deadline}, and each body its memory. Confined to the event loop.
 */
public final class RequestGate {
    /** How long an administrative change may wait for other nodes, such as the voters. */
    public static final int PEER_WAIT_MILLIS = 15_000;

    /** The memory that is counted for each byte of a complete body: itself, and what is parsed or encoded from it. */
    static final int BODY_COPIES = 3;

    private static final long CLOSE_WAIT_MILLIS = 2;

    private final Ports ports;
    private final HttpSettings settings;

    /** The event loop's dependencies. */
    public record Ports(PauseDetector pauses, Timers timers, MemoryBudget memory, BucketViews buckets) {
        /** The share in which a request's body counts: that of the bucket in its path, or else its caller's. */
        public BucketShare shareOf(String target, String caller) {
            int from = target.indexOf('/', "/v1/".length()) + 1;
            int to = from;
            while (to < target.length() && target.charAt(to) != '/' && target.charAt(to) != '?') {
                to++;
            }
            byte[] bucket = from == 0 || to - from > 3 * Key.MAX_BUCKET_BYTES ? null : KvPath.decode(target, from, to);
            return bucket == null || bucket.length > Key.MAX_BUCKET_BYTES
                    ? BucketShare.ofCaller(caller)
                    : buckets.share(bucket);
        }
    }

    /** The kinds of request whose deadlines differ. */
    public enum Kind {
        DATA,
        /** A batch may consist of reads, so it is admitted even if it is late. Its changes are then refused. */
        BATCH,
        ADMINISTRATIVE
    }

    public RequestGate(Ports ports, HttpSettings settings) {
        this.ports = ports;
        this.settings = settings;
    }

    public Ports ports() {
        return ports;
    }

    /**
     * The memory to reserve for a body while it arrives, which may take long. Its copies exist only while its request
     * runs, so they are counted then. Those of its first bytes are included, because a small body arrives at once.
     */
    public static long arrivingBytes(long bodyBytes) {
        return Math.max(bodyBytes, BODY_COPIES * Math.min(bodyBytes, MemoryBudget.SMALL_BYTES));
    }

    /** Runs a request's route, or responds with a problem. */
    public void admit(HttpExchange exchange, Kind kind, Consumer<HttpExchange> route) {
        if (!RepeatHeader.isMutating(exchange.method())) {
            // Reads show too that the loop runs.
            ports.pauses.isReadingBacklog();
            exchange.setTicket(new Ticket(exchange, kind, null));
            route.accept(exchange);
            return;
        }
        String startBy = exchange.header(Headers.START_BY);
        long startByMillis = startBy == null ? 0 : parseTime(startBy);
        if (startByMillis < 0) {
            exchange.problem(Problem.invalidParameter(
                    "Gramme-Start-By is " + startBy + "; use milliseconds since 1970, as in Gramme-Time"));
            return;
        }
        // An invalid timeout stays recorded in the query, whose problem the route reports.
        Long timeoutMillis = exchange.parsedQuery().timeoutMillis();
        Ticket ticket = new Ticket(
                exchange,
                kind,
                new Deadline.Limits(
                        timeoutMillis == null ? settings.requestTimeoutMillis() : timeoutMillis,
                        kind == Kind.ADMINISTRATIVE && timeoutMillis == null ? PEER_WAIT_MILLIS : 0,
                        startByMillis));
        exchange.setTicket(ticket);
        ticket.pass(exchange.call().waitedMillis(), !exchange.call().isBodyPending(), () -> route.accept(exchange));
    }

    private static long parseTime(String text) {
        try {
            long millis = Long.parseLong(text.strip());
            return millis > 0 ? millis : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** What one admitted request has been given. */
    final class Ticket {
        private final HttpExchange exchange;
        private final Kind kind;
        private final Deadline.@Nullable Limits limits;
        private final long firstReadNanos;
        private Deadline deadline = Deadline.NONE;
        private @Nullable RequestBody body;
        private boolean disconnected;

        /** @param limits {@code null} for a read */
        private Ticket(HttpExchange exchange, Kind kind, Deadline.@Nullable Limits limits) {
            this.exchange = exchange;
            this.kind = kind;
            this.limits = limits;
            this.firstReadNanos = exchange.startNanos() - exchange.call().waitedMillis() * 1_000_000;
        }

        Deadline deadline() {
            return deadline;
        }

        Ports ports() {
            return ports;
        }

        /** A request that has waited longer would hardly finish in time. */
        long maxWaitMillis() {
            return (limits == null ? settings.requestTimeoutMillis() : limits.timeoutMillis()) / 2;
        }

        void readBody(int maxBytes, UnaryOperator<String> tooLargeMessage, Consumer<byte[]> onBody) {
            body = new RequestBody(exchange, this, maxBytes, tooLargeMessage, onBody);
            body.read();
        }

        boolean reserveOrRefuse(long bytes) {
            boolean reserved = body != null && body.tryReserveMore(bytes);
            if (!reserved) {
                ports.memory.countRefusal(AdmissionMetrics.ShedReason.MEMORY);
                exchange.problem(Problem.of(RequestFailure.memoryFull()));
            }
            return reserved;
        }

        /**
         * Starts the deadline and continues, unless the change is late. A change passes before its route runs, and again
         * when its body is complete, because the timeout does not cover the upload.
         *
         * @param waitedMillis how long the request's latest bytes have waited in this node
         */
        void pass(long waitedMillis, boolean isComplete, Runnable next) {
            if (limits == null) {
                next.run();
                return;
            }
            deadline = ports.pauses.deadline(firstReadNanos, waitedMillis, limits);
            exchange.call().onInputEnd(this::abandonSoon);
            if (isComplete && ports.pauses.isReadingBacklog()) {
                // If the client gave up during the stall, the end of its connection follows its request.
                ports.timers.schedule(
                        CLOSE_WAIT_MILLIS,
                        () -> exchange.<Runnable>withErrorResponse(this::unlessLate)
                                .accept(next));
            } else {
                unlessLate(next);
            }
        }

        /**
         * A client that closes its side has given up, unless it is one of the simple tools that do so right after their
         * request. The change therefore keeps only the time for which a stall would go unnoticed too.
         */
        private void abandonSoon() {
            long remainingMillis = PauseDetector.MIN_STALL_MILLIS - deadline.elapsedMillis();
            if (remainingMillis > 0) {
                ports.timers.schedule(remainingMillis, deadline::abandon);
            } else {
                deadline.abandon();
            }
        }

        private void unlessLate(Runnable next) {
            if (disconnected || (kind != Kind.BATCH && deadline.hasPassed())) {
                exchange.problem(Problem.late(deadline));
            } else {
                next.run();
            }
        }

        /** A route that has its body keeps the memory until it responds. */
        void onDisconnect() {
            disconnected = true;
            deadline.abandon();
            if (body != null && !body.isDelivered()) {
                body.release();
            }
        }

        void onEnd() {
            if (body != null) {
                body.release();
            }
        }
    }
}
