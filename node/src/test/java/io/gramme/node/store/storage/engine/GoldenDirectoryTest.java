package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.DocumentNode;
import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.app.NodeInspector;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TermIndex;
import io.gramme.node.store.storage.sim.CompressibleText;
import io.gramme.node.store.storage.sim.LogFiles;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

/**
 * A data directory of each format version that was ever released opens with its original contents. {@code
 * -Dgolden.write=FILE} writes the engine's directory of the current version first, {@code -Dgolden.strong=FILE} that of
 * a node with strong keys, {@code -Dgolden.documents=FILE} that of a node with documents,
 * {@code -Dgolden.indexes=FILE} that of an engine with secondary indexes,
 * {@code -Dgolden.packed=FILE} that of a node with packed segments,
 * {@code -Dgolden.bookkeeping=FILE} that of a node at feature level 8,
 * {@code -Dgolden.marks=FILE} that of a node at feature level 9, and
 * {@code -Dgolden.regions=DIRECTORY} those of two regions.
 */
class GoldenDirectoryTest {
    private static final IndexSpec BY_A = ofLevel5(TermFixture.BY_A);
    private static final IndexSpec BY_B = ofLevel5(TermFixture.BY_B);
    private static final IndexSpec BY_A_AND_B = ofLevel5(TermFixture.BY_A_AND_B);
    private static final String VERSION_1 = "/golden/engine-format-1.zip";
    private static final String LEVEL_4 = "/golden/engine-level-4.zip";
    private static final String INDEXES = "/golden/engine-indexes.zip";
    private static final String STRONG_KEYS = "/golden/node-strong-keys.zip";
    private static final String DOCUMENTS = "/golden/node-documents.zip";
    private static final String PACKED = "/golden/node-level-6.zip";
    private static final String LEVEL_8 = "/golden/node-level-8.zip";
    private static final String LEVEL_9 = "/golden/node-level-9.zip";
    private static final int PACKED_KEYS = 90;
    private static final Map<String, String> SETTINGS = Map.of("repair.purgeAfter", "1m");
    private static final Map<String, String> GOLDEN_ADD = Map.of("Idempotency-Key", "golden", "Gramme-Fence", "7");
    private static final List<String> REGIONS = List.of("node-region-eu.zip", "node-region-us.zip");
    private static final Key COLLECTION_KEY = EngineFixture.key("room");

    /** It has runs, a replayed tail with a removal, a hint, and moved frames. */
    @Test
    void opensADirectoryOfFormatOne() throws IOException {
        EngineFixture fixture = open(VERSION_1, 2);

        assertThat(fixture.get("golden0")).isEqualTo("round 11 of a record that fills segments 0");
        assertThat(fixture.get("golden2")).isEqualTo("after the flush");
        assertThat(fixture.get("golden3")).isNull();
        Storage.ReadOutcome hint =
                fixture.storage(EngineFixture.key("golden1")).read(KeySpace.HINT, EngineFixture.key("golden1"));
        assertThat(((Storage.Found) hint).entry().payload()).containsExactly(4, 2);
    }

    /** Items and filled names in runs, and a replayed tail that changes both. */
    private static SimFiles directoryWithNames() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
        fixture.fillNameIndex();
        for (Key key : List.of(COLLECTION_KEY, COLLECTION_KEY.item("a"), COLLECTION_KEY.item("b"))) {
            fixture.putValue(key);
        }
        fixture.loops.settle();
        fixture.flush();
        fixture.putTombstone(COLLECTION_KEY.item("a"));
        fixture.putValue(COLLECTION_KEY.item("c"));
        fixture.loops.settle();
        return fixture.files.crash(Crash.syncedOnly());
    }

    @Test
    void opensADirectoryWithItemsAndNames() throws IOException {
        String outputPath = System.getProperty("golden.write");
        if (outputPath != null) {
            writeZipEntry(directoryWithNames(), Path.of(outputPath));
        }
        EngineFixture fixture = open(LEVEL_4, 2);

        int partition = EngineFixture.PARTITIONS.of(COLLECTION_KEY);
        assertThat(fixture.storage(partition).names().hasIndexedPlainKeys(partition))
                .isTrue();
        assertThat(fixture.nameIndexKeys(partition))
                .containsExactly(COLLECTION_KEY, COLLECTION_KEY.item("b"), COLLECTION_KEY.item("c"));
        assertThat(fixture.storage(partition).read(KeySpace.LIVE, COLLECTION_KEY.item("b")))
                .isInstanceOf(Storage.Found.class);
    }

    /** A ready, a half-filled and a dropped index in runs, and a replayed tail that changes a term. */
    private static SimFiles directoryWithIndexes() {
        TermFixture fixture = TermFixture.withLargeDeltas();
        fixture.putItems(8, "{'a':'x','b':-1.5}");
        fixture.build(BY_A, BY_B);
        fixture.define(BY_A, BY_A_AND_B);
        GroupStore group = fixture.group(TermFixture.itemGroup());
        for (int i = 0; i < 4; i++) {
            Key key = TermFixture.item(i);
            group.terms()
                    .fill(
                            fixture.itemIndex(BY_A_AND_B),
                            key,
                            fixture.storage().read(KeySpace.LIVE, key),
                            KeyGuard.NONE);
        }
        fixture.put(TermFixture.item(8), "{'a':'x','b':true}");
        fixture.store.flush();
        fixture.put(TermFixture.item(0), "{'a':'y'}");
        return fixture.store.files.crash(Crash.syncedOnly());
    }

    private static IndexSpec ofLevel5(IndexSpec index) {
        return new IndexSpec(index.bucket(), index.fields(), IndexSpec.Extractor.OBJECTS_ONLY);
    }

    @Test
    void opensADirectoryWithSecondaryIndexes() throws IOException {
        String outputPath = System.getProperty("golden.indexes");
        if (outputPath != null) {
            writeZipEntry(directoryWithIndexes(), Path.of(outputPath));
        }
        TermFixture fixture = TermFixture.withLargeDeltas();
        fixture.store = open(INDEXES, 1);

        fixture.assertReadyAndExact(BY_A);
        assertThat(fixture.findItems(BY_A, "y")).containsExactly(TermFixture.item(0));
        assertThat(fixture.itemIndex(BY_A_AND_B).state()).isEqualTo(TermIndex.State.FILLING);
        assertThat(fixture.itemIndex(BY_B).isDropped()).isTrue();

        fixture.build(BY_A, BY_A_AND_B);
        fixture.assertReadyAndExact(BY_A_AND_B);
        assertThat(fixture.findItems(BY_A_AND_B, "x")).hasSize(8);
        assertThat(fixture.itemIndex(BY_B)).isNull();
    }

    /** A whole node: its ring and promises, a value with a fence, a receipt, and a purged key. */
    private static SimFiles directoryWithStrongKeys() {
        SimHttpCluster cluster = SimHttpCluster.start(1, SETTINGS);
        cluster.admin(0).send("POST", "/v1/admin/cluster/strong", "");
        cluster.data(0).send("PUT", "/v1/strong/b/gone", "x");
        cluster.data(0).send("DELETE", "/v1/strong/b/gone", "");
        cluster.run(Duration.ofMinutes(3));
        cluster.data(0).request("POST", "/v1/strong/b/sum?add=42", GOLDEN_ADD, new byte[0]);
        cluster.nodes().kill(0);
        return cluster.nodes().disk(0);
    }

    @Test
    void opensADirectoryWithStrongKeys() throws IOException {
        String outputPath = System.getProperty("golden.strong");
        if (outputPath != null) {
            writeZipEntry(directoryWithStrongKeys(), Path.of(outputPath));
        }
        SimHttpCluster cluster = startNodeOn(STRONG_KEYS);
        SimHttpCluster.Port data = cluster.data(0);

        assertThat(data.get("/v1/strong/b/sum").text()).isEqualTo("42");
        assertThat(data.get("/v1/strong/b/gone").status()).isEqualTo(404);
        assertThat(data.request("POST", "/v1/strong/b/sum?add=42", GOLDEN_ADD, new byte[0])
                        .text())
                .isEqualTo("42");
        assertThat(data.request("DELETE", "/v1/strong/b/sum", Map.of("Gramme-Fence", "6"), new byte[0])
                        .problemType())
                .isEqualTo("fenced");
        assertThat(Objects.requireNonNull(cluster.node(0).records(0))
                        .purgedRecord(Key.of("b", "gone").strong()))
                .isNotNull();
    }

    /** A whole node: a merge bucket, a folded counter, a deleted one, an item, and a post with every kind of entry. */
    private static SimFiles directoryWithDocuments() {
        SimHttpCluster cluster = SimHttpCluster.start(1, SETTINGS);
        DocumentNode data = new DocumentNode(cluster, 0);
        data.createMergeBucket();
        data.incrementAcrossRestarts("folded", 40);
        data.awaitFolding("folded");
        data.patch("post", "{'merge':{'author':{'a/~\u00e9':true,'more':{}},'price':1.50,'tags':['old','kept']}}");
        data.patch("post", "{'remove':{'/tags':['old']},'add':{'/tags':['new']},'inc':{'/views':7,'/likes':3}}");
        // An actor needs no reset for its own share.
        data.restart();
        data.patch("post", "{'merge':{'likes':null}}");
        data.patch("post", "{'inc':{'/views':10}}", "Idempotency-Key", "golden");
        data.patch("post", "{'inc':{'/views':100}}", "Gramme-Sequence", "golden:2");
        data.patch("post/item", "{'add':{'':[1,1.0,true]}}");
        data.patch("expiring?ttl=1h", "{'inc':{'':-5}}");
        data.patch("deleted", "{'inc':{'':5}}");
        data.delete("deleted");
        cluster.nodes().kill(0);
        return cluster.nodes().disk(0);
    }

    @Test
    void opensADirectoryWithDocuments() throws IOException {
        String outputPath = System.getProperty("golden.documents");
        if (outputPath != null) {
            writeZipEntry(directoryWithDocuments(), Path.of(outputPath));
        }
        SimHttpCluster cluster = startNodeOn(DOCUMENTS);
        DocumentNode data = new DocumentNode(cluster, 0);
        String post = "{'author':{'a/~\u00e9':true,'more':{}},'price':1.50,'tags':['kept','new'],'views':117}";

        assertThat(data.entries("post"))
                .extracting(entry -> entry.getClass().getName())
                .containsAll(Stream.of(DocumentEntry.class.getPermittedSubclasses())
                        .filter(kind -> kind != DocumentEntry.Removal.class)
                        .map(Class::getName)
                        .toList());
        assertThat(data.isFolded("folded")).isTrue();
        assertThat(Stream.of("post", "post/item", "folded", "expiring", "deleted")
                        .map(data::read))
                .containsExactly(post, "[1,1.0,true]", "40", "-5", "key-not-found");

        data.patch("post", "{'inc':{'/views':10}}", "Idempotency-Key", "golden");
        data.patch("post", "{'inc':{'/views':100}}", "Gramme-Sequence", "golden:2");
        assertThat(data.read("post")).as("after two repeats").isEqualTo(post);
        data.patch("folded", "{'inc':{'':1}}");
        data.patch("deleted", "{'inc':{'':1}}");
        cluster.nodes().stepClock(0, Duration.ofHours(2));
        assertThat(Stream.of("folded", "deleted", "expiring").map(data::read))
                .containsExactly("41", "1", "key-not-found");
    }

    /** A whole node: two packed segments, short index entries, and a replayed tail. */
    private static SimFiles directoryWithPackedSegments() {
        SimHttpCluster cluster = SimHttpCluster.start(1, SETTINGS);
        for (int key = 0; key < PACKED_KEYS; key++) {
            cluster.data(0).send("PUT", "/v1/kv/b/k" + key, CompressibleText.TENFOLD.of(key, 1_000));
            if (key == PACKED_KEYS - 10 || key == PACKED_KEYS - 2) {
                cluster.admin(0).send("POST", "/v1/admin/compact", "");
                cluster.run(Duration.ofSeconds(5));
            }
        }
        cluster.nodes().kill(0);
        return cluster.nodes().disk(0);
    }

    /** The first packed segment has a dictionary, and the second has none. */
    @Test
    void opensADirectoryWithPackedSegments() throws IOException {
        String outputPath = System.getProperty("golden.packed");
        if (outputPath != null) {
            writeZipEntry(directoryWithPackedSegments(), Path.of(outputPath));
        }
        assertThat(LogFiles.packed(loadFiles(PACKED))).hasSize(2);
        PackingFixture engine = new PackingFixture();
        engine.settings = EngineSettings.of(new Partitions(16), engine.settings.treeKey(), 1);
        engine.open(loadFiles(PACKED)).store.engine.scrub(() -> {});
        engine.store.loops.settle();
        engine.assertIntact();
        SimHttpCluster cluster = startNodeOn(PACKED);

        for (int key = 0; key < PACKED_KEYS; key++) {
            assertThat(cluster.data(0).get("/v1/kv/b/k" + key).text())
                    .isEqualTo(CompressibleText.TENFOLD.of(key, 1_000));
        }
    }

    /** Their saved trees are followed by no counts. */
    @Test
    void countsTheBucketsOfOlderDirectoriesExactly() throws IOException {
        for (String directory : List.of(PACKED, DOCUMENTS, STRONG_KEYS)) {
            NodeInspector node = new NodeInspector(startNodeOn(directory).node(0));

            assertThat(node.countedSizes()).as(directory).isNotEmpty().isEqualTo(node.scannedSizes());
        }
    }

    /** A whole node: an index, and headers with the size of their bookkeeping, in runs and in a replayed tail. */
    private static SimFiles directoryWithBookkeeping() {
        SimHttpCluster cluster = SimHttpCluster.start(1, SETTINGS);
        cluster.data(0).send("PUT", "/v1/indexes/b/a", "{\"fields\":[\"/a\"]}");
        for (int key = 0; key < 20; key++) {
            Map<String, String> headers = Map.of("Idempotency-Key", "golden" + key, "Content-Type", "application/json");
            byte[] value = ("{\"a\":" + key + "}").getBytes(StandardCharsets.UTF_8);
            cluster.data(0).request("PUT", "/v1/kv/b/k" + key, headers, value);
            if (key == 15) {
                cluster.admin(0).send("POST", "/v1/admin/compact", "");
                cluster.run(Duration.ofSeconds(5));
            }
        }
        cluster.nodes().kill(0);
        return cluster.nodes().disk(0);
    }

    @Test
    void opensADirectoryWithSizesOfBookkeeping() throws IOException {
        String outputPath = System.getProperty("golden.bookkeeping");
        if (outputPath != null) {
            writeZipEntry(directoryWithBookkeeping(), Path.of(outputPath));
        }
        SimHttpCluster cluster = startNodeOn(LEVEL_8);
        NodeInspector node = new NodeInspector(cluster.node(0));

        for (int key = 0; key < 20; key++) {
            assertThat(cluster.data(0).get("/v1/kv/b/k" + key).text()).isEqualTo("{\"a\":" + key + "}");
        }
        assertThat(node.countedSizes()).isEqualTo(node.scannedSizes());
        assertThat(node.countedSizes().get("b").bookkeepingBytes()).isPositive();
        assertThat(node.countedTermBytes(new byte[] {'b'})).isPositive();
    }

    /** A whole node: records with each mark that one node can leave, requests that may have a twin, and a basis. */
    private static SimFiles directoryWithMarks() {
        SimHttpCluster cluster = SimHttpCluster.start(1, SETTINGS);
        DocumentNode documents = new DocumentNode(cluster, 0);
        documents.createMergeBucket();
        SimHttpCluster.Port data = cluster.data(0);
        data.request("PUT", "/v1/kv/plain/k", Map.of("Idempotency-Key", "old"), new byte[1]);
        cluster.run(Duration.ofMinutes(2));
        for (int i = 0; i < 60; i++) {
            renew(data, i);
        }
        data.send("PUT", "/v1/kv/plain/gone", "x");
        data.send("DELETE", "/v1/kv/plain/gone?force=true", "");
        documents.patch("post", "{'inc':{'/views':1}}");
        documents.patch("post", "{'inc':{'/views':10}}", "Idempotency-Key", "golden", "If-Match", "*");
        cluster.nodes().kill(0);
        return cluster.nodes().disk(0);
    }

    private static void renew(SimHttpCluster.Port data, int round) {
        Map<String, String> headers = Map.of("Idempotency-Key", "golden" + round, "If-Match", "*");
        byte[] value = ("v" + round).getBytes(StandardCharsets.UTF_8);
        assertThat(data.request("PUT", "/v1/kv/plain/k", headers, value).status())
                .isEqualTo(204);
    }

    @Test
    void opensADirectoryWithMarks() throws IOException {
        String outputPath = System.getProperty("golden.marks");
        if (outputPath != null) {
            writeZipEntry(directoryWithMarks(), Path.of(outputPath));
        }
        SimHttpCluster cluster = startNodeOn(LEVEL_9);
        DocumentNode documents = new DocumentNode(cluster, 0);
        SimHttpCluster.Port data = cluster.data(0);

        renew(data, 58);
        documents.patch("post", "{'inc':{'/views':10}}", "Idempotency-Key", "golden", "If-Match", "*");

        assertThat(data.get("/v1/kv/plain/k").text()).isEqualTo("v59");
        assertThat(data.get("/v1/kv/plain/gone").status()).isEqualTo(404);
        assertThat(documents.read("post")).isEqualTo("{'views':11}");
    }

    private static RegionFixture twoRegions() {
        return RegionFixture.bootstrap("eu:1,us:1", Duration.ofMillis(100), Map.of("replication.n", "1"));
    }

    /** Two nodes that were killed during a cut, each with a write that the other lacks. */
    private static void writeRegions(Path directory) throws IOException {
        RegionFixture fixture = twoRegions();
        fixture.http.admin(0).send("POST", "/v1/admin/cluster/strong", "");
        fixture.http.data(0).send("PUT", "/v1/buckets/orders", "{\"writeRegions\":\"each\"}");
        fixture.run(Duration.ofSeconds(5));
        fixture.http.data(1).send("PUT", "/v1/strong/b/name", "alice");
        fixture.cut("us");
        fixture.http.data(0).send("PUT", "/v1/kv/b/eu", "from eu");
        fixture.http.data(1).send("PUT", "/v1/kv/b/us", "from us");
        fixture.run(Duration.ofMinutes(1));
        for (int node = 0; node < REGIONS.size(); node++) {
            fixture.nodes.kill(node);
            writeZipEntry(fixture.nodes.disk(node), directory.resolve(REGIONS.get(node)));
        }
    }

    @Test
    void opensTheDirectoriesOfTwoRegionsWhichThenCatchUp() throws IOException {
        String outputPath = System.getProperty("golden.regions");
        if (outputPath != null) {
            writeRegions(Path.of(outputPath));
        }
        RegionFixture fixture = twoRegions();
        fixture.run(Duration.ofMinutes(2));
        for (int node = 0; node < REGIONS.size(); node++) {
            fixture.nodes.stop(node);
            fixture.nodes.replaceDisk(node, loadFiles("/golden/" + REGIONS.get(node)));
        }
        fixture.http.startNodes(0, 1);
        fixture.run(Duration.ofSeconds(30));

        assertThat(fixture.http.data(0).get("/v1/kv/b/us").text()).isEqualTo("from us");
        assertThat(fixture.http.data(1).get("/v1/kv/b/eu").text()).isEqualTo("from eu");
        assertThat(fixture.http.data(1).get("/v1/strong/b/name").text()).isEqualTo("alice");
        assertThat(fixture.http.data(1).send("PUT", "/v1/kv/orders/1", "x").header("Gramme-Regions"))
                .startsWith("2/2");
    }

    private static SimHttpCluster startNodeOn(String directory) throws IOException {
        SimHttpCluster cluster = SimHttpCluster.start(1, SETTINGS);
        cluster.nodes().stop(0);
        cluster.nodes().replaceDisk(0, loadFiles(directory));
        cluster.startNodes(0);
        return cluster;
    }

    private static SimFiles loadFiles(String name) throws IOException {
        SimFiles files = SimFiles.empty();
        try (InputStream resource = GoldenDirectoryTest.class.getResourceAsStream(name)) {
            assertThat(resource).as(name).isNotNull();
            extractZip(new ZipInputStream(resource), files);
        }
        return files;
    }

    private static EngineFixture open(String name, int shards) throws IOException {
        EngineFixture fixture = new EngineFixture(loadFiles(name), 2, EngineFixture.settings(shards));
        assertThat(fixture.engine.wasUnclean()).isTrue();
        assertThat(fixture.logDamage).isEmpty();
        assertThat(fixture.indexDamage).isEmpty();
        return fixture;
    }

    private static void extractZip(ZipInputStream zip, SimFiles target) throws IOException {
        for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
            target.createDirectories(
                    Files.parentOf(entry.getName()).isEmpty() ? "log" : Files.parentOf(entry.getName()));
            try (Files.AppendFile file = target.create(entry.getName())) {
                file.append(ByteBuffer.wrap(zip.readAllBytes()));
            }
        }
    }

    private static void writeZipEntry(SimFiles from, Path to) throws IOException {
        try (OutputStream out = java.nio.file.Files.newOutputStream(to);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            writeZipEntry(from, "MANIFEST", zip);
            for (String name : from.list("log")) {
                writeZipEntry(from, "log/" + name, zip);
            }
            for (String name : from.exists("meta/ring") ? from.list("meta") : List.<String>of()) {
                writeZipEntry(from, "meta/" + name, zip);
            }
            for (int group = 0; group < IndexGroups.COUNT; group++) {
                List<String> names = from.list(IndexGroups.directory(group));
                for (String name : names) {
                    writeZipEntry(from, IndexGroups.directory(group) + "/" + name, zip);
                }
            }
        }
    }

    private static void writeZipEntry(SimFiles from, String path, ZipOutputStream zip) throws IOException {
        ZipEntry entry = new ZipEntry(path);
        entry.setTime(0);
        zip.putNextEntry(entry);
        try (Files.ReadFile file = from.open(path)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(0, bytes);
            zip.write(bytes.array());
        }
        zip.closeEntry();
    }
}
