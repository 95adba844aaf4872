package io.gramme.node.base.metrics.dropwizard;

import io.gramme.node.base.metrics.BucketUsage;
import io.gramme.node.base.metrics.Metric;
import io.gramme.node.base.metrics.MetricGroup;
import io.gramme.node.base.metrics.MetricsRegistry;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Publishes the buckets' usage, with as many series as the {@link ObjectiveRecorder}. The largest buckets get theirs
 * first, and those with a quota have further ones. A bucket keeps its series until it is gone, so that the counters only grow.
 */
final class UsageRecorder extends MetricGroup {

    private final Metric<Gauge> bucketKeys =
            registry.gauge("gramme_bucket_keys", "Keys with a value on this node.", "bucket");
    private final Metric<Gauge> bucketBytes =
            registry.gauge("gramme_bucket_bytes", "Uncompressed size of the keys with a value.", "bucket");
    private final Metric<Gauge> bucketTombstoneBytes = registry.gauge(
            "gramme_bucket_tombstone_bytes", "Size of the deleted keys that await their purge.", "bucket");
    private final Metric<Gauge> bucketQuotaUsed = registry.millisGauge(
            "gramme_bucket_quota_used_ratio", "Used part of this node's allowance; 0 without a quota.", "bucket");
    private final Metric<Gauge> bucketRequests =
            registry.total("gramme_bucket_requests_total", "Requests and operations of batches.", "bucket");
    private final Metric<Gauge> bucketRefusals = registry.total(
            "gramme_bucket_refusals_total", "Requests refused for load, the quota or the bucket's state.", "bucket");
    private final List<Metric<Gauge>> all =
            List.of(bucketKeys, bucketBytes, bucketTombstoneBytes, bucketQuotaUsed, bucketRequests, bucketRefusals);
    private final Set<String> labels = new HashSet<>(Set.of(ObjectiveRecorder.OTHERS));

    UsageRecorder(MetricsRegistry registry) {
        super(registry);
    }

    void publish(List<BucketUsage> buckets) {
        Map<String, List<BucketUsage>> byLabel = new HashMap<>();
        buckets.stream()
                .sorted(Comparator.comparingLong(BucketUsage::bytes).reversed())
                .forEach(usage -> byLabel.computeIfAbsent(labelOf(usage), label -> new ArrayList<>())
                        .add(usage));
        for (String label : List.copyOf(labels)) {
            if (!byLabel.containsKey(label) && !label.equals(ObjectiveRecorder.OTHERS)) {
                labels.remove(label);
                all.forEach(metric -> metric.remove(label));
                continue;
            }
            List<BucketUsage> members = byLabel.getOrDefault(label, List.of());
            bucketKeys.series(label).set(sum(members, BucketUsage::keys));
            bucketBytes.series(label).set(sum(members, BucketUsage::bytes));
            bucketTombstoneBytes.series(label).set(sum(members, BucketUsage::tombstoneBytes));
            double ratio =
                    members.stream().mapToDouble(BucketUsage::usedRatio).max().orElse(0);
            bucketQuotaUsed.series(label).set((long) (1_000 * ratio));
            bucketRequests.series(label).set(sum(members, BucketUsage::requests));
            bucketRefusals.series(label).set(sum(members, BucketUsage::refusals));
        }
    }

    private String labelOf(BucketUsage usage) {
        String label = ObjectiveMetrics.labelOf(usage.name());
        int limit = (usage.allowanceBytes() > 0 ? 2 : 1) * ObjectiveRecorder.MAX_BUCKETS;
        if (!label.isEmpty() && labels.size() <= limit) {
            labels.add(label);
        }
        return labels.contains(label) ? label : ObjectiveRecorder.OTHERS;
    }

    private static long sum(List<BucketUsage> buckets, ToLongFunction<BucketUsage> figure) {
        return buckets.stream().mapToLong(figure).sum();
    }
}
