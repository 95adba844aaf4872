package io.gramme.node.replication.purge;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.LedgerEntry.Kind;
import io.gramme.node.store.causality.MalformedRecordException;

/**
 * The canonical encoding of a purge ledger entry. The first byte is the format version.
 *
 * <pre>
 * entry = 1 | kind (0 purged, 1 trimmed) | context
 * </pre>
 */
final class PurgeLedgerCodec {
    private static final int VERSION = 1;
    private static final int PURGED = 0;
    private static final int TRIMMED = 1;

    private PurgeLedgerCodec() {}

    static byte[] encode(LedgerEntry entry) {
        ByteSink sink = new ByteSink(32);
        sink.raw(VERSION);
        sink.raw(entry.kind() == Kind.PURGED ? PURGED : TRIMMED);
        ContextCodec.write(entry.context(), sink);
        return sink.toByteArray();
    }

    /** @throws MalformedRecordException if the encoding is not canonical */
    static LedgerEntry decode(byte[] payload) throws MalformedRecordException {
        ByteSource source = new ByteSource(payload, 0);
        int version = source.raw();
        int kind = source.raw();
        if (version != VERSION || kind > TRIMMED) {
            throw new MalformedRecordException("unsupported ledger entry: version " + version + ", kind " + kind);
        }
        LedgerEntry entry = new LedgerEntry(kind == PURGED ? Kind.PURGED : Kind.TRIMMED, ContextCodec.read(source));
        source.end();
        return entry;
    }
}
