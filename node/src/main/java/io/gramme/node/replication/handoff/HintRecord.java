package io.gramme.node.replication.handoff;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import java.util.Arrays;

/**
 * A stored hint: its delivery state, then the record in {@link RecordCodec}'s stored form, including the actor marker.
 * The encoding is canonical, and its first byte is the format version.
 *
 * <pre>
 * hint  = 1 | created needed | nodes of owners | nodes that acknowledged | stored record, to the end
 * nodes = n [first (gap - 1)*]
 * </pre>
 *
 * @param stored the record's stored form, which shares the array of a decoded hint
 */
record HintRecord(HintDeliveryState state, ValueBytes stored) {
    private static final int VERSION = 1;

    byte[] encode() {
        ByteSink sink = new ByteSink(HintDeliveryState.MAX_BYTES).fixed8(VERSION);
        state.write(sink);
        byte[] head = sink.toByteArray();
        byte[] payload = Arrays.copyOf(head, head.length + stored.length());
        System.arraycopy(stored.array(), stored.offset(), payload, head.length, stored.length());
        return payload;
    }

    /**
     * @throws MalformedRecordException if the encoding is not canonical; the record itself is checked by
     *     {@link #record}
     */
    static HintRecord decode(byte[] payload) throws MalformedRecordException {
        ByteSource source = readVersion(payload);
        HintDeliveryState state = HintDeliveryState.read(source);
        return new HintRecord(state, source.slice(source.remaining()));
    }

    /** Decodes only the delivery state, which is all that a scan needs. */
    static HintDeliveryState stateOf(byte[] payload) throws MalformedRecordException {
        return HintDeliveryState.read(readVersion(payload));
    }

    private static ByteSource readVersion(byte[] payload) throws MalformedRecordException {
        ByteSource source = new ByteSource(payload, 0);
        int version = source.fixed8();
        if (version != VERSION) {
            throw new MalformedRecordException("unsupported hint version " + version);
        }
        return source;
    }

    StoredRecord record() throws MalformedRecordException {
        return RecordCodec.decodeStored(stored);
    }

    HintRecord with(HintDeliveryState newState) {
        return new HintRecord(newState, stored);
    }
}
