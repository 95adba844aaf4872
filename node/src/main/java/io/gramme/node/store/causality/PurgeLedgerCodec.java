package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.LedgerEntry.Kind;

/**
 * The canonical encoding of a purge ledger entry. The first byte is the format version.
 *
 * <pre>
 * entry = 1 | kind (0 purged, 1 trimmed, 2 a purged strong key) | context | [ballot]
 * </pre>
 */
public final class PurgeLedgerCodec {
    private static final int VERSION = 1;
    private static final int PURGED = 0;
    private static final int TRIMMED = 1;
    private static final int STRONG = 2;

    private PurgeLedgerCodec() {}

    public static byte[] encode(LedgerEntry entry) {
        ByteSink sink = new ByteSink(32);
        sink.fixed8(VERSION);
        StrongBallot ballot = entry.ballot();
        sink.fixed8(ballot != null ? STRONG : entry.kind() == Kind.PURGED ? PURGED : TRIMMED);
        ContextCodec.write(entry.context(), sink);
        if (ballot != null) {
            ballot.write(sink);
        }
        return sink.toByteArray();
    }

    /** @throws MalformedRecordException if the encoding is not canonical */
    public static LedgerEntry decode(byte[] payload) throws MalformedRecordException {
        ByteSource source = new ByteSource(payload, 0);
        int version = source.fixed8();
        int kind = source.fixed8();
        if (version != VERSION || kind > STRONG) {
            throw new MalformedRecordException("unsupported ledger entry: version " + version + ", kind " + kind);
        }
        LedgerEntry entry = new LedgerEntry(
                kind == TRIMMED ? Kind.TRIMMED : Kind.PURGED,
                ContextCodec.read(source),
                kind == STRONG ? StrongBallot.read(source) : null);
        source.requireEnd();
        return entry;
    }
}
