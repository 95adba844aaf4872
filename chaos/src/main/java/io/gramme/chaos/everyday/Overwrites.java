package io.gramme.chaos.everyday;

import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The only writer of a key puts a value, overwrites it and may delete it. No attempt of a write takes effect a second
 * time, so the key ends as the last acknowledged write left it, or the one after that if its outcome is unknown.
 */
final class Overwrites {
    /** More than the request ids that a record keeps by count in a run with tiny sizes. */
    private static final int MANY_PUTS = 12;

    /** The unmarked writes of an outage that a record keeps in case they have a twin; see {@code RequestCheck}. */
    private static final int MAX_DOUBTFUL = 256;

    private final Client client;
    private final Key key;
    private final int puts;
    private final boolean deletes;
    private final long startNanos;
    private final List<RetriedWrite> writes = new ArrayList<>();

    Overwrites(Client client) {
        this.client = client;
        this.startNanos = client.nowNanos();
        this.key = client.newKey(client.anyKind());
        this.puts = client.random.nextInt(3) > 0 ? MANY_PUTS : 1 + client.random.nextInt(4);
        this.deletes = client.random.nextInt(2) == 0;
    }

    void start() {
        client.checkFinally(key, this::check);
        write(client.victim, null);
    }

    private void write(int machine, @Nullable CausalContext context) {
        int number = writes.size();
        RetriedWrite write =
                number < puts ? client.put(key, "v" + number).withContext(context) : client.delete(key, context);
        writes.add(write);
        write.send(machine, () -> {
            Written written = write.written();
            if (written != null && writes.size() < puts + (deletes ? 1 : 0)) {
                write(client.machineOtherThan(client.victim), written.context());
            } else if (written != null && client.random.nextInt(2) == 0) {
                client.after(client.random.nextInt(3_000), writes.getFirst()::repeat);
            }
        });
    }

    /** Whether a write is an unmarked retry in a burst that began with the fault, which the guarantee excludes. */
    private boolean isBeyondBound(int number) {
        return !client.marksRetries
                && number >= client.scaled(MAX_DOUBTFUL)
                && writes.get(number).wasRetried();
    }

    private void check(LiveView view) {
        if (client.faults().wasSplitSince(startNanos)) {
            return;
        }
        int last = writes.size() - 1;
        int first = writes.getLast().isAcknowledged() ? last : last - 1;
        List<String> values = Client.values(view);
        List<String> allowed = IntStream.rangeClosed(0, last)
                .filter(number -> number >= first || isBeyondBound(number))
                .mapToObj(number -> Client.json("v" + number))
                .toList();
        boolean mayBeAbsent = first < 0 || last == puts;
        if (values.isEmpty()
                ? !mayBeAbsent
                : !allowed.containsAll(values) || values.stream().distinct().count() < values.size()) {
            client.reportProblem(
                    key,
                    "has " + values + " after its only writer's acknowledged "
                            + (first == puts ? "delete" : "put of v" + first));
        }
    }
}
