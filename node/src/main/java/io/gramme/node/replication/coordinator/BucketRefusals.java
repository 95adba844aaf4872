package io.gramme.node.replication.coordinator;

import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.admission.FairSlots;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.cluster.buckets.BucketPolicy;
import org.jspecify.annotations.Nullable;

/** The refusals that follow from a bucket's policy or its share of the node. */
public final class BucketRefusals {
    /** The detail of {@code quota-exceeded}. */
    public static final String QUOTA_DETAIL =
            "the bucket has reached its quota, so no change may enlarge it; delete keys, drop an index, or have the quota"
                    + " raised. Expired keys count for a few more minutes, and expired documents and strong keys also while a node is down; gramme bucket usage"
                    + " shows the sizes";

    private BucketRefusals() {}

    /** Returns {@code null} if the bucket serves clients. */
    public static @Nullable RequestFailure unlessOpen(BucketPolicy policy) {
        return switch (policy.state()) {
            case OPEN -> null;
            case CLOSED ->
                RequestFailure.of(
                        RequestFailure.Reason.BUCKET_CLOSED,
                        Outcome.NONE,
                        "the bucket is closed; the cluster's administrator can open it with gramme bucket set BUCKET state=open");
            case DROPPED -> dropped();
        };
    }

    public static RequestFailure dropped() {
        return RequestFailure.of(
                RequestFailure.Reason.BUCKET_DROPPED,
                Outcome.NONE,
                "the bucket was dropped, and its name cannot be used again; choose another name");
    }

    /**
     * Counts and returns the refusal of a request that found no slot.
     *
     * @param things what the slots are for, such as {@code lists}
     */
    public static RequestFailure noSlot(FairSlots slots, String things, AdmissionGate gate) {
        gate.countRefusal(
                slots.isFull() ? AdmissionMetrics.ShedReason.SLOTS : AdmissionMetrics.ShedReason.BUCKET_SHARE);
        return slots.isFull()
                ? RequestFailure.of(
                        RequestFailure.Reason.OVERLOADED,
                        Outcome.NONE,
                        "too many " + things + " are in flight on this node; retry")
                : overShare(things);
    }

    public static RequestFailure overShare(String things) {
        String detail = "the bucket has used up its share of this node's " + things + "; retry, or run fewer at once";
        return RequestFailure.of(RequestFailure.Reason.OVERLOADED, Outcome.NONE, detail)
                .withCause(RequestFailure.Cause.BUCKET_SHARE);
    }
}
