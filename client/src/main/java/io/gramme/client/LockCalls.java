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
record LockCalls(Calls calls, Executor background, Key key, Duration ttl) {
    Requests requests() {
        return calls.requests();
    }

    StrongChange newChange() {
        return new StrongChange(requests(), key, null);
    }

    /** Completes with the fencing token, on the given executor. */
    CompletableFuture<Long> acquire(Executor users, String owner, StrongChange change) {
        KvCall call = call().ttl(ttl).parameter("owner", owner.isEmpty() ? null : Paths.text(owner));
        return send("lock-acquire", users, call.to(Paths.LOCKS, "POST"), change, this::token);
    }

    CompletableFuture<Long> renew(long token) {
        Call call = call().parameter("token", token).ttl(ttl).to(Paths.LOCKS, "PUT");
        return send("lock-renew", background, call, newChange(), this::token);
    }

    /** Completes with whether the lock was still held under the token, on the given executor. */
    CompletableFuture<Boolean> release(Executor users, long token) {
        Call call = call().parameter("token", token).to(Paths.LOCKS, "DELETE");
        return send("lock-release", users, call, newChange(), response -> true)
                .exceptionallyCompose(failure -> isLost(failure)
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Whether a renewal or release failed because the lock is not held under its token. */
    static boolean isLost(Throwable failure) {
        return Bucket.cause(failure) instanceof ConflictException;
    }

    private long token(FinalResponse response) {
        long token = Values.version(Values.json(response).at("token").text(""));
        if (token == 0) {
            throw Values.unreadable(response, "it has no fencing token");
        }
        requests().sinceVersions().onSeen(token);
        return token;
    }

    private <T> CompletableFuture<T> send(
            String operation, Executor users, Call call, StrongChange change, Function<FinalResponse, T> onSuccess) {
        Calls on = calls.on(users);
        return on.send(
                operation,
                key.bucket(),
                new StrongSender(on, call, change),
                response -> onSuccess.apply(response.successful()));
    }

    private KvCall call() {
        return new KvCall(requests().settings().commonHeaders(), key);
    }
}
