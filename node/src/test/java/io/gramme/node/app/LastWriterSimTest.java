package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.buckets.BucketEditor.EditResult;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys of a bucket that changes to last-writer-wins while it is being written. */
@Tag("full")
class LastWriterSimTest {
    static final BucketSettings LWW =
            new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null);

    private static void setLwwOnAllNodes(PurgeFixture fixture, String bucket) {
        byte[] bucketName = bucket.getBytes(StandardCharsets.UTF_8);
        List<EditResult> results = new ArrayList<>();
        Node first = fixture.nodes.get(0).node;
        first.control().execute(() -> first.bucketEditor(0).replace(bucketName, LWW, Deadline.NONE, results::add));
        fixture.cluster.runUntil("the edit completes", () -> !results.isEmpty());
        fixture.cluster.runUntil(
                "the setting is everywhere",
                () -> fixture.nodes.stream()
                        .allMatch(process ->
                                LWW.equals(process.node.bucketViews(0).settings(bucketName))));
    }

    /** The records are as the previous release wrote them: the sibling mode {@code keep} always wins their merges. */
    @Test
    void readsTheNewestOfAHundredSiblingsAndTheNextWriteCollapsesThem() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(61);
        Key key = Key.of("flags", "stuck");
        for (int i = 0; i < 100; i++) {
            fixture.put(i % 3, key, "v" + i);
        }
        fixture.run(Duration.ofSeconds(5));
        assertThat(fixture.get(0, key)).hasSize(100);
        setLwwOnAllNodes(fixture, "flags");
        for (int node = 0; node < 3; node++) {
            assertThat(fixture.get(node, key)).as("node " + node).containsExactly("v99");
        }
        fixture.put(1, key, "healed");
        fixture.run(Duration.ofSeconds(5));
        for (int node = 0; node < 3; node++) {
            KeyRecord stored = Objects.requireNonNull(fixture.storedRecord(node, key));
            assertThat(stored.siblings()).as("node " + node).hasSize(1);
            assertThat(fixture.get(node, key)).containsExactly("healed");
        }
    }

    private static List<Key> listKeys(PurgeFixture fixture, int index, byte[] bucket) {
        List<ListResult> results = new ArrayList<>();
        ListRequest request = new ListRequest(
                new Selection.OfBucket(bucket, new byte[0], false),
                ListPosition.START,
                10,
                ListRequest.Detail.NAMES,
                null,
                2_000,
                "list",
                new RequestTimeline());
        Node node = fixture.nodes.get(index).node;
        node.control().execute(() -> node.coordinator(0).list(request, results::add));
        fixture.cluster.runUntil("a page", () -> !results.isEmpty());
        return ((ListResult.Page) results.get(0))
                .keys().stream().map(ListResult.ListedKey::key).toList();
    }

    @Test
    void aKeyWhoseNewestVersionIsADeletionIsNotListed() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(67, "replication.w", "1", "replication.r", "1");
        Key key = Key.of("flags", "deleted");
        fixture.put(0, key, "first");
        fixture.run(Duration.ofSeconds(1));
        fixture.isolate(2);
        fixture.put(0, key, "older");
        fixture.run(Duration.ofMillis(100));
        fixture.delete(2, key);
        fixture.cluster.net.heal();
        fixture.run(Duration.ofSeconds(20));
        assertThat(listKeys(fixture, 1, key.bucket())).as("both versions count").containsExactly(key);
        setLwwOnAllNodes(fixture, "flags");
        for (int node = 0; node < 3; node++) {
            assertThat(fixture.get(node, key)).as("node " + node).isEmpty();
            assertThat(listKeys(fixture, node, key.bucket())).as("node " + node).isEmpty();
        }
    }

    /** Two nodes are partitioned, and one lacks the setting. Its writes during that time do not prevent convergence. */
    @Test
    void writesOfANodeThatMissedTheSettingAlsoConvergeToOneValue() throws Exception {
        for (int seed = 62; seed < 66; seed++) {
            PurgeFixture fixture = PurgeFixture.threeNodes(seed, "replication.w", "1");
            Key key = Key.of("flags", "apart");
            fixture.put(0, key, "before");
            fixture.isolate(2);
            Node first = fixture.nodes.get(0).node;
            byte[] bucketName = key.bucket();
            first.control().execute(() -> first.bucketEditor(0).replace(bucketName, LWW, Deadline.NONE, edited -> {}));
            fixture.run(Duration.ofSeconds(3));
            for (int i = 0; i < 20; i++) {
                fixture.put(i % 3, key, "v" + i);
            }
            fixture.cluster.net.heal();
            fixture.cluster.runUntil(
                    "the setting is everywhere",
                    () -> LWW.equals(fixture.nodes.get(2).node.bucketViews(0).settings(bucketName)));
            fixture.run(Duration.ofSeconds(20));
            for (int node = 0; node < 3; node++) {
                assertThat(fixture.get(node, key))
                        .as("seed %d, node %d", seed, node)
                        .containsExactly("v19");
            }
            for (int i = 0; i < 110; i++) {
                fixture.put(i % 3, key, "w" + i);
            }
            assertThat(fixture.get(0, key)).containsExactly("w109");
        }
    }
}
