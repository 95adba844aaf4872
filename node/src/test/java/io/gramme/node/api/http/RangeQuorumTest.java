package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.SimNodes;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.store.storage.KeyNames;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Range queries while owners fail. The coordinator is the one node of four that is not an owner. */
class RangeQuorumTest {
    private static final List<String> ITEMS = List.of("a", "b", "c");
    private static final Duration UNRESPONSIVE_LAG = Duration.ofHours(1);

    private final SimHttpCluster cluster = SimHttpCluster.start(4, Map.of("limits.inflight", "32"));
    private final SimNodes nodes = cluster.nodes();
    private final CollectionFixture collection = new CollectionFixture(cluster);
    private final int[] owners =
            collection.owners(0).stream().mapToInt(Integer::intValue).toArray();
    private final int coordinator = 0 + 1 + 2 + 3 - IntStream.of(owners).sum();

    enum Fault {
        STOPPED,
        KILLED,
        SLOW,
        OVERLOADED
    }

    @BeforeEach
    void fill() {
        collection.store(ITEMS, value(1, "the value"), owners);
    }

    private static void assertFails(Response response, int status) {
        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.json().has("items")).isFalse();
        assertThat(response.header("Link")).isNull();
    }

    private void assertCompleteWithoutReads() {
        collection.clearMessages();
        JsonNode page = collection.page(coordinator, "to=z&timeout=200ms");
        assertThat(page.findValuesAsText("sort")).isEqualTo(ITEMS);
        assertThat(page.findValuesAsText("text")).hasSize(3).containsOnly("the value");
        assertThat(collection.sent(ReplicaRead.class)).isEmpty();
    }

    @Test
    void queriesOnlyROwnersAndOneOfThemForTheRecords() {
        assertCompleteWithoutReads();

        assertThat(collection.sent(ScanNames.class))
                .extracting(ScanNames::includeRecords)
                .containsExactlyInAnyOrder(true, false);
    }

    @Test
    void failsWithoutROwners() {
        nodes.stop(owners[0]);
        nodes.stop(owners[1]);

        Response response = collection.get(coordinator, "");

        assertFails(response, 503);
        assertThat(response.text()).contains("\"n" + (owners[0] + 1), "\"n" + (owners[1] + 1));
        assertThat(collection.sortKeys(coordinator, "r=1")).isEqualTo(ITEMS);
    }

    @Test
    void timesOutIfOwnersDoNotRespond() {
        nodes.addLatency(owners[0], UNRESPONSIVE_LAG);
        nodes.addLatency(owners[1], UNRESPONSIVE_LAG);

        assertFails(collection.get(coordinator, "timeout=300ms"), 504);
        assertThat(cluster.admin(coordinator).get("/metrics").text())
                .containsPattern("gramme_quorum_failures_total\\{op=\"range\",reason=\"\\w+\"} 1");
    }

    @Test
    void failsIfAnItemThatDiffersCannotBeRead() {
        nodes.stop(owners[2]);
        collection.store(List.of("b"), value(2, "newer"), owners[0]);
        collection.onNextSend(ReplicaRead.class, () -> nodes.addLatency(owners[1], UNRESPONSIVE_LAG));

        Response response = collection.get(coordinator, "timeout=300ms");

        assertThat(collection.sent(ReplicaRead.class)).isNotEmpty();
        assertThat(response.status()).as(response.text()).isIn(503, 504);
    }

    @Test
    void failsIfALaterRoundOfThePageLacksItsQuorum() {
        nodes.stop(owners[2]);
        collection.store(ITEMS, value(2, "v".repeat(600_000)), owners[0], owners[1]);
        collection.intercept((node, message) -> {
            if (message instanceof ScanNames scan
                    && Arrays.equals(scan.from(), KeyNames.of(CollectionFixture.KEY.item("c")))) {
                nodes.addLatency(owners[1], UNRESPONSIVE_LAG);
            }
            return message;
        });

        assertFails(collection.get(coordinator, "timeout=1s"), 504);
    }

    @ParameterizedTest
    @EnumSource
    void replacesAnOwnerThatDoesNotServe(Fault fault) {
        switch (fault) {
            case STOPPED -> nodes.stop(owners[0]);
            case KILLED -> nodes.kill(owners[0]);
            case SLOW -> nodes.addLatency(owners[0], Duration.ofMillis(300));
            case OVERLOADED -> overload(owners[0]);
        }

        int maxQueried = 0;
        for (int query = 0; query < 8; query++) {
            assertCompleteWithoutReads();
            maxQueried = Math.max(maxQueried, collection.sent(ScanNames.class).size());
        }
        assertThat(maxQueried).as("owners queried").isGreaterThanOrEqualTo(fault == Fault.STOPPED ? 2 : 3);
        assertThat(collection.get(coordinator, "r=3&timeout=200ms").status()).isIn(503, 504);
    }

    /** Fills an owner's admission limit with writes that wait for its disk. */
    private void overload(int owner) {
        nodes.slowDownFsyncs(owner, Duration.ofMinutes(1));
        for (int i = 0; i < 4 * 32; i++) {
            collection.put(owners[1], CollectionFixture.PATH + "/z" + i, "beyond the range");
        }
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void replacesTheOwnerThatSendsTheRecordsOrTheOtherOne(boolean sendsRecords, boolean late) {
        AtomicBoolean injected = new AtomicBoolean();
        collection.intercept((node, message) -> {
            if (!(message instanceof ScanReply page)
                    || new String(page.body(), UTF_8).contains("the value") != sendsRecords
                    || injected.getAndSet(true)) {
                return message;
            }
            if (late) {
                nodes.addLatency(node, UNRESPONSIVE_LAG);
                return message;
            }
            return new ScanReply(Arrays.copyOf(page.body(), page.body().length - 1));
        });

        assertCompleteWithoutReads();

        assertThat(injected).isTrue();
        assertThat(collection.sent(ScanNames.class)).hasSize(3);
    }

    @Test
    void aRestoredOwnerDoesNotCountUntilItIsRepaired() throws IOException {
        SimFiles backup = nodes.backUp(owners[0]);
        collection.store(List.of("d"), value(1, "the value"), owners[0], owners[1]);
        nodes.stop(owners[0]);
        nodes.stop(owners[1]);
        nodes.replaceDisk(owners[0], backup);
        cluster.startNodes(owners[0]);

        // The two running owners agree on a, b and c, but d was acknowledged.
        assertFails(collection.get(coordinator, ""), 503);
        assertFails(collection.get(owners[0], ""), 503);

        cluster.startNodes(owners[1]);
        assertThat(collection.sortKeys(owners[0], "")).containsExactly("a", "b", "c", "d");
        cluster.await(
                "all owners count", () -> collection.get(coordinator, "r=3").status(), status -> status == 200);
    }
}
