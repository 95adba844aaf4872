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
    Path top;

    @Test
    void theNameOfEachNewDirectoryIsForcedInItsParent() throws IOException {
        List<Path> forced = new ArrayList<>();
        Directories.make(top.resolve("a/b/c"), forced::add);
        assertThat(top.resolve("a/b/c")).isDirectory();
        assertThat(forced).containsExactly(top, top.resolve("a"), top.resolve("a/b"));
        forced.clear();
        Directories.make(top.resolve("a/b/c"), forced::add);
        assertThat(forced).isEmpty();
        Directories.make(top.resolve("a/b/d"), forced::add);
        assertThat(forced).containsExactly(top.resolve("a/b"));
    }

    @Test
    void anUnreadableParentDoesNotPreventStartup() throws IOException {
        Directories.make(top.resolve("a"), parent -> {
            throw new AccessDeniedException(parent.toString());
        });
        assertThat(top.resolve("a")).isDirectory();
    }
}
