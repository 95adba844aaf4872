package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.vertx.core.http.HttpHeaders;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The error response to a request for a strong key or lock, in the form that single requests and batches share.
 *
 * @param etag the key's current ETag without quotes, or {@code null}
 * @param version the key's current version or, for {@code too-late}, the version to start over with; or {@code null}
 */
record StrongFailure(
        Problem problem, @Nullable String etag, @Nullable Long version) {
    /**
     * @param result a refusal, a {@code too-late} or a failure
     * @param mayRead whether the client may read the bucket, and thus learn who holds a lock
     */
    static StrongFailure of(StrongCommand command, StrongResult result, boolean mayRead) {
        if (result instanceof StrongResult.Refused refused) {
            Sibling current = refused.current();
            int status = switch (refused.reason()) {
                case PRECONDITION_FAILED, FENCED -> 412;
                case NOT_A_NUMBER, LOCK_HELD, LOCK_LOST, CONFLICT, QUOTA_EXCEEDED -> 409;
            };
            Problem problem = Problem.of(status, refused.reason().text(), detail(command, refused, mayRead))
                    .withOutcome(Outcome.NONE);
            if (refused.reason() == StrongResult.Refusal.CONFLICT) {
                problem = problem.withCode(command.kind() == StrongCommand.Kind.ACQUIRE ? "not-a-lock" : "key-is-lock");
            } else if (refused.reason() == StrongResult.Refusal.LOCK_HELD && mayRead && isLease(current)) {
                problem = problem.withHolder(
                        Leases.owner(Objects.requireNonNull(current).content()));
            }
            return current == null
                    ? new StrongFailure(problem, null, null)
                    : new StrongFailure(
                            problem,
                            LiveView.etagOf(current.dot()),
                            current.dot().counter());
        }
        if (result instanceof StrongResult.OutsideReceiptWindow tooLate) {
            String detail = tooLate.outcome() == Outcome.NONE
                    ? "the key's receipts do not cover the request's Gramme-Since; the change was not applied, so send it"
                            + " as a new request with Gramme-Since: " + tooLate.since()
                    : "the key's receipts do not cover the request's Gramme-Since, so an earlier attempt may have been"
                            + " applied; read the key before you change it again";
            return new StrongFailure(
                    Problem.of(409, "too-late", detail).withOutcome(tooLate.outcome()), null, tooLate.since());
        }
        return new StrongFailure(Problem.of((RequestFailure) result), null, null);
    }

    /** Returns the problem of any request that has failed, or that a strong key has refused; otherwise {@code null}. */
    static @Nullable Problem problemOf(KeyRequest<?> request, Object result) {
        if (request instanceof StrongRequest strong && result instanceof StrongResult.Refused refused) {
            return of(strong.command(), refused, false).problem;
        }
        return result instanceof RequestFailure failure ? Problem.of(failure) : null;
    }

    private static String detail(StrongCommand command, StrongResult.Refused refused, boolean mayRead) {
        Sibling current = refused.current();
        Sibling lease = mayRead ? current : null;
        return switch (refused.reason()) {
            case PRECONDITION_FAILED ->
                current == null
                        ? "the condition is not met: the key does not exist"
                        : command.conditions().ifNoneMatchAny()
                                ? "the condition is not met: the key already exists"
                                : "the key's ETag does not match; read the key again";
            case FENCED ->
                "the key has accepted a write with a fencing token above " + command.fencingToken()
                        + "; the lock has a newer holder, so stop working under this lease";
            case NOT_A_NUMBER ->
                "cannot add " + command.amountOrToken()
                        + ": the key's value is not a decimal 64-bit integer, or the sum would overflow";
            case QUOTA_EXCEEDED -> BucketRefusals.QUOTA_DETAIL;
            case LOCK_HELD -> "the lock is held" + holderSuffix(lease) + "; retry later, or watch it with its ETag";
            case LOCK_LOST ->
                "the token " + command.amountOrToken()
                        + " does not hold the lock: its lease has expired, or was released or broken";
            case CONFLICT ->
                command.kind() == StrongCommand.Kind.ACQUIRE
                        ? "a strong key of this name holds an ordinary value; choose another name or bucket for the lock"
                        : "this key is a lock that is held" + holderSuffix(lease)
                                + "; choose another key for the value";
        };
    }

    /** A repeat gets its first refusal again, although the key may hold something else by then. */
    private static boolean isLease(@Nullable Sibling current) {
        return current != null && Leases.isLease(current.content());
    }

    private static String holderSuffix(@Nullable Sibling lease) {
        String owner = lease == null ? "" : Leases.owner(lease.content());
        return owner.isEmpty() ? "" : " by " + owner;
    }

    void send(HttpExchange exchange) {
        RequestFailure failure = problem.failure();
        if (failure != null) {
            exchange.setEpoch(failure.epoch());
        }
        if (etag != null) {
            exchange.setHeader(HttpHeaders.ETAG, '"' + etag + '"');
        }
        if (version != null) {
            StrongCalls.putVersion(exchange, version);
            if (problem.type().equals("too-late") && exchange.canStream()) {
                // The proposer's own choice holds even if its clock and this node's are far apart.
                exchange.setHeader(Headers.SINCE, version.toString());
            }
        }
        exchange.problem(problem);
    }
}
