package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.MessageTap;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.util.function.Predicate;

/** Passes every replicated plain record to the oracle, once regardless of the number of recipients. */
public final class RecordTap implements MessageTap {
    private final Oracle oracle;
    private final Predicate<Key> ignored;
    private ValueBytes lastRecordBytes = ValueBytes.EMPTY;

    public RecordTap(Oracle oracle) {
        this(oracle, key -> false);
    }

    /** @param ignored selects the keys that have another oracle */
    public RecordTap(Oracle oracle, Predicate<Key> ignored) {
        this.oracle = oracle;
        this.ignored = ignored;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same array is the same record
    public void onMessage(String machine, Message message) {
        if (!(message instanceof ReplicaWrite write)
                || write.record() == lastRecordBytes
                || write.key().isStrong()
                || ignored.test(write.key())) {
            return;
        }
        lastRecordBytes = write.record();
        try {
            oracle.observe(write.key(), RecordCodec.decode(lastRecordBytes), machine);
        } catch (MalformedRecordException e) {
            oracle.reportProblem(
                    machine + " sent a record of " + write.key() + " that cannot be decoded: " + e.getMessage());
        }
    }
}
