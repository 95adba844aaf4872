package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Executes the requests of {@link StrongRoutes} and {@link LockRoutes}, and responds to those that fail. */
final class StrongCalls {
    private final DataServices services;
    private final Watches watches;

    StrongCalls(DataServices services, Watches watches) {
        this.services = services;
        this.watches = watches;
    }

    /** The two halves of a read that differ between strong keys and locks. */
    record Reader(Predicate<StrongResult.Read> isUnchanged, Consumer<StrongResult.Read> respond) {}

    /** Responds with the first error, if there is one. */
    static boolean rejectIfInvalid(HttpExchange exchange, @Nullable Problem first, @Nullable Problem second) {
        Problem problem = first != null ? first : second;
        if (problem != null) {
            exchange.problem(problem);
        }
        return problem != null;
    }

    /** Checks the token's permission for the request's method. Returns {@code false} after responding with 403. */
    static boolean permits(HttpExchange exchange, Key key) {
        Permission needed = RepeatHeader.isMutating(exchange.method()) ? Permission.WRITE : Permission.READ;
        return AccessControl.permits(exchange, needed, key.bucket());
    }

    /** Reads a key, repeatedly if the request is a watch. A read that settles the key never waits. */
    void read(HttpExchange exchange, Key key, StrongCommand command, int budgetMillis, Reader reader) {
        Watches.Watch watch = command.kind() == StrongCommand.Kind.GET ? watches.register(exchange) : null;
        poll(exchange, request(exchange, key, command, Attempt.NO_RETRY, budgetMillis), reader, watch);
    }

    private void poll(HttpExchange exchange, StrongRequest request, Reader reader, Watches.@Nullable Watch watch) {
        services.coordinator().execute(request, exchange.withErrorResponse(result -> {
            if (watch != null) {
                boolean unchanged = result instanceof StrongResult.Read read && reader.isUnchanged.test(read);
                if (unchanged
                        && watch.scheduleNext(next -> poll(exchange, repeatRequest(exchange, request), reader, next))) {
                    return;
                }
                watch.unregister();
            }
            if (result instanceof StrongResult.Read read) {
                reader.respond.accept(read);
            } else {
                StrongFailure.of(request.command(), result).send(exchange);
            }
        }));
    }

    private static StrongRequest repeatRequest(HttpExchange exchange, StrongRequest request) {
        return request(exchange, request.key(), request.command(), request.attempt(), request.budgetMillis());
    }

    /** Executes a change. If it is applied, sets the version header and leaves the rest to the callback. */
    void change(HttpExchange exchange, StrongRequest request, Consumer<StrongResult.Applied> onApplied) {
        services.coordinator().execute(request, exchange.withErrorResponse(result -> {
            if (result instanceof StrongResult.Applied applied) {
                exchange.setHeader(Headers.VERSION, Long.toString(applied.version()));
                StrongCommand.Kind kind = request.command().kind();
                if (kind != StrongCommand.Kind.DELETE && kind != StrongCommand.Kind.RELEASE) {
                    exchange.setHeader(HttpHeaders.ETAG, '"' + applied.etag() + '"');
                }
                onApplied.accept(applied);
            } else {
                StrongFailure.of(request.command(), result).send(exchange);
            }
        }));
    }

    static StrongRequest request(
            HttpExchange exchange, Key key, StrongCommand command, Attempt attempt, int budgetMillis) {
        RequestTimeline phases = exchange.timing().markDispatched(key.bucket(), key);
        return new StrongRequest(key, command, attempt, budgetMillis, exchange.requestId(), phases);
    }
}
