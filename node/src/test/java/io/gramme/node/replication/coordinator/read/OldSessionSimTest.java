package io.gramme.node.replication.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.app.Node;
import io.gramme.node.app.PurgeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.storage.Header;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reads with a context whose dots no owner still stores. */
class OldSessionSimTest {
    private static final Key KEY = Key.of("cart", "anna");

    private static ReadResult read(PurgeFixture fixture, int index, Key key, CausalContext after) {
        List<ReadResult> results = new ArrayList<>();
        Node node = fixture.nodes.get(index).node;
        ReadRequest request = new ReadRequest(key, null, null, Deadline.after(2_000), false, after, "get");
        node.control().execute(() -> node.coordinator(0).execute(request, results::add));
        fixture.cluster.runUntil("a response", () -> !results.isEmpty());
        return results.get(0);
    }

    private static CausalContext readContext(PurgeFixture fixture, Key key) {
        return ((ReadResult.Found) fixture.read(0, key, null)).view().context();
    }

    @Test
    void readsKeysAndItemsAfterTheirLedgerEntriesHaveExpired() throws Exception {
        PurgeFixture fixture = PurgeFixture.of(1, 4, new FeatureLevel(4, "0.4.0"), "repair.ledgerKeep", "1m");
        Key item = KEY.item("a");
        fixture.put(0, KEY, "deleted");
        fixture.putExpiring(0, item, "expired", Duration.ofSeconds(1));
        CausalContext keyContext = readContext(fixture, KEY);
        CausalContext itemContext = readContext(fixture, item);
        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);

        for (int node = 0; node < 4; node++) {
            assertThat(fixture.isInLedger(node, KEY)).isFalse();
            assertThat(read(fixture, node, KEY, keyContext)).isInstanceOf(ReadResult.NotFound.class);
            assertThat(read(fixture, node, item, itemContext)).isInstanceOf(ReadResult.NotFound.class);
        }

        fixture.put(1, KEY, "written without the context");
        assertThat(read(fixture, 2, KEY, keyContext)).isInstanceOf(ReadResult.Found.class);
    }

    @Test
    void readsAKeyWhoseVersionVectorWasTrimmed() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(2);
        CausalContext longContext = CausalContext.EMPTY;
        for (int i = 1; i <= Header.MAX_UNTRIMMED_ENTRIES + 1; i++) {
            longContext = longContext.with(new Dot(Actor.of(9, 0, i), 1), 1);
        }
        fixture.put(0, KEY, "kept", longContext);
        CausalContext untrimmed = readContext(fixture, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);

        assertThat(readContext(fixture, KEY).covers(untrimmed)).isFalse();
        assertThat(read(fixture, 1, KEY, untrimmed)).isInstanceOf(ReadResult.Found.class);
    }

    @Test
    void reportsVersionsThatARestoreHasLostUntilTheKeyIsWrittenAgain() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(3);
        Key created = Key.of("cart", "bob");
        fixture.put(0, KEY, "old");
        fixture.run(Duration.ofSeconds(1));
        List<SimFiles> backups = fixture.nodes.stream()
                .map(node -> node.spec.files.crashImage(Crash.syncedOnly()))
                .toList();
        fixture.put(0, KEY, "new", readContext(fixture, KEY));
        fixture.put(0, created, "new");
        Map<Key, CausalContext> sessions =
                Map.of(KEY, readContext(fixture, KEY), created, readContext(fixture, created));
        fixture.nodes.forEach(SimCluster.Process::kill);
        for (int node = 0; node < 3; node++) {
            fixture.nodes.get(node).spec.files = backups.get(node);
            fixture.nodes.set(node, fixture.cluster.start(fixture.nodes.get(node).spec));
        }
        fixture.run(Duration.ofMinutes(1));

        for (Key key : List.of(KEY, created)) {
            CausalContext session = Objects.requireNonNull(sessions.get(key));
            Problem problem = Problem.of((RequestFailure) read(fixture, 1, key, session));
            assertThat(problem.document("get", "/", "id").toString())
                    .contains("problems/stale", "versions-lost", "\"retryable\":false");

            fixture.put(1, key, "again");
            assertThat(read(fixture, 1, key, session)).isInstanceOf(ReadResult.Found.class);
        }
    }

    @Test
    void staysStaleWhileAnUnreachableMemberMayHoldTheVersionsAsAHint() throws Exception {
        PurgeFixture fixture = PurgeFixture.of(4, 4, FeatureLevel.SUPPORTED);
        fixture.put(0, KEY, "concurrent");
        fixture.run(Duration.ofSeconds(1));
        CausalContext session = CausalContext.of(new Dot(Actor.of(9, 0, 1), 1), 1);
        int fallback = IntStream.range(0, 4)
                .filter(node -> fixture.storedRecord(node, KEY) == null)
                .findFirst()
                .orElseThrow();
        fixture.kill(fallback);

        assertThat(read(fixture, (fallback + 1) % 4, KEY, session))
                .isInstanceOfSatisfying(RequestFailure.class, failure -> {
                    assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.STALE);
                    assertThat(failure.reportsLostVersions()).isFalse();
                });
    }
}
