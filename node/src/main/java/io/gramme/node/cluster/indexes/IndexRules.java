package io.gramme.node.cluster.indexes;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.metadata.MetadataMap;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.IndexSpec.Extractor;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Merges and encodes the definitions. The newest definition or drop of each name wins. The format is a version, a
 * count, and for each entry its bucket, name, timestamp and fields; a drop marker has no fields. The upper half of the
 * byte that counts the fields holds the extractor's code minus 1, which is 0 below feature level 6.
 *
 * @param onChange receives the entries once a change is durable
 */
record IndexRules(Consumer<SortedMap<IndexName, Definition>> onChange)
        implements MetadataMap.Rules<IndexName, Definition> {
    /** Beyond this number of entries, the oldest drop markers are removed. A definition is never removed. */
    static final int MAX_ENTRIES = 2_048;

    private static final int VERSION = 1;
    private static final int COUNT_BITS = 4;

    @Override
    public String name() {
        return "index definitions";
    }

    @Override
    public SortedMap<IndexName, Definition> merge(
            SortedMap<IndexName, Definition> local, SortedMap<IndexName, Definition> remote) {
        SortedMap<IndexName, Definition> merged = new TreeMap<>(local);
        remote.forEach((name, entry) -> merged.merge(name, entry, Definition::merge));
        List<IndexName> oldestMarkers = merged.entrySet().stream()
                .filter(entry -> entry.getValue().spec() == null)
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(Definition::timestamp)))
                .limit(Math.max(0, merged.size() - MAX_ENTRIES))
                .map(Map.Entry::getKey)
                .toList();
        oldestMarkers.forEach(merged::remove);
        return merged;
    }

    @Override
    public long timestampOf(Definition entry) {
        return entry.timestamp();
    }

    @Override
    public void publish(SortedMap<IndexName, Definition> entries) {
        onChange.accept(entries);
    }

    @Override
    public byte[] encode(SortedMap<IndexName, Definition> entries) {
        ByteSink out = new ByteSink(256).fixed8(VERSION).varint(entries.size());
        entries.forEach((name, entry) -> {
            IndexSpec spec = entry.spec();
            List<String> fields = spec == null ? List.of() : spec.fields();
            out.bytes(name.bucket()).text(name.name()).varint(entry.timestamp());
            out.fixed8((spec == null ? 0 : spec.extractor().code() - 1) << COUNT_BITS | fields.size());
            fields.forEach(out::text);
        });
        return out.toByteArray();
    }

    @Override
    public SortedMap<IndexName, Definition> decode(byte[] bytes) {
        ByteReader<IllegalArgumentException> in = new ByteReader<>(bytes, IllegalArgumentException::new);
        int version = in.fixed8();
        if (version != VERSION) {
            throw new IllegalArgumentException("unknown format version " + version);
        }
        SortedMap<IndexName, Definition> entries = new TreeMap<>();
        for (int remaining = in.readCount(1); remaining > 0; remaining--) {
            IndexName name = new IndexName(in.array(in.boundedInt(Key.MAX_BUCKET_BYTES)), in.text(IndexName.MAX_CHARS));
            long timestamp = in.varint(Long.MAX_VALUE);
            List<String> fields = new ArrayList<>();
            int header = in.fixed8();
            Extractor extractor = Extractor.ofCode((header >> COUNT_BITS) + 1);
            for (int count = header % (1 << COUNT_BITS); count > 0; count--) {
                fields.add(in.text(IndexSpec.MAX_POINTER_BYTES));
            }
            IndexSpec spec = fields.isEmpty() ? null : new IndexSpec(name.bucket(), fields, extractor);
            entries.put(name, new Definition(timestamp, spec));
        }
        in.requireEnd();
        return entries;
    }
}
