package io.gramme.node.replication.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.PurgeFixture;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Complete nodes free the bytes of expired values, and no clock error makes them free those of live values. */
@Tag("full")
class ExpirySimTest {
    private static final Key KEY = Key.of("cache", "page");
    private static final String VALUE = "x".repeat(10_000);
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final long HOUR_MILLIS = 3_600_000;

    private final PurgeFixture fixture = new PurgeFixture(1);

    private void start(FeatureLevel level, String purgeAfter) throws IOException {
        for (int i = 0; i < 3; i++) {
            Spec spec = new Spec("n" + (i + 1), PurgeFixture.PORTS.get(i), PurgeFixture.PORTS.subList(0, 3))
                    .with("storage.segment", "1MiB")
                    .with("repair.purgeAfter", purgeAfter);
            spec.maxLevel = level;
            fixture.nodes.add(fixture.cluster.start(spec));
        }
        fixture.awaitServing();
    }

    private void start() throws IOException {
        start(FeatureLevel.SUPPORTED, "24h");
    }

    private KeyRecord storedRecord(int node) {
        return Objects.requireNonNull(fixture.storedRecord(node, KEY));
    }

    private List<Boolean> emptiedByNode() {
        return IntStream.range(0, 3)
                .mapToObj(node -> storedRecord(node).hasEmptiedValue())
                .toList();
    }

    private void stepAllClocks(long millis) {
        fixture.nodes.forEach(node -> node.clock.stepWall(millis));
    }

    /** Leaves out the index, whose fixed part is as large as this test's data. */
    private long logBytes() throws IOException {
        long bytes = 0;
        for (Process node : fixture.nodes) {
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
            fixture.putExpiring(i % 3, Key.of("cache", "k" + i), VALUE, MINUTE);
        }
        fixture.put(0, KEY, VALUE);
        long peakBytes = logBytes();
        assertThat(peakBytes).isGreaterThan(3 * 300 * 10_000);
        fixture.run(Duration.ofMinutes(4));
        assertThat(logBytes()).isLessThan(peakBytes / 10);
        assertThat(fixture.storedRecord(0, Key.of("cache", "k0")))
                .as("the marker")
                .isNotNull();
        assertThat(fixture.get(0, KEY)).containsExactly(VALUE);
    }

    @Test
    void aClockThatIsBehindDoesNotMakeAnEmptiedValueLive() throws Exception {
        start();
        fixture.putExpiring(0, KEY, VALUE, SHORT_TTL);
        fixture.run(MINUTE);
        assertThat(emptiedByNode()).containsOnly(true);
        stepAllClocks(-HOUR_MILLIS);
        fixture.run(Duration.ofSeconds(15));
        assertThat(fixture.get(1, KEY)).isEmpty();
        Header header = ((Storage.HeaderFound) fixture.records(1).storage().header(KeySpace.LIVE, KEY)).header();
        assertThat(header.flags() & Header.PARTLY_DELETED)
                .as("listings must read the record")
                .isNotZero();
    }

    @Test
    void aJumpOfAllClocksDestroysNoLiveValue() throws Exception {
        start();
        fixture.putExpiring(0, KEY, VALUE, Duration.ofMinutes(10));
        fixture.run(Duration.ofSeconds(15));
        stepAllClocks(HOUR_MILLIS);
        fixture.run(Duration.ofMinutes(2));
        assertThat(fixture.get(0, KEY)).isEmpty();
        stepAllClocks(-HOUR_MILLIS);
        fixture.run(Duration.ofSeconds(15));
        assertThat(fixture.get(0, KEY)).containsExactly(VALUE);
    }

    @Test
    void aRestartOfAllNodesWithWrongClocksDestroysNoLiveValue() throws Exception {
        start();
        fixture.putExpiring(0, KEY, VALUE, Duration.ofMinutes(10));
        fixture.run(Duration.ofSeconds(1));
        fixture.nodes.forEach(Process::kill);
        for (int node = 0; node < 3; node++) {
            fixture.nodes.set(node, fixture.cluster.start(fixture.nodes.get(node).spec));
        }
        stepAllClocks(HOUR_MILLIS);
        fixture.awaitServing();
        fixture.run(Duration.ofMinutes(2));
        assertThat(emptiedByNode()).containsOnly(false);
    }

    @Test
    void waitsForTheSlowestClock() throws Exception {
        start();
        fixture.nodes.get(0).clock.stepWall(HOUR_MILLIS);
        fixture.nodes.get(1).clock.stepWall(HOUR_MILLIS);
        fixture.run(Duration.ofSeconds(15));
        fixture.putExpiring(0, KEY, VALUE, SHORT_TTL);
        fixture.run(MINUTE);
        assertThat(emptiedByNode()).containsOnly(false);
    }

    @Test
    void aNodeWithoutAMajorityOfClockSamplesEmptiesNothingAndRepairCopiesNothing() throws Exception {
        start();
        fixture.putExpiring(0, KEY, VALUE, MINUTE);
        fixture.run(Duration.ofSeconds(1));
        KeyRecord recordWithValue = storedRecord(2);
        fixture.kill(2);
        fixture.isolate(2);
        fixture.nodes.set(2, fixture.cluster.start(fixture.nodes.get(2).spec));
        fixture.run(Duration.ofMinutes(2));
        assertThat(emptiedByNode()).containsExactly(true, true, false);

        fixture.cluster.net.heal();
        fixture.awaitServing();
        fixture.read(2, KEY, 3);
        fixture.read(0, KEY, 3);
        fixture.deliverLate(2, 0, KEY, recordWithValue);
        fixture.run(Duration.ofSeconds(5));
        assertThat(emptiedByNode())
                .as("after reads of all replicas and a late hint")
                .containsExactly(true, true, false);
        fixture.run(Duration.ofMinutes(2));
        assertThat(emptiedByNode()).containsOnly(true);
    }

    @Test
    void purgesTheMarkerAtItsUsualTime() throws Exception {
        start(FeatureLevel.SUPPORTED, "2m");
        fixture.putExpiring(0, KEY, VALUE, MINUTE);
        fixture.run(Duration.ofSeconds(170));
        assertThat(emptiedByNode()).containsOnly(true);
        fixture.run(MINUTE);
        assertThat(fixture.isPurged(KEY)).isTrue();
    }

    @Test
    void emptiesNothingWhileAnOlderReleaseMayReadIt() throws Exception {
        start(new FeatureLevel(3, "0.3.0"), "24h");
        fixture.putExpiring(0, KEY, VALUE, SHORT_TTL);
        fixture.run(MINUTE);
        assertThat(emptiedByNode()).containsOnly(false);
    }
}
