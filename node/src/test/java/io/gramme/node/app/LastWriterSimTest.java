package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.requests.Phases;
import io.gramme.node.cluster.buckets.BucketEditor.Edited;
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
import org.junit.jupiter.api.Test;

/** Keys of a bucket that changes to last-writer-wins while it is being written. */
class LastWriterSimTest {
    static final BucketSettings LWW =
            new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null);

    private static void setEverywhere(PurgeScene scene, String bucket) {
        byte[] name = bucket.getBytes(StandardCharsets.UTF_8);
        List<Edited> edited = new ArrayList<>();
        Node first = scene.nodes.get(0).node;
        first.control().execute(() -> first.bucketEditor(0).replace(name, LWW, edited::add));
        scene.cluster.runUntil("an answer", () -> !edited.isEmpty());
        scene.cluster.runUntil(
                "the setting is everywhere",
                () -> scene.nodes.stream()
                        .allMatch(one -> LWW.equals(one.node.bucketViews(0).settings(name))));
    }

    /** The records are as the previous release wrote them: the sibling mode {@code keep} always wins their merges. */
    @Test
    void aKeyWithAHundredSiblingsReadsAsTheNewestAndHealsByTheNextWrite() throws Exception {
        PurgeScene scene = PurgeScene.three(61);
        Key key = Key.of("flags", "stuck");
        for (int i = 0; i < 100; i++) {
            scene.put(i % 3, key, "v" + i);
        }
        scene.run(Duration.ofSeconds(5));
        assertThat(scene.get(0, key)).hasSize(100);
        setEverywhere(scene, "flags");
        for (int node = 0; node < 3; node++) {
            assertThat(scene.get(node, key)).as("node " + node).containsExactly("v99");
        }
        scene.put(1, key, "healed");
        scene.run(Duration.ofSeconds(5));
        for (int node = 0; node < 3; node++) {
            KeyRecord held = Objects.requireNonNull(scene.storedRecord(node, key));
            assertThat(held.siblings()).as("node " + node).hasSize(1);
            assertThat(scene.get(node, key)).containsExactly("healed");
        }
    }

    private static List<Key> listed(PurgeScene scene, int at, byte[] bucket) {
        List<ListResult> results = new ArrayList<>();
        ListRequest request = new ListRequest(
                new Selection.OfBucket(bucket, new byte[0], false),
                ListPosition.START,
                10,
                ListRequest.Detail.NAMES,
                null,
                2_000,
                "list",
                new Phases());
        Node node = scene.nodes.get(at).node;
        node.control().execute(() -> node.coordinator(0).list(request, results::add));
        scene.cluster.runUntil("a page", () -> !results.isEmpty());
        return ((ListResult.Page) results.get(0))
                .keys().stream().map(ListResult.Listed::key).toList();
    }

    @Test
    void aKeyWhoseNewestVersionIsADeletionIsNotListed() throws Exception {
        PurgeScene scene = PurgeScene.three(67, "replication.w", "1", "replication.r", "1");
        Key key = Key.of("flags", "deleted");
        scene.put(0, key, "first");
        scene.run(Duration.ofSeconds(1));
        scene.cut(2);
        scene.put(0, key, "older");
        scene.run(Duration.ofMillis(100));
        scene.delete(2, key);
        scene.cluster.net.heal();
        scene.run(Duration.ofSeconds(20));
        assertThat(listed(scene, 1, key.bucket())).as("both versions count").containsExactly(key);
        setEverywhere(scene, "flags");
        for (int node = 0; node < 3; node++) {
            assertThat(scene.get(node, key)).as("node " + node).isEmpty();
            assertThat(listed(scene, node, key.bucket())).as("node " + node).isEmpty();
        }
    }

    /** Two nodes are partitioned, and one lacks the setting. Its writes during that time do not prevent convergence. */
    @Test
    void writesOfANodeThatMissedTheSettingAlsoConvergeToOneValue() throws Exception {
        for (int seed = 62; seed < 66; seed++) {
            PurgeScene scene = PurgeScene.three(seed, "replication.w", "1");
            Key key = Key.of("flags", "apart");
            scene.put(0, key, "before");
            scene.cut(2);
            Node first = scene.nodes.get(0).node;
            byte[] name = key.bucket();
            first.control().execute(() -> first.bucketEditor(0).replace(name, LWW, edited -> {}));
            scene.run(Duration.ofSeconds(3));
            for (int i = 0; i < 20; i++) {
                scene.put(i % 3, key, "v" + i);
            }
            scene.cluster.net.heal();
            scene.cluster.runUntil(
                    "the setting is everywhere",
                    () -> LWW.equals(scene.nodes.get(2).node.bucketViews(0).settings(name)));
            scene.run(Duration.ofSeconds(20));
            for (int node = 0; node < 3; node++) {
                assertThat(scene.get(node, key))
                        .as("seed %d, node %d", seed, node)
                        .containsExactly("v19");
            }
            for (int i = 0; i < 110; i++) {
                scene.put(i % 3, key, "w" + i);
            }
            assertThat(scene.get(0, key)).containsExactly("w109");
        }
    }
}
