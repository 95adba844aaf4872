package io.gramme.node.cluster.access;

import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Merges the tokens from a backup into this cluster's. Tokens are matched by hash, so a revocation never affects
 * another token of the same name. Revocations of unknown tokens are kept too, so that no older backup can add them.
 */
public final class AccessTokenMerge {
    final SortedMap<AccessTokenHash, AccessTokenEntry> entries;
    private final List<String> added = new ArrayList<>();
    private final List<String> revoked = new ArrayList<>();
    private final SortedMap<String, String> skipped = new TreeMap<>();

    /** @param takenNames the names of this cluster's valid tokens, including the configured ones */
    AccessTokenMerge(
            SortedMap<AccessTokenHash, AccessTokenEntry> local,
            SortedMap<AccessTokenHash, AccessTokenEntry> saved,
            Set<String> takenNames,
            long nowMillis) {
        entries = new TreeMap<>(local);
        saved.forEach((hash, entry) -> {
            AccessTokenEntry own = local.get(hash);
            String name = entry.spec().name();
            if (entry.isRevoked()) {
                entries.merge(hash, entry, AccessTokenEntry::merge);
                if (own != null && !own.isRevoked()) {
                    revoked.add(own.spec().name());
                }
            } else if (own != null) {
                if (own.isRevoked()) {
                    skipped.put(name, "it was revoked in this cluster");
                }
            } else if (entry.isExpired(nowMillis)) {
                skipped.put(name, "it has expired");
            } else if (takenNames.contains(name)) {
                skipped.put(name, "this cluster has another token of that name");
            } else {
                entries.put(hash, entry);
                added.add(name);
            }
        });
    }

    /** Decodes tokens that come from a client. Throws {@link IllegalArgumentException} if they are malformed. */
    static SortedMap<AccessTokenHash, AccessTokenEntry> decode(byte[] exported) {
        SortedMap<AccessTokenHash, AccessTokenEntry> saved = AccessTokenCodec.decode(exported);
        if (!Arrays.equals(AccessTokenCodec.encode(saved), exported)
                || !saved.values().stream().map(AccessTokenEntry::spec).allMatch(AccessTokenMerge::isValid)) {
            throw new IllegalArgumentException("malformed token list");
        }
        return saved;
    }

    private static boolean isValid(AccessTokenSpec spec) {
        return spec.name().matches(AccessTokenSpec.NAME_PATTERN)
                && spec.buckets().size() <= AccessTokenSpec.MAX_BUCKETS
                && spec.buckets().stream()
                        .allMatch(bucket -> bucket.getBytes(StandardCharsets.UTF_8).length <= Key.MAX_BUCKET_BYTES);
    }

    /** The names of the tokens that are now valid in this cluster too. */
    public List<String> added() {
        return added.stream().sorted().toList();
    }

    /** The names of this cluster's tokens that the backup records as revoked. */
    public List<String> revoked() {
        return revoked.stream().sorted().toList();
    }

    /** The tokens that were not added, by name, with the reason. */
    public SortedMap<String, String> skipped() {
        return skipped;
    }
}
