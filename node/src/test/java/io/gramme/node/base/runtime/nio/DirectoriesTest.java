package io.gramme.node.base.runtime.nio;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoriesTest {
    @TempDir
    Path root;

    @Test
    void theNameOfEachNewDirectoryIsForcedInItsParent() throws IOException {
        List<Path> forced = new ArrayList<>();
        Directories.create(root.resolve("a/b/c"), forced::add);
        assertThat(root.resolve("a/b/c")).isDirectory();
        assertThat(forced).containsExactly(root, root.resolve("a"), root.resolve("a/b"));
        forced.clear();
        Directories.create(root.resolve("a/b/c"), forced::add);
        assertThat(forced).isEmpty();
        Directories.create(root.resolve("a/b/d"), forced::add);
        assertThat(forced).containsExactly(root.resolve("a/b"));
    }

    @Test
    void anUnreadableParentDoesNotPreventStartup() throws IOException {
        Directories.create(root.resolve("a"), parent -> {
            throw new AccessDeniedException(parent.toString());
        });
        assertThat(root.resolve("a")).isDirectory();
    }
}
