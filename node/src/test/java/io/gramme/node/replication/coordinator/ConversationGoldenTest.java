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

    private List<String> conversation() {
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
        int slot = cluster.row(KEY).slotOf(index);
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
    void aPutAtAnOwner() {
        cluster.owner(KEY, 0).put(KEY, "v", null);
        assertThat(conversation()).containsExactly("A>B ReplicaWrite", "A>C ReplicaWrite");
    }

    @Test
    void aGetAtAnOwnerWhoseReplicasAgree() {
        cluster.owner(KEY, 0).put(KEY, "v", null);
        conversation();
        cluster.owner(KEY, 1).get(KEY);
        assertThat(conversation()).containsExactly("B>A ReplicaRead", "B>C ReplicaRead");
    }

    @Test
    void aGetAtANonOwner() {
        cluster.fallback(KEY, 0).get(KEY);
        assertThat(conversation()).containsExactly("D>A ReplicaRead", "D>B ReplicaRead", "D>C ReplicaRead");
    }

    @Test
    void aPutAtANonOwner() {
        cluster.fallback(KEY, 2).put(KEY, "v", null);
        assertThat(conversation()).containsExactly("F>A Forward", "A>B ReplicaWrite", "A>C ReplicaWrite");
    }

    @Test
    void aPutBeforeAndAfterAnOwnersFailureIsDetected() {
        TestNode away = cluster.owner(KEY, 1);
        cluster.kill(away);
        cluster.owner(KEY, 0).put(KEY, "v", null);
        assertThat(conversation())
                .containsExactly("A>B ReplicaWrite UNREACHABLE", "A>C ReplicaWrite", "A>D ReplicaWrite");
        cluster.owner(KEY, 0).put(KEY, "w", null);
        assertThat(conversation()).containsExactly("A>C ReplicaWrite", "A>D ReplicaWrite");
    }

    @Test
    void aGetThatRepairsWhatAnOwnerMissed() {
        TestNode away = cluster.owner(KEY, 2);
        cluster.kill(away);
        cluster.owner(KEY, 0).put(KEY, "v", null);
        cluster.revive(away);
        conversation();
        cluster.owner(KEY, 1).get(KEY);
        assertThat(conversation()).containsExactly("B>A ReplicaRead", "B>C ReplicaRead", "B>C ReplicaWrite");
    }

    @Test
    void aGetOfALargeValueFetchesOnlyWhatDiffers() {
        cluster.owner(KEY, 0).put(KEY, "x".repeat(10_000), null);
        conversation();
        cluster.owner(KEY, 0).get(KEY);
        assertThat(conversation()).as("digests agree").containsExactly("A>B ReplicaRead", "A>C ReplicaRead");
        TestNode away = cluster.owner(KEY, 0);
        cluster.kill(away);
        cluster.owner(KEY, 1).put(KEY, "y".repeat(10_000), null);
        cluster.revive(away);
        conversation();
        away.get(KEY);
        assertThat(conversation())
                .as("one of the two new copies is fetched, the other equals it")
                .containsExactly("A>B ReplicaRead", "A>C ReplicaRead", "A>B ReplicaRead");
    }
}
