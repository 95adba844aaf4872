package io.gramme.node.store.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.nio.NioFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The lifetime of zstd's native memory, with real threads and files. */
class NativeMemoryIT {
    private static final int READERS = 3;

    @Test
    void closingAndEvictingDuringReadsFreesEveryDecoderAndNoneInUse(@TempDir Path directory) throws Exception {
        PackedSample sample = PackedSample.of(20);
        PackedSample.CountingCodec codec = new PackedSample.CountingCodec();
        DecoderCache decoders = new DecoderCache(codec, 1);
        Files files = new NioFiles(directory);
        AtomicReference<Files.ReadFile> swapped =
                new AtomicReference<>(PackedSample.open(files, sample.packed(), decoders));
        Files.ReadFile stable = PackedSegment.open(files, PackedSample.SEGMENT, () -> decoders);
        AtomicBoolean done = new AtomicBoolean();
        Callable<Boolean> reader = () -> {
            while (!done.get()) {
                assertThat(stable.load(40_000, 30_000)).isEqualTo(sample.original(40_000, 30_000));
                Files.ReadFile file = swapped.get();
                try {
                    assertThat(file.load(40_000, 30_000)).isEqualTo(sample.original(40_000, 30_000));
                } catch (IOException e) {
                    assertThat(e).isNotInstanceOf(PackedSegment.CorruptException.class);
                    assertThat(file).isNotSameAs(swapped.get());
                }
            }
            return true;
        };
        ExecutorService threads = Executors.newFixedThreadPool(READERS);
        List<Future<Boolean>> readers = new ArrayList<>();
        try {
            for (int i = 0; i < READERS; i++) {
                readers.add(threads.submit(reader));
            }
            for (int i = 0; i < 1_000; i++) {
                swapped.get().load(40_000, 10);
                swapped.getAndSet(PackedSegment.open(files, PackedSample.SEGMENT, () -> decoders))
                        .close();
            }
        } finally {
            done.set(true);
            threads.shutdown();
        }
        for (Future<Boolean> result : readers) {
            result.get();
        }
        swapped.get().close();
        stable.close();

        assertThat(codec.openDecoders).hasValue(0);
    }

    /** A leak of one decoder or context for each swap would take more than 250 MiB. */
    @Test
    @Tag("slow")
    @EnabledOnOs(OS.LINUX)
    void staysLevelOverTenThousandSwaps() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms64m",
                        "-Xmx64m",
                        "-XX:+AlwaysPreTouch",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Swaps.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String growthKibibytes = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).isZero();
        assertThat(Long.parseLong(growthKibibytes.strip())).isLessThan(32 << 10);
    }

    /** Prints the growth of the resident memory. The heap is fixed, so that is native memory. */
    static final class Swaps {
        private Swaps() {}

        public static void main(String[] arguments) throws IOException {
            PackedSample sample = PackedSample.of(20);
            DecoderCache decoders = new DecoderCache(new PackedSample.CountingCodec(), Integer.MAX_VALUE);
            long before = 0;
            for (int swap = -500; swap < 10_000; swap++) {
                before = swap == 0 ? residentKibibytes() : before;
                try (PackedSegment file = (PackedSegment) PackedSample.open(sample.packed(), decoders)) {
                    byte[] block = file.load(0, PackedLayout.BLOCK_BYTES).array();
                    decoders.codec().compress(List.of(block), file.readDictionary());
                }
            }
            System.out.println(residentKibibytes() - before);
        }

        private static long residentKibibytes() throws IOException {
            return java.nio.file.Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        }
    }
}
