package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.exchange.Problem;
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

/** Reads with a context whose dots no owner remembers. */
class OldSessionSimTest {
    private static final Key KEY = Key.of("cart", "anna");

    private static ReadResult read(PurgeScene scene, int at, Key key, CausalContext after) {
        List<ReadResult> results = new ArrayList<>();
        Node node = scene.nodes.get(at).node;
        ReadRequest request = new ReadRequest(key, null, null, 2_000, false, after, "get");
        node.control().execute(() -> node.coordinator(0).execute(request, results::add));
        scene.cluster.runUntil("a response", () -> !results.isEmpty());
        return results.get(0);
    }

    private static CausalContext context(PurgeScene scene, Key key) {
        return ((ReadResult.Found) scene.read(0, key, null)).view().context();
    }

    @Test
    void readsKeysAndItemsAfterTheirLedgerEntriesHaveExpired() throws Exception {
        PurgeScene scene = PurgeScene.of(1, 4, new FeatureLevel(4, "0.4.0"), "repair.ledgerKeep", "1m");
        Key item = KEY.item("a");
        scene.put(0, KEY, "deleted");
        scene.putExpiring(0, item, "expired", Duration.ofSeconds(1));
        CausalContext ofKey = context(scene, KEY);
        CausalContext ofItem = context(scene, item);
        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);

        for (int node = 0; node < 4; node++) {
            assertThat(scene.isListed(node, KEY)).isFalse();
            assertThat(read(scene, node, KEY, ofKey)).isInstanceOf(ReadResult.NotFound.class);
            assertThat(read(scene, node, item, ofItem)).isInstanceOf(ReadResult.NotFound.class);
        }

        scene.put(1, KEY, "written without the context");
        assertThat(read(scene, 2, KEY, ofKey)).isInstanceOf(ReadResult.Found.class);
    }

    @Test
    void readsAKeyWhoseVersionVectorWasTrimmed() throws Exception {
        PurgeScene scene = PurgeScene.three(2);
        CausalContext actors = CausalContext.EMPTY;
        for (int i = 1; i <= Header.LONG_CLOCK_ENTRIES + 1; i++) {
            actors = actors.with(new Dot(Actor.of(9, 0, i), 1), 1);
        }
        scene.put(0, KEY, "kept", actors);
        CausalContext untrimmed = context(scene, KEY);
        scene.run(PurgeScene.LONG);

        assertThat(context(scene, KEY).covers(untrimmed)).isFalse();
        assertThat(read(scene, 1, KEY, untrimmed)).isInstanceOf(ReadResult.Found.class);
    }

    @Test
    void reportsVersionsThatARestoreHasLostUntilTheKeyIsWrittenAgain() throws Exception {
        PurgeScene scene = PurgeScene.three(3);
        Key created = Key.of("cart", "bob");
        scene.put(0, KEY, "old");
        scene.run(Duration.ofSeconds(1));
        List<SimFiles> backups = scene.nodes.stream()
                .map(node -> node.spec.files.image(Crash.syncedOnly()))
                .toList();
        scene.put(0, KEY, "new", context(scene, KEY));
        scene.put(0, created, "new");
        Map<Key, CausalContext> sessions = Map.of(KEY, context(scene, KEY), created, context(scene, created));
        scene.nodes.forEach(SimCluster.Process::kill);
        for (int node = 0; node < 3; node++) {
            scene.nodes.get(node).spec.files = backups.get(node);
            scene.nodes.set(node, scene.cluster.start(scene.nodes.get(node).spec));
        }
        scene.run(Duration.ofMinutes(1));

        for (Key key : List.of(KEY, created)) {
            CausalContext session = Objects.requireNonNull(sessions.get(key));
            Problem problem = Problem.of((RequestFailure) read(scene, 1, key, session));
            assertThat(problem.document("get", "/", "id").toString())
                    .contains("problems/stale", "versions-lost", "\"retryable\":false");

            scene.put(1, key, "again");
            assertThat(read(scene, 1, key, session)).isInstanceOf(ReadResult.Found.class);
        }
    }

    @Test
    void staysStaleWhileAnUnreachableMemberMayHoldTheVersionsAsAHint() throws Exception {
        PurgeScene scene = PurgeScene.of(4, 4, SimCluster.NEW_RELEASE);
        scene.put(0, KEY, "concurrent");
        scene.run(Duration.ofSeconds(1));
        CausalContext session = CausalContext.of(new Dot(Actor.of(9, 0, 1), 1), 1);
        int fallback = IntStream.range(0, 4)
                .filter(node -> scene.storedRecord(node, KEY) == null)
                .findFirst()
                .orElseThrow();
        scene.kill(fallback);

        assertThat(read(scene, (fallback + 1) % 4, KEY, session))
                .isInstanceOfSatisfying(RequestFailure.class, failure -> {
                    assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.STALE);
                    assertThat(failure.reportsLostVersions()).isFalse();
                });
    }
}
