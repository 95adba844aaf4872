package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The versions of a record without their values. A replica in another region uses it to find out whether it needs the
 * record, before the values cross the link. Not for strong keys, whose records are ordered by ballots. Immutable.
 */
public final class RecordOutline {
    private static final int LEAST_VERSION_BYTES = 5;

    private final CausalContext context;
    private final SiblingsMode mode;
    /** The revision of each version, under its dot and under each alias. */
    private final SortedMap<Dot, Long> revisions;

    private RecordOutline(CausalContext context, SiblingsMode mode, SortedMap<Dot, Long> revisions) {
        this.context = context;
        this.mode = mode;
        this.revisions = revisions;
    }

    public static RecordOutline of(KeyRecord record) {
        SortedMap<Dot, Long> revisions = new TreeMap<>();
        for (Sibling sibling : record.siblings()) {
            revisions.put(sibling.dot(), sibling.revision());
            sibling.aliases().forEach(alias -> revisions.put(alias, sibling.revision()));
        }
        return new RecordOutline(record.context(), record.mode(), revisions);
    }

    /**
     * Whether another record is strictly newer: it has seen all of these versions and more, and holds none that this
     * record has superseded or revised. Records with equal contexts never count, so that they are always merged.
     */
    public boolean isOlderThan(KeyRecord other) {
        if (other.strong() != null
                || !other.context().covers(context)
                || context.covers(other.context())
                || other.mode().merge(mode) != other.mode()) {
            return false;
        }
        return of(other).revisions.entrySet().stream()
                .noneMatch(held -> context.covers(held.getKey())
                        && revisions.getOrDefault(held.getKey(), Long.MAX_VALUE) > held.getValue());
    }

    public byte[] encode() {
        ByteSink sink = new ByteSink(64);
        ContextCodec.write(context, sink);
        sink.raw(mode == SiblingsMode.LWW ? 1 : 0).varint(revisions.size());
        long before = 0;
        for (Map.Entry<Dot, Long> version : revisions.entrySet()) {
            ContextCodec.writeDot(before, version.getKey(), sink);
            sink.varint(version.getValue());
            before = version.getKey().actor();
        }
        return sink.toByteArray();
    }

    public static RecordOutline decode(byte[] bytes) throws MalformedRecordException {
        ByteSource source = new ByteSource(bytes, 0);
        CausalContext context = ContextCodec.read(source);
        SiblingsMode mode = source.upTo(1) == 1 ? SiblingsMode.LWW : SiblingsMode.KEEP;
        SortedMap<Dot, Long> revisions = new TreeMap<>();
        long before = 0;
        for (int left = source.count(LEAST_VERSION_BYTES); left > 0; left--) {
            Dot dot = ContextCodec.readDot(before, source);
            revisions.put(dot, source.varint());
            before = dot.actor();
        }
        source.end();
        return new RecordOutline(context, mode, revisions);
    }
}
