package io.gramme.chaos.oracle;

import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The keys that a paged scan requests. It decides which keys it selects, and their order, from the keys themselves, so
 * that the oracle does not depend on the node's encoding of names.
 */
public sealed interface PagedQuery {
    /** The query in the node's terms. */
    Selection selection();

    boolean selects(Key key);

    /** Whether a scan may return a key directly after another. */
    boolean mayFollow(Key previous, Key key);

    private static boolean startsWith(byte[] bytes, byte[] prefix) {
        return bytes.length >= prefix.length && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Each character stands for one byte, so that the order of strings is that of unsigned bytes. */
    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** A list of a bucket. Its order is unspecified. */
    record OfBucket(String bucket, String prefix, boolean includeItems) implements PagedQuery {
        @Override
        public Selection selection() {
            return new Selection.OfBucket(bytes(bucket), bytes(prefix), includeItems);
        }

        @Override
        public boolean selects(Key key) {
            return Arrays.equals(key.bucket(), bytes(bucket))
                    && startsWith(key.name(), bytes(prefix))
                    && (includeItems || !key.isItem());
        }

        @Override
        public boolean mayFollow(Key previous, Key key) {
            return true;
        }
    }

    /** A range of a collection. An empty prefix or bound sets no limit. */
    record OfCollection(Key collection, String prefix, String from, String to, boolean reverse) implements PagedQuery {
        /** All items of a collection. */
        public OfCollection(Key collection, boolean reverse) {
            this(collection, "", "", "", reverse);
        }

        @Override
        public Selection selection() {
            NameRange range = NameRange.ofCollection(collection, bytes(prefix), bytes(from), bytes(to));
            return new Selection.OfCollection(collection, reverse ? range.reversed() : range);
        }

        @Override
        public boolean selects(Key key) {
            return key.isItem()
                    && Key.of(key.bucket(), key.name()).equals(collection)
                    && startsWith(key.sort(), bytes(prefix))
                    && Arrays.compareUnsigned(key.sort(), bytes(from)) >= 0
                    && (to.isEmpty() || Arrays.compareUnsigned(key.sort(), bytes(to)) < 0);
        }

        @Override
        public boolean mayFollow(Key previous, Key key) {
            int order = Arrays.compareUnsigned(previous.sort(), key.sort());
            return reverse ? order > 0 : order < 0;
        }
    }
}
