package io.gramme.node.store.storage;

import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Scalar;
import io.gramme.ring.Key;
import java.util.Arrays;

/**
 * Encodes the entries of a secondary index: a term, and then a {@linkplain KeyNames key's name} without its bucket.
 * Their unsigned order is the order of a find. The layout must not change, because sorted runs and cursors depend on
 * it.
 */
public final class TermEntry {
    /** The maximum length of an entry, or of a position between entries. 32 of them fit a page of a sorted run. */
    public static final int MAX_BYTES =
            IndexSpec.MAX_FIELDS * (Scalar.MAX_STRING_BYTES + 2) + KeyNames.MAX_BYTES - Key.MAX_BUCKET_BYTES;

    private TermEntry() {}

    public static byte[] of(byte[] term, Key key) {
        byte[] name = KeyNames.of(key);
        int skipped = 1 + (name[0] & 0xff);
        byte[] entry = Arrays.copyOf(term, term.length + name.length - skipped);
        System.arraycopy(name, skipped, entry, term.length, name.length - skipped);
        return entry;
    }

    /** @throws IllegalArgumentException if the bytes are not an entry of the index */
    public static Key key(IndexSpec index, byte[] entry) {
        // Each scalar ends with a zero, and the overflow term is a single zero.
        int zeros = entry.length > 0 && entry[0] == 0 ? 1 : index.fields().size();
        int offset = 0;
        while (zeros > 0 && offset < entry.length) {
            zeros -= entry[offset++] == 0 ? 1 : 0;
        }
        byte[] bucket = index.bucket();
        byte[] name = new byte[1 + bucket.length + entry.length - offset];
        name[0] = (byte) bucket.length;
        System.arraycopy(bucket, 0, name, 1, bucket.length);
        System.arraycopy(entry, offset, name, 1 + bucket.length, entry.length - offset);
        return KeyNames.key(name);
    }
}
