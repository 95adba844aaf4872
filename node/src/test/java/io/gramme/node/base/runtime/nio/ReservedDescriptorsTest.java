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
        ReservedDescriptors spares = new ReservedDescriptors(directory);
        int full = spares.count();
        int[] tries = {0};
        String opened = spares.opened(() -> {
            if (++tries[0] < 4) {
                throw new FileSystemException("x", null, "Zu viele offene Dateien");
            }
            assertThat(spares.count()).isEqualTo(full - 3);
            return "open";
        });
        assertThat(opened).isEqualTo("open");
        assertThat(spares.count()).isEqualTo(full);
    }

    @Test
    void propagatesErrorsThatAFreeDescriptorDoesNotFix() {
        ReservedDescriptors spares = new ReservedDescriptors(directory);
        assertThatThrownBy(() -> spares.opened(() -> {
                    throw new IOException("Input/output error");
                }))
                .hasMessage("Input/output error");
        int[] tries = {0};
        assertThatThrownBy(() -> spares.opened(() -> {
                    tries[0]++;
                    throw new NoSuchFileException("x");
                }))
                .isInstanceOf(NoSuchFileException.class);
        assertThat(tries[0]).isOne();
    }
}
