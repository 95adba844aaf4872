package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.Page;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one request may set {@code siblings} to {@code lww} or {@code merge}, which permanently leaves one
 * value of each key. It may if it has {@code discardSiblings=true}, or if a majority of the owners of every partition
 * has no key or item of the bucket. Confined to the request's event loop.
 */
final class SiblingConsent {
    private static final String PARAMETER = "discardSiblings";
    private static final String CODE = "consent-required";
    private static final String EFFECT = "siblings=lww or merge is permanent, and leaves one value of each key";
    private static final String REMEDY = "consent with the query parameter " + PARAMETER + "=true";

    private static final Problem HAS_KEYS = Problem.of(
                    409, "conflict", EFFECT + ", and the bucket has keys; resolve their siblings, then " + REMEDY)
            .withCode(CODE);

    private final DataServices services;
    private final HttpExchange exchange;
    private final byte[] bucket;
    private final Consumer<@Nullable Problem> onDecided;

    /** @param onDecided receives {@code null} if the request may discard siblings, and otherwise the reason why not */
    SiblingConsent(DataServices services, HttpExchange exchange, byte[] bucket, Consumer<@Nullable Problem> onDecided) {
        this.services = services;
        this.exchange = exchange;
        this.bucket = bucket;
        this.onDecided = onDecided;
    }

    /** Lists the bucket only if the requested setting needs consent, and the request does not give it. */
    void decide(@Nullable Siblings requested, Ring ring) {
        if (exchange.parameters(Set.of(PARAMETER, "timeout")).flag(PARAMETER)) {
            onDecided.accept(null);
        } else if (requested == null
                || requested == Siblings.KEEP
                || services.buckets().settings(bucket).siblings() != null) {
            // Such an edit discards nothing, so this refusal is never reported.
            onDecided.accept(HAS_KEYS);
        } else {
            boolean mayHaveItems = ring.level().allows(FeatureLevel.COLLECTIONS);
            list(new Selection.OfBucket(bucket, new byte[0], mayHaveItems), ListPosition.START);
        }
    }

    private void list(Selection selection, ListPosition from) {
        ListRequest request = new ListRequest(
                        selection,
                        from,
                        1,
                        ListRequest.Detail.NAMES,
                        ListRequest.MAJORITY,
                        exchange.deadline().timeoutMillis(),
                        exchange.requestId(),
                        new RequestTimeline())
                .withCaller(exchange.callerName());
        services.coordinator().list(request, exchange.withErrorResponse(result -> onListed(selection, result)));
    }

    private void onListed(Selection selection, ListResult result) {
        switch (result) {
            case RequestFailure failure -> onDecided.accept(unknown(failure.reason(), failure.detail()));
            case Page page -> {
                ListPosition next = page.next();
                if (!page.keys().isEmpty()) {
                    onDecided.accept(HAS_KEYS);
                } else if (page.omissions() > 0) {
                    onDecided.accept(unknown(RequestFailure.Reason.NOT_ENOUGH_REPLICAS, "too few owners responded"));
                } else if (next == null) {
                    onDecided.accept(null);
                } else if (exchange.deadline().hasPassed()) {
                    onDecided.accept(unknown(RequestFailure.Reason.QUORUM_TIMEOUT, "the list took too long"));
                } else {
                    list(selection, next);
                }
            }
        }
    }

    private static Problem unknown(RequestFailure.Reason reason, String cause) {
        String detail = EFFECT + ", and the node could not determine whether the bucket has keys (" + cause
                + "); retry, or " + REMEDY;
        return Problem.of(RequestFailure.of(reason, Outcome.NONE, detail)).withCode(CODE);
    }
}
