package io.gramme.cli.verify;

import io.gramme.cli.verify.SetHistory.WriteOutcome;
import io.gramme.client.Bucket;
import io.gramme.client.GrammeException;
import io.gramme.client.Outcome;
import io.gramme.client.ReadOptions;
import io.gramme.client.Siblings;
import io.gramme.client.WriteResult;
import io.gramme.history.HistoryWriter;
import io.gramme.history.HistoryWriter.CompletionType;
import io.gramme.history.HistoryWriter.Invocation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Inserts unique elements into sets in plain keys, as applications merge siblings: it reads a key, and writes the union
 * of its siblings and the new element with the read's context. New keys replace the old ones as these fill up.
 */
final class PlainWorkload implements Workload {
    private static final int ELEMENTS_PER_KEY = 200;

    private final Bucket<String, String> bucket;
    private final VerifyPlan plan;
    private final HistoryWriter writer;
    private final SetHistory history = new SetHistory();
    private final OperationCounts counts = new OperationCounts();
    private final AtomicLong inserts = new AtomicLong();

    PlainWorkload(Bucket<String, String> bucket, VerifyPlan plan, HistoryWriter writer) {
        this.bucket = bucket;
        this.plan = plan;
        this.writer = writer;
    }

    @Override
    public OperationCounts counts() {
        return counts;
    }

    @Override
    public void step(VerifyClient client) {
        long startNanos = client.awaitTick();
        long generation = inserts.getAndIncrement() / ((long) ELEMENTS_PER_KEY * plan.keysPerKind());
        String key = plan.key("set", generation * plan.keysPerKind() + client.nextInt(plan.keysPerKind()));
        String element = client.uniqueValue();
        Invocation insert = writer.invoke("insert", key, client.name(), Map.of("value", element), startNanos);
        boolean sent = false;
        try {
            Siblings<String> siblings = bucket.getAll(key);
            Set<String> elements = union(siblings);
            elements.add(element);
            sent = true;
            WriteResult result = bucket.put(key, String.join(" ", elements), siblings.context());
            long now = client.clock().nowNanos();
            history.onWritten(
                    key, element, result.owners() > 0 ? WriteOutcome.ON_AN_OWNER : WriteOutcome.ONLY_ON_FALLBACKS, now);
            writer.complete(insert, CompletionType.OK, Map.of(), now);
            counts.onCompleted(true);
        } catch (GrammeException failure) {
            long now = client.clock().nowNanos();
            boolean unknown = sent && failure.outcome() != Outcome.NONE;
            if (sent) {
                history.onWritten(key, element, unknown ? WriteOutcome.UNKNOWN : WriteOutcome.NOT_APPLIED, now);
            }
            writer.complete(insert, unknown ? CompletionType.INFO : CompletionType.FAIL, errorFields(failure), now);
            counts.onFailed(failure, unknown);
        }
    }

    private static Set<String> union(Siblings<String> siblings) {
        Set<String> elements = new TreeSet<>();
        siblings.all()
                .forEach(sibling -> elements.addAll(List.of(sibling.value().split(" ", -1))));
        return elements;
    }

    private static Map<String, Object> errorFields(GrammeException failure) {
        return Map.of("error", failure.failure().type());
    }

    @Override
    public Set<String> keys() {
        return history.keys();
    }

    /** An ordinary read can confirm all writes even if a node stays down. Only all owners together can prove a loss. */
    @Override
    public FinalRead finalRead(String key, VerifyClient client) {
        if (!read(key, client, true) && !read(key, client, false)) {
            return FinalRead.FAILED;
        }
        return history.isComplete(key) ? FinalRead.DONE : FinalRead.INCOMPLETE;
    }

    private boolean read(String key, VerifyClient client, boolean fromAllOwners) {
        ReadOptions options = fromAllOwners
                ? ReadOptions.defaults().withR(plan.ownerCount()).withPr(plan.ownerCount())
                : ReadOptions.defaults();
        RunClock clock = client.clock();
        Invocation invocation = writer.invoke("read", key, client.name(), Map.of(), clock.nowNanos());
        try {
            Set<String> elements = union(bucket.getAll(key, options));
            writer.complete(invocation, CompletionType.OK, Map.of("value", List.copyOf(elements)), clock.nowNanos());
            history.onRead(key, elements, fromAllOwners);
            return true;
        } catch (GrammeException failure) {
            writer.complete(invocation, CompletionType.FAIL, errorFields(failure), clock.nowNanos());
            counts.onFailed(failure, false);
            return false;
        }
    }

    @Override
    public Verdict check() {
        return history.check();
    }

    @Override
    public void delete(String key) {
        Siblings<String> siblings = bucket.getAll(key);
        if (!siblings.isEmpty()) {
            bucket.delete(key, siblings.context());
        }
    }
}
