package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The dependencies of the data routes on one event loop.
 *
 * @param coordinator executes reads and writes
 * @param views this loop's cluster views
 * @param buckets this loop's view of the bucket settings
 * @param responses renders values and contexts for clients
 * @param contextKeys the cluster's keys for encoded contexts and cursors, newest first
 * @param clock the wall clock for expiry and dates
 * @param timers this loop's timers
 * @param gate admits this loop's requests
 * @param randomness the source of generated keys and request ids
 * @param recentRequests this loop's record of slow requests
 * @param tracer starts traces on this loop
 */
public record DataServices(
        Coordinator coordinator,
        ClusterViews views,
        BucketViews buckets,
        ValueResponses responses,
        List<byte[]> contextKeys,
        HttpSettings settings,
        Clock clock,
        Timers timers,
        RequestGate gate,
        Randomness randomness,

        RecentRequests recentRequests,
        Tracer tracer) {
    /** The largest R, W, PR or PW that a request may name. The coordinator checks the value against N. */
    static final int MAX_QUORUM = 16;

    MemoryBudget memory() {
        return gate.ports().memory();
    }

    /** Returns a read's time budget: its {@code timeout} parameter, or the node's default. */
    int budgetMillis(Query query) {
        Long timeout = query.timeoutMillis();
        return timeout == null ? settings.requestTimeoutMillis() : timeout.intValue();
    }

    /** Returns the maximum value size for a bucket. */
    int maxValueBytes(BucketSettings bucket) {
        Integer bucketLimit = bucket.maxValueBytes();
        return Math.min(bucketLimit == null ? settings.maxValueBytes() : bucketLimit, HttpSettings.VALUE_LIMIT_BYTES);
    }

    /** Describes a value that exceeds {@link #maxValueBytes}, with the setting that applies. */
    String valueTooLargeMessage(Key key, BucketSettings bucket, String size) {
        String name = new String(key.bucket(), StandardCharsets.UTF_8);
        int limit = maxValueBytes(bucket);
        String setting = bucket.maxValueBytes() == null ? "the node's limits.maxValue" : "its maxValueBytes";
        return "the value has " + size + ", but the bucket " + name + " accepts at most " + limit + " (" + setting
                + "); split the value across several keys"
                + (limit < HttpSettings.VALUE_LIMIT_BYTES ? ", or raise the bucket's maxValueBytes, up to 8MiB" : "");
    }

    /** Returns the maximum size of a patch. A bucket's low limit must not prevent a patch that removes fields. */
    int maxPatchBytes(Key key) {
        return Math.max(maxValueBytes(BucketSettings.NONE), maxValueBytes(buckets.settings(key.bucket())));
    }

    String patchTooLargeMessage(Key key, String size) {
        return "the patch has " + size + ", but at most " + maxPatchBytes(key) + " are accepted; send smaller patches";
    }

    /** Responds with a failure, including its context and the current ETag if it has them. */
    void respondFailure(HttpExchange exchange, Key key, RequestFailure failure) {
        exchange.setEpoch(failure.epoch());
        if (failure.context() != null) {
            responses.putContext(exchange, key, failure.context());
        }
        if (failure.etag() != null) {
            exchange.setHeader(HttpHeaders.ETAG, '"' + failure.etag() + '"');
        }
        exchange.problem(Problem.of(failure));
    }
}
