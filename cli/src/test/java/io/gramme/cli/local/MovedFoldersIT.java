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
    Path dir;

    @Test
    @EnabledOnOs(OS.LINUX)
    void aCopyDoesNotClaimTheOriginalsProcess() throws IOException {
        Path original = Files.createDirectories(dir.resolve("n1"));
        Path copy = Files.createDirectories(dir.resolve("copy"));
        Process process =
                new ProcessBuilder("sleep", "600").directory(original.toFile()).start();
        try {
            new LocalNode(1, original, 7070).managedDirectory().writePidFile(process.toHandle());
            Files.copy(original.resolve("pid"), copy.resolve("pid"));
            assertThat(new LocalNode(1, original, 7070).process()).isPresent();
            assertThat(new LocalNode(1, copy, 7070).process()).isEmpty();
            Path moved = Files.move(original, dir.resolve("moved"));
            assertThat(new LocalNode(1, moved, 7070).process())
                    .as("moved while it runs")
                    .isPresent();
        } finally {
            process.destroyForcibly();
        }
    }

    /** The JVM does this during startup, and for longer on a busy machine. */
    @Test
    void aProcessThatBrieflyChangesDirectoryIsStillRunning() throws IOException {
        ManagedNodeDirectory node = new ManagedNodeDirectory(Files.createDirectories(dir.resolve("n1")));
        Process process =
                new ProcessBuilder("sleep", "600").directory(dir.toFile()).start();
        try {
            node.writePidFile(process.toHandle());
            assertThat(node.process()).isPresent();
        } finally {
            process.destroyForcibly();
        }
    }
}
