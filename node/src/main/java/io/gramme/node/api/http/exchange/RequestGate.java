package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.PauseDetector;
import io.gramme.node.base.runtime.Timers;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The entry of the requests of one port and event loop. It gives each change its {@link Deadline}, and refuses the
 * changes that are late already. A change passes it before its route runs, and again when its body is complete, because
 * the timeout does not cover the upload. Confined to the event loop.
 */
public final class RequestGate {
    /** How long an administrative change may wait for other nodes, such as the voters. */
    public static final int PEER_WAIT_MILLIS = 15_000;

    private static final long CLOSE_WAIT_MILLIS = 2;
    private static final Set<String> TIMEOUT = Set.of("timeout");

    private final PauseDetector pauses;
    private final Timers timers;
    private final HttpSettings settings;

    public RequestGate(PauseDetector pauses, Timers timers, HttpSettings settings) {
        this.pauses = pauses;
        this.timers = timers;
        this.settings = settings;
    }

    /** Runs a request's route, or responds with a problem. */
    public void admit(HttpExchange exchange, boolean isAdministrative, Consumer<HttpExchange> route) {
        if (!RepeatHeader.isMutating(exchange.method())) {
            // Reads show too that the loop runs.
            pauses.isReadingBacklog();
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
        // The route reports an invalid timeout.
        Long timeoutMillis = new Query(exchange.query(), TIMEOUT).millis("timeout", 1, HttpSettings.MAX_TIMEOUT_MILLIS);
        Deadline.Limits limits = new Deadline.Limits(
                timeoutMillis == null ? settings.requestTimeoutMillis() : timeoutMillis,
                isAdministrative && timeoutMillis == null ? PEER_WAIT_MILLIS : 0,
                startByMillis);
        exchange.beforeBodyHandler(handler -> pass(exchange, limits, true, handler));
        pass(exchange, limits, !exchange.call().isBodyPending(), () -> route.accept(exchange));
    }

    private static long parseTime(String text) {
        try {
            long millis = Long.parseLong(text.strip());
            return millis > 0 ? millis : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** If a client gave up during a stall, the end of its connection follows its request in the socket. */
    private void pass(HttpExchange exchange, Deadline.Limits limits, boolean isComplete, Runnable next) {
        Deadline deadline = pauses.deadline(exchange.firstReadNanos(), limits);
        exchange.setDeadline(deadline);
        Consumer<Runnable> unlessLate = step -> {
            if (deadline.hasPassed()) {
                exchange.problem(Problem.late(deadline));
            } else {
                step.run();
            }
        };
        if (isComplete && pauses.isReadingBacklog()) {
            timers.schedule(
                    CLOSE_WAIT_MILLIS,
                    () -> exchange.withErrorResponse(unlessLate).accept(next));
        } else {
            unlessLate.accept(next);
        }
    }
}
