package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Complete nodes free the bytes of expired values, and no clock error makes them free those of live values. */
class ExpirySimTest {
    private static final Key KEY = Key.of("cache", "page");
    private static final String VALUE = "x".repeat(10_000);
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final long HOUR_MILLIS = 3_600_000;

    private final PurgeScene scene = new PurgeScene(1);

    private void start(FeatureLevel level, String purgeAfter) throws IOException {
        for (int i = 0; i < 3; i++) {
            Spec spec = new Spec("n" + (i + 1), PurgeScene.PORTS.get(i), PurgeScene.PORTS.subList(0, 3))
                    .with("storage.segment", "1MiB")
                    .with("repair.purgeAfter", purgeAfter);
            spec.maxLevel = level;
            scene.nodes.add(scene.cluster.start(spec));
        }
        scene.untilServing();
    }

    private void start() throws IOException {
        start(FeatureLevel.SUPPORTED, "24h");
    }

    private KeyRecord storedRecord(int node) {
        return Objects.requireNonNull(scene.storedRecord(node, KEY));
    }

    private List<Boolean> emptied() {
        return IntStream.range(0, 3)
                .mapToObj(node -> storedRecord(node).holdsEmptied())
                .toList();
    }

    private void stepAllClocks(long millis) {
        scene.nodes.forEach(node -> node.clock.stepWall(millis));
    }

    /** Leaves out the index, whose fixed part is as large as this test's data. */
    private long logBytes() throws IOException {
        long bytes = 0;
        for (Process node : scene.nodes) {
            for (String name : node.spec.files.list("log")) {
                bytes += node.spec.files.size("log/" + name);
            }
        }
        return bytes;
    }

    @Test
    void freesNineTenthsOfTheLogWithinMinutes() throws Exception {
        start();
        for (int i = 0; i < 300; i++) {
            scene.putExpiring(i % 3, Key.of("cache", "k" + i), VALUE, MINUTE);
        }
        scene.put(0, KEY, VALUE);
        long peak = logBytes();
        assertThat(peak).isGreaterThan(3 * 300 * 10_000);
        scene.run(Duration.ofMinutes(4));
        assertThat(logBytes()).isLessThan(peak / 10);
        assertThat(scene.storedRecord(0, Key.of("cache", "k0")))
                .as("the marker")
                .isNotNull();
        assertThat(scene.get(0, KEY)).containsExactly(VALUE);
    }

    @Test
    void aClockThatIsBehindDoesNotMakeAnEmptiedValueLive() throws Exception {
        start();
        scene.putExpiring(0, KEY, VALUE, SHORT_TTL);
        scene.run(MINUTE);
        assertThat(emptied()).containsOnly(true);
        stepAllClocks(-HOUR_MILLIS);
        scene.run(Duration.ofSeconds(15));
        assertThat(scene.get(1, KEY)).isEmpty();
        Header header = ((Storage.HeaderFound) scene.records(1).storage().header(Space.LIVE, KEY)).header();
        assertThat(header.flags() & Header.PARTLY_DELETED)
                .as("listings must read the record")
                .isNotZero();
    }

    @Test
    void aJumpOfAllClocksDestroysNoLiveValue() throws Exception {
        start();
        scene.putExpiring(0, KEY, VALUE, Duration.ofMinutes(10));
        scene.run(Duration.ofSeconds(15));
        stepAllClocks(HOUR_MILLIS);
        scene.run(Duration.ofMinutes(2));
        assertThat(scene.get(0, KEY)).isEmpty();
        stepAllClocks(-HOUR_MILLIS);
        scene.run(Duration.ofSeconds(15));
        assertThat(scene.get(0, KEY)).containsExactly(VALUE);
    }

    @Test
    void aRestartOfAllNodesWithWrongClocksDestroysNoLiveValue() throws Exception {
        start();
        scene.putExpiring(0, KEY, VALUE, Duration.ofMinutes(10));
        scene.run(Duration.ofSeconds(1));
        scene.nodes.forEach(Process::kill);
        for (int node = 0; node < 3; node++) {
            scene.nodes.set(node, scene.cluster.start(scene.nodes.get(node).spec));
        }
        stepAllClocks(HOUR_MILLIS);
        scene.untilServing();
        scene.run(Duration.ofMinutes(2));
        assertThat(emptied()).containsOnly(false);
    }

    @Test
    void waitsForTheSlowestClock() throws Exception {
        start();
        scene.nodes.get(0).clock.stepWall(HOUR_MILLIS);
        scene.nodes.get(1).clock.stepWall(HOUR_MILLIS);
        scene.run(Duration.ofSeconds(15));
        scene.putExpiring(0, KEY, VALUE, SHORT_TTL);
        scene.run(MINUTE);
        assertThat(emptied()).containsOnly(false);
    }

    @Test
    void aNodeThatKnowsNoMajorityOfClocksEmptiesNothingAndRepairCopiesNothing() throws Exception {
        start();
        scene.putExpiring(0, KEY, VALUE, MINUTE);
        scene.run(Duration.ofSeconds(1));
        KeyRecord full = storedRecord(2);
        scene.kill(2);
        scene.cut(2);
        scene.nodes.set(2, scene.cluster.start(scene.nodes.get(2).spec));
        scene.run(Duration.ofMinutes(2));
        assertThat(emptied()).containsExactly(true, true, false);

        scene.cluster.net.heal();
        scene.untilServing();
        scene.read(2, KEY, 3);
        scene.read(0, KEY, 3);
        scene.deliverLate(2, 0, KEY, full);
        scene.run(Duration.ofSeconds(5));
        assertThat(emptied()).as("after reads of all replicas and a late hint").containsExactly(true, true, false);
        scene.run(Duration.ofMinutes(2));
        assertThat(emptied()).containsOnly(true);
    }

    @Test
    void purgesTheMarkerAtItsUsualTime() throws Exception {
        start(FeatureLevel.SUPPORTED, "2m");
        scene.putExpiring(0, KEY, VALUE, MINUTE);
        scene.run(Duration.ofSeconds(170));
        assertThat(emptied()).containsOnly(true);
        scene.run(MINUTE);
        assertThat(scene.isPurged(KEY)).isTrue();
    }

    @Test
    void emptiesNothingWhileAnOlderReleaseMayReadIt() throws Exception {
        start(new FeatureLevel(3, "0.3.0"), "24h");
        scene.putExpiring(0, KEY, VALUE, SHORT_TTL);
        scene.run(MINUTE);
        assertThat(emptied()).containsOnly(false);
    }
}
