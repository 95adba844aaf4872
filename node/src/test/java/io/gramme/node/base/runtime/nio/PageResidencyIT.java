package io.gramme.node.base.runtime.nio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class PageResidencyIT {
    private static final int HOLE_BYTES = 64 << 20;

    @TempDir
    Path directory;

    /** A write puts its page into the cache, but the kernel may evict it before the check. */
    private static void writeUntil(RandomAccessFile out, long position, BooleanSupplier isCached) {
        await("a written range is cached")
                .atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .until(() -> {
                    out.seek(position);
                    out.write(new byte[100]);
                    return isCached.getAsBoolean();
                });
    }

    /** A hole is not in the page cache until it is read. */
    @Test
    void distinguishesCachedRangesInAGrowingFile() throws IOException {
        try (RandomAccessFile out =
                        new RandomAccessFile(directory.resolve("file").toFile(), "rw");
                Files.ReadFile file = new NioFiles(directory).open("file")) {
            writeUntil(out, 0, () -> file.isCached(10, 1_000));
            writeUntil(out, HOLE_BYTES, () -> file.isCached(HOLE_BYTES, 100));

            assertThat(file.isCached(HOLE_BYTES / 2, 100)).isFalse();
            assertThat(file.isCached(2L << 30, 100)).isTrue();
        }
    }

    @Test
    void loadingFromAClosedFileFails() throws IOException {
        Files files = new NioFiles(directory);
        files.create("file").close();
        Files.ReadFile file = files.open("file");
        file.close();

        assertThatThrownBy(() -> file.load(0, 100)).isInstanceOf(IOException.class);

        assertThat(file.isCached(0, 100)).isTrue();
    }
}
