package io.gramme.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Which process belongs to a node's directory after the directory is copied or moved. */
class MovedFoldersIT {
    @TempDir
    Path folder;

    @Test
    @EnabledOnOs(OS.LINUX)
    void aCopyDoesNotTakeTheOriginalsProcessForItsOwn() throws IOException {
        Path original = Files.createDirectories(folder.resolve("n1"));
        Path copy = Files.createDirectories(folder.resolve("copy"));
        Process process =
                new ProcessBuilder("sleep", "600").directory(original.toFile()).start();
        try {
            new LocalNode(1, original, 7070).folder().remember(process.toHandle());
            Files.copy(original.resolve("pid"), copy.resolve("pid"));
            assertThat(new LocalNode(1, original, 7070).process()).isPresent();
            assertThat(new LocalNode(1, copy, 7070).process()).isEmpty();
            Path moved = Files.move(original, folder.resolve("moved"));
            assertThat(new LocalNode(1, moved, 7070).process())
                    .as("moved while it runs")
                    .isPresent();
        } finally {
            process.destroyForcibly();
        }
    }

    /** As Java is while it starts, and longer on a busy machine. */
    @Test
    void aProcessThatIsInAnotherFolderForAMomentHasNotEnded() throws IOException {
        ManagedNodeDirectory node = new ManagedNodeDirectory(Files.createDirectories(folder.resolve("n1")));
        Process process =
                new ProcessBuilder("sleep", "600").directory(folder.toFile()).start();
        try {
            node.remember(process.toHandle());
            assertThat(node.process()).isPresent();
        } finally {
            process.destroyForcibly();
        }
    }
}
