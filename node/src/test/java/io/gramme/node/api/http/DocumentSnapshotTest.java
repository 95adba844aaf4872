package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.data.ExportFormatter;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.snapshot.SnapshotMerger;
import io.gramme.node.replication.snapshot.SnapshotMerger.NodeDirectory;
import io.gramme.node.store.storage.engine.Restore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Documents in snapshots: the restore of one node or of the cluster, and the offline export. */
@Tag("full")
class DocumentSnapshotTest {
    private static final String INCREMENT = "{'inc':{'':1}}";

    private final SimHttpCluster cluster = SimHttpCluster.start(
            3, Map.of("repair.purgeAfter", "1m", "repair.ledgerKeep", "5m", "replication.partitions", "8"));
    private final DocumentNode a = new DocumentNode(cluster, 0);
    private final DocumentNode b = new DocumentNode(cluster, 1);
    private final DocumentNode c = new DocumentNode(cluster, 2);

    @Test
    void aRestoredNodeNeitherLosesIncrementsNorRevivesRemovals() throws IOException {
        a.createMergeBucket();
        a.patch("post?w=3", "{'add':{'/tags':['old','kept']},'inc':{'/views':1,'/likes':5}}");
        SimFiles backup = cluster.nodes().backUp(0);
        a.patch("post", "{'merge':{'likes':null},'remove':{'/tags':['old']},'inc':{'/views':10}}");

        restore(backup);
        a.patch("post", "{'inc':{'/views':100,'/likes':1}}");

        assertEveryOwnerHas("post", "{'likes':1,'tags':['kept'],'views':111}");
    }

    @Test
    void aRestoredNodeDoesNotReviveSharesThatWereFoldedMeanwhile() throws IOException {
        a.createMergeBucket();
        b.incrementAcrossRestarts("hits", 30);
        assertThat(a.isFolded("hits")).isFalse();
        SimFiles backup = cluster.nodes().backUp(0);
        b.incrementAcrossRestarts("hits", 10);
        a.awaitFolding("hits");

        restore(backup);

        assertEveryOwnerHas("hits", "40");
    }

    /** The node is restored before or after the trim's ledger entry has expired. */
    @ParameterizedTest
    @ValueSource(ints = {3, 12})
    void aRestoredNodeDoesNotReviveEntriesOfActorsThatWereTrimmedMeanwhile(int minutes) throws IOException {
        a.createMergeBucket();
        b.patch("post?w=3", "{'add':{'/tags':['old']}}");
        SimFiles backup = cluster.nodes().backUp(0);
        c.patch("post?w=3", "{'remove':{'/tags':['old']},'add':{'/tags':['new']}}");
        List.of(a, b, c).forEach(owner -> owner.padVersionVector("post"));
        cluster.run(Duration.ofMinutes(minutes));
        assertThat(explain("post").at("/replicas/0/record/vector")).hasSize(1);

        restore(backup);

        assertEveryOwnerHas("post", "{'tags':['new']}");
    }

    @Test
    void aRestoredNodeDoesNotAddAPurgedCounterToItsSuccessor() throws IOException {
        a.createMergeBucket();
        a.patch("hits?w=3", "{'inc':{'':100}}");
        SimFiles backup = cluster.nodes().backUp(0);
        a.delete("hits");
        cluster.run(Duration.ofMinutes(5));
        assertThat(List.of(a, b, c)).allMatch(owner -> owner.entries("hits").isEmpty());
        b.patch("hits", INCREMENT);

        restore(backup);

        assertEveryOwnerHas("hits", "1");
    }

    @Test
    void aRestoredClusterCountsAPatchOnceIfTwoPartsContainIt() throws IOException {
        List<NodeDirectory> parts = divergentParts();
        for (int node = 0; node < 3; node++) {
            SimFiles restored = SimFiles.empty();
            Restore.copy(parts.get(node).files(), "", restored);
            cluster.nodes().kill(node);
            cluster.nodes().replaceDisk(node, restored);
        }
        cluster.startNodes(0, 1, 2);

        assertEveryOwnerHas("post", "{'tags':['kept','new'],'title':'Hi','views':11}");
    }

    @Test
    void anExportMergesTheCopiesOfADocument() throws IOException {
        assertThat(export(divergentParts()))
                .singleElement()
                .asString()
                .contains("'value':{'tags':['kept','new'],'title':'Hi','views':11}")
                .containsOnlyOnce("'contentType':'application/json'");
    }

    @Test
    void anExportMergesSiblingsWrittenBeforeMergeWasEnabled() throws IOException {
        a.put("post?w=3", "{'title':'Hi'}");
        b.put("post?w=3", "{'views':10}");
        a.createMergeBucket();

        assertThat(export(List.of(cluster.nodes().snapshotPart(0))))
                .singleElement()
                .asString()
                .contains("'value':" + a.read("post"));
    }

    @Test
    void anExportMarksOnlyTheKeysOfMergeBucketsAsDocuments() throws IOException {
        a.createMergeBucket();
        a.patch("hits?w=3", INCREMENT);
        new SimHttpClient(cluster.data(0)).expect(204, "PUT /v1/kv/plain/k?w=3 1");

        assertThat(export(List.of(cluster.nodes().snapshotPart(0))))
                .hasSize(2)
                .filteredOn(line -> line.contains("'document':true"))
                .singleElement()
                .asString()
                .contains("'key':'hits'");
    }

    @Test
    void anExportHasItemsAndExpiriesButNoDeletedDocuments() throws IOException {
        a.createMergeBucket();
        a.patch("post/item?w=3&ttl=1h", "{'merge':{'price':1.50}}");
        a.patch("deleted", INCREMENT);
        a.delete("deleted");

        assertThat(export(List.of(cluster.nodes().snapshotPart(0))))
                .singleElement()
                .asString()
                .contains("'sort':'item'", "'value':{'price':1.50}", "'expires':");
    }

    /** Both sides of a partition apply the same increment, and each applies a change that the other lacks. */
    private List<NodeDirectory> divergentParts() throws IOException {
        a.createMergeBucket();
        a.patch("post?w=3", "{'add':{'/tags':['old','kept']},'inc':{'/views':1}}");
        cluster.nodes().stop(1);
        cluster.nodes().stop(2);
        a.patch("post?w=1", "{'inc':{'/views':10}}", "Idempotency-Key", "repeated");
        a.patch("post?w=1", "{'add':{'/tags':['new']}}");
        NodeDirectory first = cluster.nodes().snapshotPart(0);
        cluster.nodes().stop(0);
        cluster.startNodes(1, 2);
        b.patch("post", "{'inc':{'/views':10}}", "Idempotency-Key", "repeated");
        b.patch("post", "{'merge':{'title':'Hi'},'remove':{'/tags':['old']}}");
        return List.of(first, cluster.nodes().snapshotPart(1), cluster.nodes().snapshotPart(2));
    }

    @Test
    void anExportOmitsABucketThatAnyPartKnowsAsDropped() throws IOException {
        a.createMergeBucket();
        a.patch("post?w=3", INCREMENT);
        NodeDirectory beforeDrop = cluster.nodes().snapshotPart(0);
        for (String state : List.of("closed", "dropped")) {
            cluster.data(1).send("PATCH", "/v1/buckets/posts", "{\"state\":\"" + state + "\"}");
        }

        assertThat(export(List.of(beforeDrop))).hasSize(1);
        assertThat(export(List.of(beforeDrop, cluster.nodes().snapshotPart(1)))).isEmpty();
    }

    private void restore(SimFiles backup) {
        cluster.nodes().kill(0);
        cluster.nodes().replaceDisk(0, backup);
        cluster.startNodes(0);
        cluster.run(Duration.ofSeconds(30));
    }

    private void assertEveryOwnerHas(String key, String expected) {
        assertThat(a.read(key + "?r=3")).isEqualTo(expected);
        cluster.await(
                "the owners agree",
                () -> explain(key),
                explained -> explained.path("agreement").asText().equals("same"));
        assertThat(c.read(key)).isEqualTo(expected);
    }

    private JsonNode explain(String key) {
        return cluster.admin(0).get("/v1/admin/explain/posts/" + key).json();
    }

    private List<String> export(List<NodeDirectory> parts) throws IOException {
        List<String> lines = new ArrayList<>();
        ExportFormatter format = new ExportFormatter();
        try (SnapshotMerger snapshot = SnapshotMerger.open(parts, cluster.clock(1))) {
            snapshot.read((key, view) -> lines.add(
                    new String(format.line(key, view, snapshot.isDocument(key)).takeAll(), UTF_8).replace('"', '\'')));
        }
        return lines;
    }
}
