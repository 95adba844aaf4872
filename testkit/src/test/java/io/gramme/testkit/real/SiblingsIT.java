package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.RawAnswer;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.WithGramme;
import io.gramme.testkit.load.Responses;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Concurrent writes are returned as siblings, regardless of the nodes that coordinated them. */
@WithGramme
class SiblingsIT {
    static void assertValues(KvClient kv, String key, String... values) {
        for (RealNode node : kv.cluster().running()) {
            for (int r = 1; r <= kv.cluster().running().size(); r++) {
                assertThat(kv.values(node, key, "r=" + r))
                        .as("%s at %s with r=%d", key, node.name(), r)
                        .containsExactlyInAnyOrder(values);
            }
        }
    }

    static String assertWritten(RawAnswer response) {
        assertThat(response.status()).as(Responses.text(response)).isEqualTo(204);
        return KvClient.context(response);
    }

    @Test
    void blindWritesAtDifferentNodesAreSiblingsAtEveryNodeAndQuorum(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "siblings");
        assertWritten(kv.put(cluster.node(1), "k", "a", "w=3", null));
        assertWritten(kv.put(cluster.node(2), "k", "b", "w=3", null));
        assertWritten(kv.put(cluster.node(3), "k", "c", "w=3", null));
        assertValues(kv, "k", "a", "b", "c");
        RawAnswer read = kv.get(cluster.node(2), "k", "");
        assertWritten(kv.put(cluster.node(1), "k", "abc", "w=3", KvClient.context(read)));
        assertValues(kv, "k", "abc");
    }

    @Test
    void aPutWithTheContextOfAnEarlierPutReplacesOnlyThatValue(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "put-contexts");
        String first = assertWritten(kv.put(cluster.node(1), "k", "a1", "w=3", null));
        assertWritten(kv.put(cluster.node(2), "k", "b", "w=3", null));
        String second = assertWritten(kv.put(cluster.node(1), "k", "a2", "w=3", first));
        assertValues(kv, "k", "a2", "b");
        assertWritten(kv.put(cluster.node(3), "k", "a3", "w=3", second));
        assertValues(kv, "k", "a3", "b");
    }

    @Test
    void twoReadModifyWriteClientsSeeAtMostFourSiblings(RealCluster cluster)
            throws InterruptedException, ExecutionException, TimeoutException {
        KvClient kv = new KvClient(cluster, "interleaved");
        List<CompletableFuture<Integer>> clients = new ArrayList<>();
        for (int client = 0; client < 2; client++) {
            int number = client;
            clients.add(CompletableFuture.supplyAsync(() -> readAndWrite(kv, number)));
        }
        int maxSiblings = 0;
        for (CompletableFuture<Integer> client : clients) {
            maxSiblings = Math.max(maxSiblings, client.get(2, TimeUnit.MINUTES));
        }
        System.out.printf("1000 interleaved writes: at most %d siblings seen%n", maxSiblings);
        assertThat(maxSiblings).isBetween(1, 4);
    }

    /** Runs 500 read-modify-write cycles and returns the highest sibling count. */
    private static int readAndWrite(KvClient kv, int client) {
        int maxSiblings = 0;
        for (int i = 0; i < 500; i++) {
            RealNode node = kv.cluster().node(1 + (i + client) % 3);
            RawAnswer read = kv.get(node, "k", "");
            maxSiblings = Math.max(maxSiblings, KvClient.values(read).size());
            String context = read.header("gramme-context");
            assertWritten(kv.put(node, "k", client + "-" + i, "", context));
        }
        return maxSiblings;
    }
}
