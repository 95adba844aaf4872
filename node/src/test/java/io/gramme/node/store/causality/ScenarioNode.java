package io.gramme.node.store.causality;

import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One node and one key, for step-by-step scenarios. */
final class ScenarioNode {
    final ModelReplica replica;
    private final SiblingsMode mode;
    private long wallMillis = 1_700_000_000_000L;

    ScenarioNode(int nodeIndex) {
        this(nodeIndex, SiblingsMode.KEEP);
    }

    ScenarioNode(int nodeIndex, SiblingsMode mode) {
        this.replica = new ModelReplica(nodeIndex, mode);
        this.mode = mode;
    }

    ScenarioNode at(long nowMillis) {
        wallMillis = nowMillis;
        return this;
    }

    KeyRecord record() {
        return replica.applied.record();
    }

    CausalContext get() {
        return record().liveAt(wallMillis).context();
    }

    LocalWriteResult.Accepted put(String value, CausalContext context) {
        return (LocalWriteResult.Accepted) write(value, context, null);
    }

    LocalWriteResult write(String value, CausalContext context, @Nullable RequestId id) {
        Content content = Content.value(ValueBytes.of(value), "text/plain", wallMillis);
        RequestTag request = id == null ? null : RequestTag.of(id, content);
        return apply(new Write(content, context, request, mode));
    }

    LocalWriteResult.Accepted delete(CausalContext context) {
        return (LocalWriteResult.Accepted) apply(new Write(Content.deletion(wallMillis), context, null, mode));
    }

    LocalWriteResult apply(Write write) {
        long hlc = replica.clock
                .nextTimestamp(wallMillis, WriteApplier.timestampFloor(record(), write))
                .hlc();
        LocalWriteResult outcome = replica.coordination.write(replica.applied, write, hlc);
        if (outcome instanceof LocalWriteResult.Accepted accepted) {
            replica.applied = accepted.stored();
        }
        return outcome;
    }

    ScenarioNode receive(ScenarioNode from) {
        return receive(from.record());
    }

    ScenarioNode receive(KeyRecord record) {
        replica.receive(RecordCodec.encode(record), CausalHistories.ExpectedState.none());
        return this;
    }

    /** The values of the record, sorted; a tombstone as a dash. */
    List<String> values() {
        return values(record());
    }

    static List<String> values(KeyRecord record) {
        TreeSet<String> values = new TreeSet<>();
        for (Sibling sibling : record.siblings()) {
            String value = sibling.content().tombstone()
                    ? "-"
                    : sibling.content().value().toString();
            if (!values.add(value)) {
                values.add(value + " again");
            }
        }
        return List.copyOf(values);
    }
}
