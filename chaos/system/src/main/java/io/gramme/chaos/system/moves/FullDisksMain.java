package io.gramme.chaos.system.moves;

import static io.gramme.chaos.system.SystemCheck.log;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.system.SystemCheck;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeException;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.real.Operator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The entry point of {@code ./chaos/run full-disks}, which needs root. Three nodes of the distribution fill small
 * volumes to 80 % with values that compress tenfold. One is killed and replaced by a node with an equal volume, and then
 * deletes must free space. All temporary directories are mounted {@code noexec}.
 */
public final class FullDisksMain {
    private static final int VOLUME_MIB = 64;
    private static final int VALUE_BYTES = 100_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final RealCluster cluster;
    private final Operator operator;
    private final List<Path> mounts = new ArrayList<>();
    private final AtomicInteger retries = new AtomicInteger();
    private int keys;

    private FullDisksMain(RealCluster cluster) {
        this.cluster = cluster;
        this.operator = new Operator(cluster);
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit("full-disks", arguments, () -> {
            try (RealCluster cluster = RealCluster.builder()
                    .nodes(3)
                    .set("replication.partitions", "16")
                    .create()) {
                new FullDisksMain(cluster).runOnSmallVolumes();
            }
        });
    }

    private void runOnSmallVolumes() throws IOException, InterruptedException {
        try {
            Path temporary = mount(cluster.directory().resolve("tmp"));
            for (RealNode node : cluster.nodes()) {
                prepare(node, temporary);
            }
            cluster.startAll();
            cluster.awaitReady();
            fill();
            replace(cluster.node(3), prepare(cluster.more("n4"), temporary));
            deleteAThird();
        } finally {
            cluster.killAll();
            for (Path mount : mounts) {
                new ProcessBuilder("umount", mount.toString())
                        .inheritIO()
                        .start()
                        .waitFor();
            }
        }
    }

    private RealNode prepare(RealNode node, Path temporary) throws IOException, InterruptedException {
        mount(node.dataDirectory());
        return node.release(Path.of("dist/target/gramme").toAbsolutePath())
                .environment("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + temporary);
    }

    private Path mount(Path directory) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        Process mount = new ProcessBuilder(
                        "mount", "-t", "tmpfs", "-o", "noexec,size=" + VOLUME_MIB + "m", "tmpfs", directory.toString())
                .inheritIO()
                .start();
        assertThat(mount.waitFor())
                .as("the exit code of mount, which needs root")
                .isZero();
        mounts.add(directory);
        return directory;
    }

    private static int usedPercent(RealNode node) {
        try {
            FileStore store = Files.getFileStore(node.dataDirectory());
            return (int) (100 - 100 * store.getUsableSpace() / store.getTotalSpace());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] value(int key) {
        SplittableRandom random = new SplittableRandom(key);
        byte[] value = new byte[VALUE_BYTES];
        for (int i = 0; i < value.length; i++) {
            value[i] = i % 100 < 8 ? (byte) random.nextInt() : 0;
        }
        return value;
    }

    private Bucket<String, byte[]> bucket() {
        return cluster.client().bucket("orders", Codec.utf8(), Codec.bytes());
    }

    /** Near the watermark, a coordinator or its replicas reject writes until packing has caught up. */
    private void write(int key, Context context, Consumer<Context> request) {
        try {
            request.accept(context);
        } catch (GrammeException first) {
            retries.incrementAndGet();
            Await.until("a write still fails", Duration.ofMinutes(1), 200, () -> {
                try {
                    request.accept(bucket().getAll("k" + key).context());
                    return "";
                } catch (GrammeException e) {
                    return e.toString();
                }
            });
        }
    }

    /** Each round writes a little less than fits below 80 % once it is packed. */
    private void fill() {
        Bucket<String, byte[]> bucket = bucket();
        for (int percent = 0; percent < 80; percent = usedPercent(cluster.node(3))) {
            int count = (int) (7L * (81 - percent) * (VOLUME_MIB << 20) / 100 / VALUE_BYTES);
            IntStream.range(keys, keys + count)
                    .parallel()
                    .forEach(key -> write(key, Context.none(), context -> bucket.put("k" + key, value(key), context)));
            keys += count;
            operator.compact(cluster.node(3));
        }
        log(
                "%d MiB of values fill %d %% of %d MiB",
                ((long) keys * VALUE_BYTES) >> 20, usedPercent(cluster.node(3)), VOLUME_MIB);
        assertThat(((long) keys * VALUE_BYTES) >> 20).isGreaterThan(5L * VOLUME_MIB);
    }

    private void replace(RealNode member, RealNode replacement) {
        member.kill();
        RealNode admin = cluster.node(1);
        operator.awaitJoinable(admin, replacement.start());
        operator.commit(
                admin, operator.stage(admin, "replace", Map.of("node", member.name(), "by", replacement.name())));
        int[] peakPercent = {0};
        Duration duration = Await.until("partitions are still moving", TIMEOUT, 100, () -> {
            peakPercent[0] = Math.max(peakPercent[0], usedPercent(replacement));
            int moving = Operator.countMoving(operator.ring(admin));
            return moving == 0 ? "" : moving + " partitions";
        });
        log(
                "the replacement took %d s; its disk is %d %% full, and was at most %d %%",
                duration.toSeconds(), usedPercent(replacement), peakPercent[0]);
        assertThat(usedPercent(replacement)).isGreaterThan(70);
    }

    /** With another member down, every read and delete needs the replacement. */
    private void deleteAThird() {
        cluster.node(2).kill();
        Bucket<String, byte[]> bucket = bucket();
        IntStream.range(0, keys).parallel().forEach(key -> {
            var stored = bucket.getAll("k" + key);
            // A retried put can leave equal siblings.
            assertThat(stored.all()).isNotEmpty().allMatch(sibling -> Arrays.equals(sibling.value(), value(key)));
            if (key % 3 == 0) {
                write(key, stored.context(), context -> bucket.delete("k" + key, context));
            }
        });
        log("all %d values are present, and a third has been deleted; %d writes were retried", keys, retries.get());
        for (RealNode node : cluster.running()) {
            operator.compact(node);
            log("after a compaction, the disk of %s is %d %% full", node.name(), usedPercent(node));
            assertThat(usedPercent(node)).isLessThan(65);
        }
    }
}
