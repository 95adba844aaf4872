package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.KeyWait;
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
        Consumer<Consumer<StrongResult>> read = readOnce(exchange, key, command, budgetMillis);
        Watches.Watch watch = command.kind() == StrongCommand.Kind.GET ? watches.register(exchange, key) : null;
        if (watch == null) {
            read.accept(result -> respond(exchange, reader, result));
        } else {
            watch(exchange, watch, read, reader);
        }
    }

    /** Reads a lock as one of its waiters. In a cluster without queues, this is an ordinary read or watch. */
    void readInQueue(HttpExchange exchange, Key key, long ticket, int budgetMillis, Reader reader) {
        Consumer<Consumer<StrongResult>> read = readOnce(exchange, key, StrongCommand.GET, budgetMillis);
        Watches.Watch watch = watches.registerWaiter(exchange, key);
        KeyWait wait = watch.keyWait();
        if (wait == null) {
            watch(exchange, watch, read, reader);
        } else {
            new LockWaiter(exchange, watch, wait, read, result -> respond(exchange, reader, result)).start(ticket);
        }
    }

    private Consumer<Consumer<StrongResult>> readOnce(
            HttpExchange exchange, Key key, StrongCommand command, int budgetMillis) {
        return onResult -> services.coordinator()
                .execute(
                        request(exchange, key, command, Attempt.NO_RETRY, Deadline.after(budgetMillis)),
                        exchange.withErrorResponse(onResult));
    }

    private static void watch(
            HttpExchange exchange, Watches.Watch watch, Consumer<Consumer<StrongResult>> read, Reader reader) {
        watch.startReading(() -> read.accept(result -> {
            boolean keepsWaiting = result instanceof StrongResult.Read current
                    && reader.isUnchanged.test(current)
                    && watch.awaitChange(current.view().siblings());
            if (!keepsWaiting) {
                watch.close();
                respond(exchange, reader, result);
            }
        }));
    }

    private static void respond(HttpExchange exchange, Reader reader, StrongResult result) {
        if (result instanceof StrongResult.Read read) {
            reader.respond.accept(read);
        } else {
            StrongFailure.of(StrongCommand.GET, result, true).send(exchange);
        }
    }

    /** Executes a change. If it is applied, sets the version header and leaves the rest to the callback. */
    void change(HttpExchange exchange, StrongRequest request, Consumer<StrongResult.Applied> onApplied) {

        services.coordinator().execute(request, exchange.withErrorResponse(result -> {
            if (result instanceof StrongResult.Applied applied) {
                putVersion(exchange, applied.version());
                StrongCommand.Kind kind = request.command().kind();
                if (kind != StrongCommand.Kind.DELETE && kind != StrongCommand.Kind.RELEASE) {
                    exchange.setHeader(HttpHeaders.ETAG, '"' + applied.etag() + '"');
                }
                onApplied.accept(applied);
            } else {
                boolean mayRead =
                        exchange.grant().allows(Permission.READ, request.key().bucket());
                StrongFailure.of(request.command(), result, mayRead).send(exchange);
            }
        }));
    }

    static void putVersion(HttpExchange exchange, long version) {
        exchange.setHeader(Headers.VERSION, Long.toString(version));
        exchange.suggestSince(version);
    }

    static StrongRequest request(
            HttpExchange exchange, Key key, StrongCommand command, Attempt attempt, Deadline deadline) {
        RequestTimeline phases = exchange.timing().markDispatched(key.bucket(), key);

        return new StrongRequest(key, command, attempt, exchange.requestId(), phases, deadline);
    }
}
