package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.ring.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The exact messages of each operation. The owners are A, B and C and the fallbacks D, E and F, in preference order.
 */
class ConversationGoldenTest {
    private static final Key KEY = Key.of("cart", "alice");

    private final TestCluster cluster = new TestCluster(6);

    private List<String> drainMessages() {
        cluster.runFor(100);
        List<String> messages =
                cluster.network.log.stream().map(this::withLetters).toList();
        cluster.network.log.clear();
        return messages;
    }

    private String withLetters(String line) {
        String[] fields = line.split(" ");
        String fault = fields[4].equals("NONE") ? "" : " " + fields[4];
        return letter(fields[0]) + ">" + letter(fields[2]) + " " + fields[3] + fault;
    }

    private char letter(String node) {
        int index = Integer.parseInt(node);
        int slot = cluster.replicaSet(KEY).slotOf(index);
        if (slot >= 0) {
            return (char) ('A' + slot);
        }
        int rank = 0;
        while (cluster.fallback(KEY, rank).index != index) {
            rank++;
        }
        return (char) ('D' + rank);
    }

    @Test
    void aPutAtAnOwnerWritesToTheOtherOwners() {
        cluster.owner(KEY, 0).put(KEY, "v", null);
        assertThat(drainMessages()).containsExactly("A>B ReplicaWrite", "A>C ReplicaWrite");
    }

    @Test
    void aGetSendsOnlyReadsWhenReplicasAgree() {
        cluster.owner(KEY, 0).put(KEY, "v", null);
        drainMessages();
        cluster.owner(KEY, 1).get(KEY);
        assertThat(drainMessages()).containsExactly("B>A ReplicaRead", "B>C ReplicaRead");
    }

    @Test
    void aGetAtANonOwnerReadsAllOwners() {
        cluster.fallback(KEY, 0).get(KEY);
        assertThat(drainMessages()).containsExactly("D>A ReplicaRead", "D>B ReplicaRead", "D>C ReplicaRead");
    }

    @Test
    void aPutAtANonOwnerIsForwardedToTheFirstOwner() {
        cluster.fallback(KEY, 2).put(KEY, "v", null);
        assertThat(drainMessages()).containsExactly("F>A Forward", "A>B ReplicaWrite", "A>C ReplicaWrite");
    }

    @Test
    void aPutUsesAFallbackAndSkipsAnOwnerOnceItsFailureIsDetected() {
        TestNode downOwner = cluster.owner(KEY, 1);
        cluster.kill(downOwner);
        cluster.owner(KEY, 0).put(KEY, "v", null);
        assertThat(drainMessages())
                .containsExactly("A>B ReplicaWrite UNREACHABLE", "A>C ReplicaWrite", "A>D ReplicaWrite");
        cluster.owner(KEY, 0).put(KEY, "w", null);
        assertThat(drainMessages()).containsExactly("A>C ReplicaWrite", "A>D ReplicaWrite");
    }

    @Test
    void aGetRepairsAnOwnerThatMissedAWrite() {
        TestNode downOwner = cluster.owner(KEY, 2);
        cluster.kill(downOwner);
        cluster.owner(KEY, 0).put(KEY, "v", null);
        cluster.revive(downOwner);
        drainMessages();
        cluster.owner(KEY, 1).get(KEY);
        assertThat(drainMessages()).containsExactly("B>A ReplicaRead", "B>C ReplicaRead", "B>C ReplicaWrite");
    }

    @Test
    void aGetOfALargeValueFetchesOnlyWhatDiffers() {
        cluster.owner(KEY, 0).put(KEY, "x".repeat(10_000), null);
        drainMessages();
        cluster.owner(KEY, 0).get(KEY);
        assertThat(drainMessages()).as("digests agree").containsExactly("A>B ReplicaRead", "A>C ReplicaRead");
        TestNode downOwner = cluster.owner(KEY, 0);
        cluster.kill(downOwner);
        cluster.owner(KEY, 1).put(KEY, "y".repeat(10_000), null);
        cluster.revive(downOwner);
        drainMessages();
        downOwner.get(KEY);
        assertThat(drainMessages())
                .as("one of the two new copies is fetched, the other equals it")
                .containsExactly("A>B ReplicaRead", "A>C ReplicaRead", "A>B ReplicaRead");
    }
}
