package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The versions of a record without their values. A replica in another region uses it to find out whether it needs the
 * record, before the values cross the link. Not for strong keys, whose records are ordered by ballots. Immutable.
 *
 * @param revisions the revision of each version, by dot
 * @param requestHashes hashes of the ids of live and retired requests, by which a merge joins or drops the copies of a
 *     retry
 * @param hasAliases whether a version has aliases, which the outline omits
 */
public record RecordOutline(
        CausalContext context,
        SiblingsMode mode,
        SortedMap<Dot, Long> revisions,
        SortedSet<Integer> requestHashes,
        boolean hasAliases) {
    private static final int MIN_VERSION_BYTES = 5;
    private static final int LWW = 1;
    private static final int ALIASED = 2;

    public static RecordOutline of(KeyRecord record) {
        SortedMap<Dot, Long> revisions = new TreeMap<>();
        SortedSet<Integer> requestHashes = new TreeSet<>();
        boolean hasAliases = false;
        for (Sibling sibling : record.siblings()) {
            revisions.put(sibling.dot(), sibling.revision());
            if (sibling.request() != null) {
                requestHashes.add(hash(sibling.request()));
            }
            hasAliases |= !sibling.aliases().isEmpty();
        }
        record.retiredRequests()
                .forEach(retired -> requestHashes.add(
                        retired.request() != null ? hash(retired.request()) : Long.hashCode(retired.fingerprint())));
        return new RecordOutline(record.context(), record.mode(), revisions, requestHashes, hasAliases);
    }

    private static int hash(RequestTag request) {
        return 31 * Long.hashCode(request.id().high())
                + Long.hashCode(request.id().low());
    }

    /**
     * Whether another record is certainly newer: it has seen all of these versions and more, and a merge would not
     * change it. Records with equal contexts never count, so that they are always merged.
     */
    public boolean isOlderThan(KeyRecord other) {
        return !hasAliases
                && other.strong() == null
                && other.context().covers(context)
                && !context.covers(other.context())
                && other.mode().merge(mode) == other.mode()
                && other.siblings().stream().allMatch(this::leavesUnchanged);
    }

    private boolean leavesUnchanged(Sibling sibling) {
        if (!sibling.aliases().isEmpty()) {
            return false;
        }
        Long revision = revisions.get(sibling.dot());
        if (revision != null) {
            return revision <= sibling.revision();
        }
        return !context.covers(sibling.dot()) && (sibling.request() == null || !mayContain(sibling.request()));
    }

    private boolean mayContain(RequestTag request) {
        return requestHashes.contains(hash(request)) || requestHashes.contains(Long.hashCode(request.fingerprint()));
    }

    public byte[] encode() {
        ByteSink sink = new ByteSink(64);
        ContextCodec.write(context, sink);
        sink.varint((mode == SiblingsMode.LWW ? LWW : 0) | (hasAliases ? ALIASED : 0))
                .varint(revisions.size());
        long previousActor = 0;
        for (Map.Entry<Dot, Long> version : revisions.entrySet()) {
            ContextCodec.writeDot(previousActor, version.getKey(), sink);
            sink.varint(version.getValue());
            previousActor = version.getKey().actor();
        }
        sink.varint(requestHashes.size());
        requestHashes.forEach(sink::fixed32);
        return sink.toByteArray();
    }

    public static RecordOutline decode(byte[] bytes) throws MalformedRecordException {
        ByteSource source = new ByteSource(bytes, 0);
        CausalContext context = ContextCodec.read(source);
        int flags = source.boundedInt(LWW | ALIASED);
        SortedMap<Dot, Long> revisions = new TreeMap<>();
        long previousActor = 0;
        for (int remainingVersions = source.readCount(MIN_VERSION_BYTES); remainingVersions > 0; remainingVersions--) {
            Dot dot = ContextCodec.readDot(previousActor, source);
            revisions.put(dot, source.varint());
            previousActor = dot.actor();
        }
        SortedSet<Integer> requestHashes = new TreeSet<>();
        for (int remainingRequests = source.readCount(Integer.BYTES); remainingRequests > 0; remainingRequests--) {
            requestHashes.add(source.fixed32());
        }
        source.requireEnd();
        SiblingsMode mode = (flags & LWW) != 0 ? SiblingsMode.LWW : SiblingsMode.KEEP;
        return new RecordOutline(context, mode, revisions, requestHashes, (flags & ALIASED) != 0);
    }
}
