package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.DocumentNode;
import io.gramme.node.api.http.SimHttp;
import io.gramme.node.app.RegionScene;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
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
 * A data directory of each format version that was ever released opens, and holds what it held. {@code
 * -Dgolden.write=FILE} writes the engine's directory of the current version first, {@code -Dgolden.strong=FILE} that of
 * a node with strong keys, {@code -Dgolden.documents=FILE} that of a node with documents, and
 * {@code -Dgolden.regions=DIRECTORY} those of two regions.
 */
class GoldenDirectoryTest {
    private static final String VERSION_1 = "/golden/engine-format-1.zip";
    private static final String LEVEL_4 = "/golden/engine-level-4.zip";
    private static final String STRONG_KEYS = "/golden/node-strong-keys.zip";
    private static final String DOCUMENTS = "/golden/node-documents.zip";
    private static final Map<String, String> SETTINGS = Map.of("repair.purgeAfter", "1m");
    private static final Map<String, String> GOLDEN_ADD = Map.of("Idempotency-Key", "golden", "Gramme-Fence", "7");
    private static final List<String> REGIONS = List.of("node-region-eu.zip", "node-region-us.zip");
    private static final Key ROOM = EngineOnDisk.key("room");

    /** It has runs, a replayed tail with a removal, a hint, and moved frames. */
    @Test
    void opensADirectoryOfFormatOne() throws IOException {
        EngineOnDisk disk = open(VERSION_1);

        assertThat(disk.get("golden0")).isEqualTo("round 11 of a record that fills segments 0");
        assertThat(disk.get("golden2")).isEqualTo("after the flush");
        assertThat(disk.get("golden3")).isNull();
        Storage.ReadOutcome hint =
                disk.storage(EngineOnDisk.key("golden1")).read(Space.HINT, EngineOnDisk.key("golden1"));
        assertThat(((Storage.Found) hint).entry().payload()).containsExactly(4, 2);
    }

    /** Items and filled names in runs, and a replayed tail that changes both. */
    private static SimFiles directoryWithNames() {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1);
        disk.fillNames();
        for (Key key : List.of(ROOM, ROOM.item("a"), ROOM.item("b"))) {
            disk.putValue(key);
        }
        disk.loops.settle();
        disk.flush();
        disk.putTombstone(ROOM.item("a"));
        disk.putValue(ROOM.item("c"));
        disk.loops.settle();
        return disk.files.crash(Crash.syncedOnly());
    }

    @Test
    void opensADirectoryWithItemsAndNames() throws IOException {
        String write = System.getProperty("golden.write");
        if (write != null) {
            write(directoryWithNames(), Path.of(write));
        }
        EngineOnDisk disk = open(LEVEL_4);

        int partition = EngineOnDisk.PARTITIONS.of(ROOM);
        assertThat(disk.storage(partition).names().hasPlainKeys(partition)).isTrue();
        assertThat(disk.namedKeys(partition)).containsExactly(ROOM, ROOM.item("b"), ROOM.item("c"));
        assertThat(disk.storage(partition).read(Space.LIVE, ROOM.item("b"))).isInstanceOf(Storage.Found.class);
    }

    /** A whole node: its ring and promises, a value with a fence, a receipt, and a purged key. */
    private static SimFiles directoryWithStrongKeys() {
        SimHttp cluster = SimHttp.start(1, SETTINGS);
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
        String write = System.getProperty("golden.strong");
        if (write != null) {
            write(directoryWithStrongKeys(), Path.of(write));
        }
        SimHttp cluster = startNodeOn(STRONG_KEYS);
        SimHttp.Port data = cluster.data(0);

        assertThat(data.get("/v1/strong/b/sum").text()).isEqualTo("42");
        assertThat(data.get("/v1/strong/b/gone").status()).isEqualTo(404);
        assertThat(data.request("POST", "/v1/strong/b/sum?add=42", GOLDEN_ADD, new byte[0])
                        .text())
                .isEqualTo("42");
        assertThat(data.request("DELETE", "/v1/strong/b/sum", Map.of("Gramme-Fence", "6"), new byte[0])
                        .problem())
                .isEqualTo("fenced");
        assertThat(Objects.requireNonNull(cluster.node(0).records(0))
                        .purged(Key.of("b", "gone").strong()))
                .isNotNull();
    }

    /** A whole node: a merge bucket, a folded counter, a deleted one, an item, and a post with every kind of entry. */
    private static SimFiles directoryWithDocuments() {
        SimHttp cluster = SimHttp.start(1, SETTINGS);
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
        String write = System.getProperty("golden.documents");
        if (write != null) {
            write(directoryWithDocuments(), Path.of(write));
        }
        SimHttp cluster = startNodeOn(DOCUMENTS);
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

    private static RegionScene twoRegions() {
        return RegionScene.bootstrap("eu:1,us:1", Duration.ofMillis(100), Map.of("replication.n", "1"));
    }

    /** Two nodes that were killed during a cut, each with a write that the other lacks. */
    private static void writeRegions(Path directory) throws IOException {
        RegionScene scene = twoRegions();
        scene.http.admin(0).send("POST", "/v1/admin/cluster/strong", "");
        scene.http.data(0).send("PUT", "/v1/buckets/orders", "{\"writeRegions\":\"each\"}");
        scene.run(Duration.ofSeconds(5));
        scene.http.data(1).send("PUT", "/v1/strong/b/name", "alice");
        scene.cut("us");
        scene.http.data(0).send("PUT", "/v1/kv/b/eu", "from eu");
        scene.http.data(1).send("PUT", "/v1/kv/b/us", "from us");
        scene.run(Duration.ofMinutes(1));
        for (int node = 0; node < REGIONS.size(); node++) {
            scene.nodes.kill(node);
            write(scene.nodes.disk(node), directory.resolve(REGIONS.get(node)));
        }
    }

    @Test
    void opensTheDirectoriesOfTwoRegionsWhichThenCatchUp() throws IOException {
        String write = System.getProperty("golden.regions");
        if (write != null) {
            writeRegions(Path.of(write));
        }
        RegionScene scene = twoRegions();
        scene.run(Duration.ofMinutes(2));
        for (int node = 0; node < REGIONS.size(); node++) {
            scene.nodes.stop(node);
            scene.nodes.replaceDisk(node, files("/golden/" + REGIONS.get(node)));
        }
        scene.http.startNodes(0, 1);
        scene.run(Duration.ofSeconds(30));

        assertThat(scene.http.data(0).get("/v1/kv/b/us").text()).isEqualTo("from us");
        assertThat(scene.http.data(1).get("/v1/kv/b/eu").text()).isEqualTo("from eu");
        assertThat(scene.http.data(1).get("/v1/strong/b/name").text()).isEqualTo("alice");
        assertThat(scene.http.data(1).send("PUT", "/v1/kv/orders/1", "x").header("Gramme-Regions"))
                .startsWith("2/2");
    }

    private static SimHttp startNodeOn(String directory) throws IOException {
        SimHttp cluster = SimHttp.start(1, SETTINGS);
        cluster.nodes().stop(0);
        cluster.nodes().replaceDisk(0, files(directory));
        cluster.startNodes(0);
        return cluster;
    }

    private static SimFiles files(String name) throws IOException {
        SimFiles files = SimFiles.empty();
        try (InputStream resource = GoldenDirectoryTest.class.getResourceAsStream(name)) {
            assertThat(resource).as(name).isNotNull();
            read(new ZipInputStream(resource), files);
        }
        return files;
    }

    private static EngineOnDisk open(String name) throws IOException {
        EngineOnDisk disk = new EngineOnDisk(files(name), 2);
        assertThat(disk.engine.wasUnclean()).isTrue();
        assertThat(disk.logDamage).isEmpty();
        assertThat(disk.indexDamage).isEmpty();
        return disk;
    }

    private static void read(ZipInputStream zip, SimFiles into) throws IOException {
        for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
            into.createDirectories(Files.parentOf(entry.getName()).isEmpty() ? "log" : Files.parentOf(entry.getName()));
            try (Files.AppendFile file = into.create(entry.getName())) {
                file.append(ByteBuffer.wrap(zip.readAllBytes()));
            }
        }
    }

    private static void write(SimFiles from, Path to) throws IOException {
        try (OutputStream out = java.nio.file.Files.newOutputStream(to);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            write(from, "MANIFEST", zip);
            for (String name : from.list("log")) {
                write(from, "log/" + name, zip);
            }
            for (String name : from.exists("meta/ring") ? from.list("meta") : List.<String>of()) {
                write(from, "meta/" + name, zip);
            }
            for (int group = 0; group < Groups.COUNT; group++) {
                List<String> names = from.list(Groups.directory(group));
                for (String name : names) {
                    write(from, Groups.directory(group) + "/" + name, zip);
                }
            }
        }
    }

    private static void write(SimFiles from, String path, ZipOutputStream zip) throws IOException {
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
