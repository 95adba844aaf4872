package io.gramme.node.store.causality;

import java.util.Map;

/**
 * Identifies a write across retries by its request id and a hash of its content. Equal ids with different hashes are a
 * client error and are treated as two writes.
 */
public record RequestTag(RequestId id, long valueHash) implements Comparable<RequestTag> {
    /** A fixed, non-secret key. The hash guards against mistakes, not against an attacker, who could send any id. */
    private static final SipHash VALUE_HASH = SipHash.withKey(0x4772616d6d650001L, 0x76616c7565486173L);

    /** Computes a write's tag from its value, type and metadata. Times are excluded because retries change them. */
    public static RequestTag of(RequestId id, Content content) {
        SipHash.Stream hash = VALUE_HASH.stream();
        ValueBytes value = content.value();
        hash.add(content.tombstone() ? 1 : 0)
                .add(VALUE_HASH.of(value.array(), value.offset(), value.length()))
                .add(textHash(content.contentType()));
        for (Map.Entry<String, String> entry : content.metadata().entrySet()) {
            hash.add(textHash(entry.getKey())).add(textHash(entry.getValue()));
        }
        return new RequestTag(id, hash.finish());
    }

    /** Identifies the tag among those of one key. It is stored, so it must not change. */
    public long fingerprint() {
        return fingerprintOf(id.high(), id.low(), valueHash);
    }

    /** Mixes the parts of a request's identity. The last is a hash, so multiplying by odd constants suffices. */
    static long fingerprintOf(long first, long second, long hash) {
        return Long.rotateLeft(first * 0x9e3779b97f4a7c15L, 31) + second * 0xc2b2ae3d27d4eb4fL + hash;
    }

    private static long textHash(String text) {
        ValueBytes bytes = ValueBytes.of(text);
        return VALUE_HASH.of(bytes.array(), bytes.offset(), bytes.length());
    }

    @Override
    public int compareTo(RequestTag other) {
        int byId = id.compareTo(other.id);
        return byId != 0 ? byId : Long.compareUnsigned(valueHash, other.valueHash);
    }
}
