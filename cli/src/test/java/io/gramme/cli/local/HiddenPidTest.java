package io.gramme.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.command.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A local node counts as stopped only if it is known to have no process. */
class HiddenPidTest {
    @TempDir
    Path directory;

    @Test
    void anUnreadablePidFileDoesNotMeanThatTheNodeIsStopped() throws Exception {
        LocalNode node = new LocalNode(1, directory, 27900);
        assertThat(node.process()).isEmpty();
        Files.createSymbolicLink(directory.resolve("pid"), Path.of("pid"));
        assertThatThrownBy(node::process).isInstanceOf(CommandFailure.class).hasMessageContaining("pid");
    }
}
