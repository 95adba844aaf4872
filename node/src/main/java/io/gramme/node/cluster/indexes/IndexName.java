package io.gramme.node.cluster.indexes;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Identifies a definition.
 *
 * @param bucket not copied, so it must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the contents
public record IndexName(byte[] bucket, String name) implements Comparable<IndexName> {
    static final int MAX_CHARS = 64;

    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

    /** @throws IllegalArgumentException with a message for the user, if the name is invalid */
    public IndexName {
        if (name.length() > MAX_CHARS || !VALID.matcher(name).matches()) {
            throw new IllegalArgumentException("the index name '" + name + "' is invalid; use 1 to " + MAX_CHARS
                    + " ASCII letters, digits, '-', '_' and '.', and begin with a letter or digit");
        }
    }

    @Override
    public int compareTo(IndexName other) {
        int order = Arrays.compareUnsigned(bucket, other.bucket);
        return order == 0 ? name.compareTo(other.name) : order;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof IndexName that && compareTo(that) == 0;
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(bucket) + name.hashCode();
    }

    @Override
    public String toString() {
        return "index " + name + " of bucket " + new String(bucket, StandardCharsets.UTF_8);
    }
}
