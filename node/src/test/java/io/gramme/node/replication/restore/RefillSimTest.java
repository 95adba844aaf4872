package io.gramme.node.replication.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.Node;
import io.gramme.node.app.PurgeFixture;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node has lost its records and has not detected it yet. Its missing keys must not be reported as absent. */
class RefillSimTest {
    private static final Key KEY = Key.of("cart", "anna");
    private static final Key OTHER_KEY = Key.of("cart", "bob");

    @Test
    void aNodeBeingRefilledNeverReportsAKeyAsAbsent() throws Exception {
        for (long seed = 31; seed < 35; seed++) {
            PurgeFixture fixture = PurgeFixture.threeNodes(seed);
            fixture.put(0, KEY, "there");
            // Peers remember only the log positions that a node has announced for some time.
            fixture.run(Duration.ofMinutes(1));
            fixture.put(0, OTHER_KEY, "x");
            fixture.run(Duration.ofSeconds(5));
            fixture.kill(2);
            fixture.nodes.get(2).spec.files =
                    withoutRecords(fixture.nodes.get(2).spec.files.crashImage(Crash.syncedOnly()));
            fixture.nodes.set(2, fixture.cluster.start(fixture.nodes.get(2).spec));
            List<ReadResult> results = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                for (int node = 0; node < 3; node++) {
                    startRead(fixture.nodes.get(node).node, results);
                }
                fixture.run(Duration.ofMillis(10));
            }
            fixture.run(Duration.ofSeconds(30));
            assertThat(results).as("seed %s", seed).noneMatch(ReadResult.NotFound.class::isInstance);
            assertThat(results.stream()
                            .filter(ReadResult.Found.class::isInstance)
                            .count())
                    .isGreaterThan(500);
            assertThat(fixture.storedRecord(2, KEY)).as("it is refilled").isNotNull();
        }
    }

    private static void startRead(Node node, List<ReadResult> results) {
        ReadRequest request = new ReadRequest(KEY, 1, null, Deadline.after(1_000), false, null, "get");
        node.control().execute(() -> node.coordinator(0).execute(request, results::add));
    }

    private static SimFiles withoutRecords(SimFiles files) throws IOException {
        for (String name : List.copyOf(files.list("log"))) {
            files.delete("log/" + name);
        }
        for (String group : List.copyOf(files.list("index"))) {
            for (String name : List.copyOf(files.list("index/" + group))) {
                files.delete("index/" + group + "/" + name);
            }
        }
        for (String name : List.of("MANIFEST", "CLEAN")) {
            if (files.exists(name)) {
                files.delete(name);
            }
        }
        return files;
    }
}
