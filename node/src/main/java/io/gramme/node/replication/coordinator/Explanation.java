package io.gramme.node.replication.coordinator;

import io.gramme.ring.Epoch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a key on each of its replicas.
 *
 * @param epoch the ring version that supplied the replicas
 * @param replicas the current and new owners of each region, then the fallbacks in preference order
 * @param skippedFallbacks the number of further fallbacks that were skipped because of the limit
 */
public record Explanation(Epoch epoch, int partition, List<Replica> replicas, int skippedFallbacks) {
    public Explanation {
        replicas = List.copyOf(replicas);
    }

    /** The reason that a node may hold the key. */
    public enum Role {
        OWNER("owner"),
        TARGET("target"),
        FALLBACK("fallback");

        private final String text;

        Role(String text) {
            this.text = text;
        }

        /** The name in the API; must not change. */
        public String text() {
            return text;
        }
    }

    /**
     * One node's response.
     *
     * @param region the name of its region; empty if the cluster has only one
     * @param state its stored state, or {@code null} if the query failed
     * @param failure a short reason for the failure; empty on success
     */
    public record Replica(
            int node, String region, Role role, @Nullable KeyReplicaState state, String failure) {}
}
