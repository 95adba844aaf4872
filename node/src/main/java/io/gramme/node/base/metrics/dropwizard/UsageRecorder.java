package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.BucketUsage;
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
final class UsageRecorder {
    private static final List<Family> FAMILIES = List.of(
            Families.BUCKET_KEYS,
            Families.BUCKET_BYTES,
            Families.BUCKET_TOMBSTONE_BYTES,
            Families.BUCKET_QUOTA_USED,
            Families.BUCKET_REQUESTS,
            Families.BUCKET_REFUSALS);

    private final Instruments instruments;
    private final Set<String> labels = new HashSet<>(Set.of(ObjectiveRecorder.OTHERS));

    UsageRecorder(Instruments instruments) {
        this.instruments = instruments;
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
                FAMILIES.forEach(family -> instruments.remove(family, label));
                continue;
            }
            List<BucketUsage> members = byLabel.getOrDefault(label, List.of());
            instruments.settableGauge(Families.BUCKET_KEYS, label).set(sum(members, BucketUsage::keys));
            instruments.settableGauge(Families.BUCKET_BYTES, label).set(sum(members, BucketUsage::bytes));
            instruments
                    .settableGauge(Families.BUCKET_TOMBSTONE_BYTES, label)
                    .set(sum(members, BucketUsage::tombstoneBytes));
            double ratio =
                    members.stream().mapToDouble(BucketUsage::usedRatio).max().orElse(0);
            instruments.millisGauge(Families.BUCKET_QUOTA_USED, label).set((long) (1_000 * ratio));
            set(instruments.counter(Families.BUCKET_REQUESTS, label), sum(members, BucketUsage::requests));
            set(instruments.counter(Families.BUCKET_REFUSALS, label), sum(members, BucketUsage::refusals));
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

    private static void set(Counter counter, long count) {
        counter.inc(count - counter.getCount());
    }
}
