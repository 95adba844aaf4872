package io.gramme.node.base.runtime.nio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReservedDescriptorsTest {
    @TempDir
    Path directory;

    @Test
    void releasesAReservedDescriptorWhenNoneIsFree() throws IOException {
        ReservedDescriptors reserve = new ReservedDescriptors(directory);
        int initialCount = reserve.count();
        int[] attempts = {0};
        String opened = reserve.openWithReserve(() -> {
            if (++attempts[0] < 4) {
                throw new FileSystemException("x", null, "Zu viele offene Dateien");
            }
            assertThat(reserve.count()).isEqualTo(initialCount - 3);
            return "open";
        });
        assertThat(opened).isEqualTo("open");
        assertThat(reserve.count()).isEqualTo(initialCount);
    }

    @Test
    void propagatesErrorsThatAFreeDescriptorDoesNotFix() {
        ReservedDescriptors reserve = new ReservedDescriptors(directory);
        assertThatThrownBy(() -> reserve.openWithReserve(() -> {
                    throw new IOException("Input/output error");
                }))
                .hasMessage("Input/output error");
        int[] attempts = {0};
        assertThatThrownBy(() -> reserve.openWithReserve(() -> {
                    attempts[0]++;
                    throw new NoSuchFileException("x");
                }))
                .isInstanceOf(NoSuchFileException.class);
        assertThat(attempts[0]).isOne();
    }
}
