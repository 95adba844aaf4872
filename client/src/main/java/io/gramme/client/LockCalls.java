package io.gramme.client;

import io.gramme.ring.Key;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The requests that acquire, renew and release one lock. Immutable and thread-safe.
 *
 * @param calls runs application code on the callback executor
 * @param background runs the SDK's own steps, which must not wait for application code
 */
record LockCalls(CallExecutor calls, Executor background, Key key, Duration ttl) {
    RequestDispatcher requests() {
        return calls.requests();
    }

    StrongChange newChange() {
        return new StrongChange(requests(), key, null);
    }

    /** Takes a ticket without waiting. Completes with whether the lock is free and no waiter is ahead. */
    CompletableFuture<Boolean> isTurn(Executor executor, LockTicket ticket) {
        Call call = calls.jsonCall("GET", Paths.of(Paths.LOCKS, key), "", key);
        call.headers().put("Prefer", ticket.preference());
        return calls.on(executor).send("lock-get", key.bucket(), call, response -> {
            ticket.onResponse(response);
            if (!response.isNotFound() && !LockTicket.isOtherWaitersTurn(response)) {
                response.requireSuccess();
            }
            return response.isNotFound();
        });
    }

    /** Completes with the fencing token, on the given executor. */
    CompletableFuture<Long> acquire(Executor executor, String owner, StrongChange change) {
        KvCall call = call().ttl(ttl).parameter("owner", owner.isEmpty() ? null : Paths.encodeText(owner));
        return send("lock-acquire", executor, call.build(Paths.LOCKS, "POST"), change, this::parseToken);
    }

    CompletableFuture<Long> renew(long token) {
        Call call = call().parameter("token", token).ttl(ttl).build(Paths.LOCKS, "PUT");
        return send("lock-renew", background, call, newChange(), this::parseToken);
    }

    /** Completes with whether the lock was still held under the token, on the given executor. */
    CompletableFuture<Boolean> release(Executor executor, long token) {
        Call call = call().parameter("token", token).build(Paths.LOCKS, "DELETE");
        return send("lock-release", executor, call, newChange(), response -> true)
                .exceptionallyCompose(failure -> isLockLost(failure)
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Whether a renewal or release failed because the lock is not held under its token. */
    static boolean isLockLost(Throwable failure) {
        return Bucket.cause(failure) instanceof ConflictException;
    }

    private long parseToken(FinalResponse response) {
        long token = ValueDecoder.parseVersion(
                ValueDecoder.json(response).at("token").text(""));
        if (token == 0) {
            throw ValueDecoder.parseFailure(response, "it has no fencing token");
        }
        requests().sinceVersions().onSeen(token);
        return token;
    }

    private <T> CompletableFuture<T> send(
            String operation, Executor executor, Call call, StrongChange change, Function<FinalResponse, T> onSuccess) {
        CallExecutor callsOnExecutor = calls.on(executor);
        return callsOnExecutor.send(
                operation,
                key.bucket(),
                new StrongSender(callsOnExecutor, call, change),
                response -> onSuccess.apply(response.requireSuccess()));
    }

    private KvCall call() {
        return new KvCall(requests().settings().commonHeaders(), key);
    }
}
