package io.gramme.testkit.real;

import static io.gramme.testkit.real.SiblingsIT.assertValues;
import static io.gramme.testkit.real.SiblingsIT.assertWritten;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Sibling;
import io.gramme.client.Watch;
import io.gramme.client.transport.RawAnswer;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Responses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One or two of three nodes are killed with {@code kill -9}. */
class DeadNodesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @RegisterExtension
    final FreshCluster freshCluster = new FreshCluster(3);

    @Test
    void requestsFailAtMostOnceAndAKilledNodeReceivesItsMissedWrites(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "killed-under-load");
        RealNode victim = cluster.node(2);
        long detectedAtMillis;
        InsertLoad load = new InsertLoad(kv, "w", 8);
        try (load) {
            load.awaitMoreWrites(300);
            victim.kill();
            new Operator(cluster).awaitFailureDetected(victim, TIMEOUT);
            detectedAtMillis = load.elapsedMillis();
            load.awaitMoreWrites(500);
        }
        Map<String, String> written = load.acknowledged();
        assertThat(load.errors()).isEmpty();
        assertThat(load.failures()).allSatisfy(failure -> {
            assertThat(failure.attempt()).as("%s", failure).isEqualTo(1);
            assertThat(failure.atMillis()).as("%s", failure).isLessThan(detectedAtMillis);
        });
        assertThat(cluster.hints()).isPositive();

        victim.start();
        cluster.awaitReady();
        Duration deliveryTime =
                Await.until("hints are left", TIMEOUT, () -> cluster.hints() == 0 ? "" : cluster.hints() + " hints");
        System.out.printf(
                "killed under load: %d writes, %d errors, all delivered %d ms after the node was back%n",
                written.size(), load.failures().size(), deliveryTime.toMillis());
        for (RealNode owner : cluster.nodes()) {
            kv.assertStoredAt(owner, written);
        }
    }

    @Test
    void withTwoNodesDeadOnlyRequestsForOneReplicaSucceed(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "two-dead");
        RealNode survivor = cluster.node(1);
        cluster.node(2).kill();
        cluster.node(3).kill();

        RawAnswer rejection = kv.put(survivor, "k", "v", "w=2", null);
        assertThat(rejection.status()).as(Responses.text(rejection)).isEqualTo(503);
        JsonNode problem = Responses.json(rejection);
        assertThat(problem.path("type").asText()).containsAnyOf("not-enough-replicas", "quorum-failed");
        assertThat(problem.path("required").asInt()).isEqualTo(2);
        assertThat(problem.path("received").asInt()).isLessThan(2);
        assertThat(problem.path("failed").findValuesAsText("node")).contains("n2", "n3");
        assertThat(problem.path("retryable").asBoolean()).isTrue();

        RawAnswer accepted = kv.put(survivor, "alone", "v", "w=1", null);
        assertThat(accepted.status()).as(Responses.text(accepted)).isEqualTo(204);
        assertThat(kv.values(survivor, "alone", "r=1")).containsExactly("v");
        assertThat(kv.get(survivor, "alone", "r=2").status()).isEqualTo(503);
    }

    /** The survivor probes one peer at a time, so it may not suspect both before they are back. */
    @Test
    void aHealedClusterImmediatelyAcceptsWritesToAllReplicas(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "healed");
        cluster.node(2).kill();
        cluster.node(3).kill();
        assertThat(kv.put(cluster.node(1), "refused", "v", "w=3", null).status())
                .isEqualTo(503);
        cluster.heal();
        for (RealNode node : cluster.nodes()) {
            assertWritten(kv.put(node, node.name(), "v", "w=3", null));
        }
    }

    @Test
    void concurrentWritesDeliveredAsHintsBecomeSiblings(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "hinted-siblings");
        String context = assertWritten(kv.put(cluster.node(1), "k", "before", "w=3", null));
        cluster.node(3).kill();
        assertWritten(kv.put(cluster.node(1), "k", "a", "", context));
        assertWritten(kv.put(cluster.node(2), "k", "b", "", context));
        cluster.node(3).start();
        cluster.awaitReady();
        Await.until("hints are left", TIMEOUT, () -> cluster.hints() == 0 ? "" : cluster.hints() + " hints");
        assertValues(kv, "k", "a", "b");
    }

    @Test
    void aWatchResumesAtAnotherNodeWhenItsNodeDies(RealCluster cluster) {
        Bucket<String, String> bucket = cluster.client().bucket("watched", Codec.utf8(), Codec.utf8());
        List<List<String>> updates = new CopyOnWriteArrayList<>();
        try (GrammeClient watchClient = cluster.clientBuilder().build();
                Watch watch = watchClient
                        .bucket("watched", Codec.utf8(), Codec.utf8())
                        .watch(
                                "k",
                                siblings -> updates.add(siblings.all().stream()
                                        .map(Sibling::value)
                                        .toList()))) {
            assertThat(watch).isNotNull();
            awaitUpdate(updates, List.of());
            Context context = bucket.put("k", "one", Context.none()).context();
            awaitUpdate(updates, List.of("one"));
            for (int number = 1; number <= 2; number++) {
                cluster.node(number).kill();
                String value = "with n" + number + " dead";
                context = bucket.put("k", value, context).context();
                awaitUpdate(updates, List.of(value));
                cluster.node(number).start();
                cluster.awaitReady();
            }
        }
        assertThat(updates.get(0)).isEmpty();
    }

    private static void awaitUpdate(List<List<String>> updates, List<String> expected) {
        Await.until(
                "the watch did not report " + expected,
                TIMEOUT,
                () -> !updates.isEmpty() && updates.get(updates.size() - 1).equals(expected)
                        ? ""
                        : "it reported " + updates);
    }
}
