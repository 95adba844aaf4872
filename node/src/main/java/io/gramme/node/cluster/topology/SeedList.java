package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.register.ProposalPlan;
import io.gramme.node.cluster.register.RegisterId;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.Epoch;
import io.gramme.ring.KeyHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A node's seeds in canonical order. Initial members with equal lists decide the first ring by a majority of the list.
 *
 * @param seeds sorted and distinct, at most {@link ProposalPlan#MAX_ACCEPTORS}
 * @param bootstrapExpect the number of initial members that must reach each other, 1..seeds
 */
public record SeedList(List<PeerAddress> seeds, int bootstrapExpect) {
    /** The list's identity: a 128-bit hash of its addresses and {@code bootstrapExpect}. */
    record Id(long high, long low) {
        /** The register in which initial members with this list decide the first ring. */
        RegisterId register() {
            return new RegisterId(high, low, Epoch.FIRST.term(), Epoch.FIRST.number());
        }
    }

    /** @throws IllegalArgumentException if the list is empty, too long, or shorter than {@code bootstrapExpect} */
    public SeedList {
        seeds = List.copyOf(seeds);
        if (seeds.isEmpty() || seeds.size() > ProposalPlan.MAX_ACCEPTORS) {
            throw new IllegalArgumentException(seeds.size() + " seeds, allowed 1.." + ProposalPlan.MAX_ACCEPTORS);
        }
        if (bootstrapExpect < 1 || bootstrapExpect > seeds.size() || (bootstrapExpect == 1 && seeds.size() > 1)) {
            throw new IllegalArgumentException("cluster.bootstrapExpect " + bootstrapExpect + " with " + seeds.size()
                    + " seeds: use 1 for a single seed, otherwise 2.." + seeds.size());
        }
    }

    /** Returns the configured seeds. A node without any is its own seed. */
    public static SeedList of(List<PeerAddress> configured, PeerAddress ownAddress, int bootstrapExpect) {
        TreeSet<PeerAddress> sorted =
                new TreeSet<>(Comparator.comparing(PeerAddress::host).thenComparingInt(PeerAddress::port));
        sorted.addAll(configured.isEmpty() ? List.of(ownAddress) : configured);
        return new SeedList(new ArrayList<>(sorted), bootstrapExpect);
    }

    Id id() {
        String text = seeds.stream().map(PeerAddress::toString).collect(Collectors.joining(","));
        return new Id(hash("founders " + bootstrapExpect + " " + text), hash("list " + bootstrapExpect + " " + text));
    }

    private static long hash(String text) {
        return KeyHash.murmur3(text.getBytes(StandardCharsets.UTF_8));
    }
}
