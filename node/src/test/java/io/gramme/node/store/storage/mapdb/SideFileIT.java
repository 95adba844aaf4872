package io.gramme.node.store.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.nio.NioFiles;
import io.gramme.node.store.storage.IndexKeys;
import io.gramme.node.store.storage.RunRemovals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SideFileIT {
    @TempDir
    Path directory;

    @Test
    void keepsALargeFilterOffTheHeap() throws IOException {
        Files files = new NioFiles(directory);
        KeyFilter filter = KeyFilter.empty(1_000_000);
        List<byte[]> keys = IndexKeys.pool(new Random(1), 500);
        keys.forEach(filter::add);
        try (Files.AppendFile file = files.create("side")) {
            new SideFile(true, 500, new int[] {7}, List.of(new RunKey(keys.get(0))), filter, RunRemovals.NONE)
                    .writeTo(file);
        }

        try (Files.ReadFile file = files.open("side")) {
            SideFile side = SideFile.read(file);

            assertThat(side.filter().bytes().isDirect()).isTrue();
            assertThat(side.filter().bytes().mismatch(filter.bytes())).isEqualTo(-1);
            assertThat(side.pageChecksums()).containsExactly(7);
        }
    }
}
