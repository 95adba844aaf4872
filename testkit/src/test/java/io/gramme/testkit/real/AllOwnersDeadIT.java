package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.RawAnswer;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Responses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With all three owners of a key down in a six-node cluster, fallbacks accept a write and hand it off later. */
@Tag("slow")
class AllOwnersDeadIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @RegisterExtension
    final FreshCluster freshCluster = new FreshCluster(6);

    @Test
    void fallbacksAcceptAWriteWhenAllOwnersAreKilled(RealCluster cluster) {
        assertFallbacksAcceptAndHandOff(cluster, "killed", RealNode::kill, RealNode::start);
    }

    @Test
    void fallbacksAcceptAWriteWhenAllOwnersArePaused(RealCluster cluster) {
        assertFallbacksAcceptAndHandOff(cluster, "paused", RealNode::pause, RealNode::resume);
    }

    private static void assertFallbacksAcceptAndHandOff(
            RealCluster cluster, String bucket, Consumer<RealNode> injectFault, Consumer<RealNode> recover) {
        KvClient kv = new KvClient(cluster, bucket);
        List<RealNode> owners = cluster.owners(bucket, "k");
        assertThat(owners).hasSize(3);
        List<RealNode> others =
                cluster.nodes().stream().filter(node -> !owners.contains(node)).toList();
        owners.forEach(injectFault);

        // A write may fail until the failure is detected. The idempotency key makes the retries safe.
        Duration timeToFirstWrite = Await.until("no write succeeded", TIMEOUT, () -> tryWrite(kv, others.get(0)));
        Await.until("no write succeeded", TIMEOUT, () -> tryWrite(kv, others.get(1)));
        assertThat(kv.values(others.get(2), "k", "r=2")).containsExactly("through fallbacks");

        owners.forEach(recover);
        long startNanos = System.nanoTime();
        cluster.awaitReady();
        Await.until("hints are left", TIMEOUT, () -> cluster.hints() == 0 ? "" : cluster.hints() + " hints");
        System.out.printf(
                "all owners %s: the first write succeeded after %d ms, hints delivered %d ms after their return%n",
                bucket, timeToFirstWrite.toMillis(), (System.nanoTime() - startNanos) / 1_000_000);
        for (RealNode owner : owners) {
            kv.assertStoredAt(owner, Map.of("k", "through fallbacks"));
        }
    }

    private static String tryWrite(KvClient kv, RealNode coordinator) {
        try {
            Map<String, String> headers = Map.of("Content-Type", "text/plain", "Idempotency-Key", "the one write");
            RawAnswer response =
                    kv.cluster().exchange(coordinator, kv.putRequest("k", "through fallbacks", "w=2", headers));
            if (response.status() != 204) {
                return Responses.describe(response);
            }
            assertThat(response.header("gramme-durable")).contains("owners=0");
            return "";
        } catch (CompletionException e) {
            return String.valueOf(e.getCause());
        }
    }
}
