package io.gramme.node.store.causality;

import java.util.HexFormat;
import java.util.List;

/**
 * The reader's view of a record at one moment.
 *
 * @param siblings the live values in ascending order of dot; empty means not found
 * @param context the context that a GET returns; it covers the whole record, including tombstones and expired versions
 */
public record LiveView(List<Sibling> siblings, CausalContext context) {
    /** A fixed, non-secret key, because every node must compute the same ETag for the same response. */
    private static final SipHash ETAG_HASH = SipHash.withKey(0x4772616d6d650002L, 0x6554616748617368L);

    static void addDots(SipHash.Stream hash, List<Sibling> siblings) {
        hash.add(siblings.size());
        for (int i = 0; i < siblings.size(); i++) {
            hash.add(siblings.get(i).dot().actor()).add(siblings.get(i).dot().counter());
        }
    }

    /** Whether there is nothing to read. */
    public boolean isNotFound() {
        return siblings.isEmpty();
    }

    /** A hash of the visible dots as 16 hexadecimal digits, unquoted. Each representation adds its own suffix. */
    public String etag() {
        SipHash.Stream hash = ETAG_HASH.stream();
        addDots(hash, siblings);
        return HexFormat.of().toHexDigits(hash.finish());
    }

    /** The {@link #etag} of a view whose only sibling has this dot. */
    public static String etagOf(Dot dot) {
        return HexFormat.of()
                .toHexDigits(ETAG_HASH.stream()
                        .add(1)
                        .add(dot.actor())
                        .add(dot.counter())
                        .finish());
    }

    /** The context of one sibling alone, for {@code ?sibling=}. */
    public static CausalContext contextOf(Sibling sibling) {
        return CausalContext.of(sibling.dot(), sibling.hlc());
    }
}
