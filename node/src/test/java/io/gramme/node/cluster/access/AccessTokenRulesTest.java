package io.gramme.node.cluster.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How tokens merge, and their frozen bytes. */
class AccessTokenRulesTest {
    private static final long NOW_MILLIS = SimClock.START_MILLIS;

    private final AccessTokenRules rules = new AccessTokenRules(new SimClock(new SimLoop()), entries -> {});

    private static AccessTokenSpec spec(String name) {
        return new AccessTokenSpec(name, Set.of(Permission.READ), List.of(), 0, 0);
    }

    private static AccessTokenEntry entry(String name, long createdMillis, long expiresMillis, long revokedMillis) {
        return new AccessTokenEntry(spec(name), "root", createdMillis, expiresMillis, revokedMillis);
    }

    private static SortedMap<AccessTokenHash, AccessTokenEntry> randomEntries(SeededRandomness random) {
        SortedMap<AccessTokenHash, AccessTokenEntry> entries = new TreeMap<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            int choice = random.nextInt(5);
            long revokedMillis = random.nextInt(2) == 0 ? 0 : 100 + random.nextInt(3);
            entries.put(AccessTokenHash.of("t" + choice), entry("t" + choice, 1 + choice, 0, revokedMillis));
        }
        return entries;
    }

    @Test
    void mergesTheSameInAnyOrderAndARevocationWins() {
        for (long seed = 1; seed <= 10_000; seed++) {
            SeededRandomness random = new SeededRandomness(seed);
            SortedMap<AccessTokenHash, AccessTokenEntry> a = randomEntries(random);
            SortedMap<AccessTokenHash, AccessTokenEntry> b = randomEntries(random);
            SortedMap<AccessTokenHash, AccessTokenEntry> c = randomEntries(random);
            SortedMap<AccessTokenHash, AccessTokenEntry> merged = rules.merge(a, b);
            assertThat(merged).as("seed %d", seed).isEqualTo(rules.merge(b, a));
            assertThat(rules.merge(merged, c)).as("seed %d", seed).isEqualTo(rules.merge(a, rules.merge(b, c)));
            assertThat(rules.merge(merged, a)).as("seed %d", seed).isEqualTo(merged);
            merged.forEach((hash, entry) -> assertThat(entry.isRevoked())
                    .isEqualTo((a.containsKey(hash) && a.get(hash).isRevoked())
                            || (b.containsKey(hash) && b.get(hash).isRevoked())));
        }
    }

    @Test
    void evictsExpiredEntriesThenTheOldestRevocationsButNoValidToken() {
        SortedMap<AccessTokenHash, AccessTokenEntry> tokens = new TreeMap<>();
        for (int i = 0; i < AccessTokenRules.MAX_ENTRIES - 2; i++) {
            tokens.put(AccessTokenHash.of("live" + i), entry("live" + i, 1, 0, 0));
        }
        tokens.put(AccessTokenHash.of("expired"), entry("expired", 1, NOW_MILLIS - 1, 900));
        tokens.put(AccessTokenHash.of("old"), entry("old", 1, 0, 500));
        tokens.put(AccessTokenHash.of("new"), entry("new", 1, 0, 600));
        assertThat(AccessTokenRules.evictExcess(tokens, NOW_MILLIS))
                .hasSize(AccessTokenRules.MAX_ENTRIES)
                .doesNotContainKey(AccessTokenHash.of("expired"));
        tokens.put(AccessTokenHash.of("more"), entry("more", 1, 0, 0));
        assertThat(AccessTokenRules.evictExcess(tokens, NOW_MILLIS))
                .hasSize(AccessTokenRules.MAX_ENTRIES)
                .doesNotContainKey(AccessTokenHash.of("old"))
                .containsKeys(AccessTokenHash.of("new"), AccessTokenHash.of("more"));
    }

    @Test
    void theLargestMapFitsIntoOneMessage() {
        String name = "n".repeat(64);
        List<String> buckets = java.util.Collections.nCopies(AccessTokenSpec.MAX_BUCKETS, "b".repeat(255));
        AccessTokenSpec large = new AccessTokenSpec(name, Set.of(Permission.READ), buckets, 1, 1);
        SortedMap<AccessTokenHash, AccessTokenEntry> tokens = new TreeMap<>();
        for (int i = 0; i < AccessTokenRules.MAX_ENTRIES; i++) {
            tokens.put(AccessTokenHash.of("t" + i), new AccessTokenEntry(large, name, 1, 0, 0));
        }
        byte[] bytes = AccessTokenCodec.encode(tokens);
        new io.gramme.node.cluster.transport.AccessTokenMessage.AccessTokensPush(bytes);
        assertThat(AccessTokenCodec.decode(bytes)).isEqualTo(tokens);
    }

    @Test
    void theEncodingMatchesTheGoldenBytes() {
        SortedMap<AccessTokenHash, AccessTokenEntry> tokens = new TreeMap<>();
        AccessTokenSpec spec = new AccessTokenSpec(
                "shop", Set.of(Permission.READ, Permission.ADMIN), List.of("cart", "sess"), 100, 4096);
        tokens.put(new AccessTokenHash(new byte[32]), new AccessTokenEntry(spec, "root", 0x1234, 0x56, 0x78));
        byte[] golden = HexFormat.of()
                .parseHex("0100000001" + "00".repeat(32) + "0473686f70" + "05" + "02" + "0463617274" + "0473657373"
                        + "0000000000000064" + "0000000000001000" + "04726f6f74" + "0000000000001234"
                        + "0000000000000056" + "0000000000000078");
        assertThat(AccessTokenCodec.encode(tokens)).isEqualTo(golden);
        assertThat(AccessTokenCodec.decode(golden)).isEqualTo(tokens);
        for (int length = 0; length < golden.length; length++) {
            byte[] truncated = Arrays.copyOf(golden, length);
            assertThatThrownBy(() -> AccessTokenCodec.decode(truncated)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
