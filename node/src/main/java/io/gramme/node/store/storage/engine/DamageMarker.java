package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;

/**
 * The file that exists from a replay that skips damage until the node has recorded the consequences. A later start
 * cannot be relied on to find the same damage, because recovery replaces the manifest. The file is empty, so that it
 * fits on a full disk. Its methods block on disk I/O.
 */
final class DamageMarker {
    private static final String NAME = "DAMAGED";

    private DamageMarker() {}

    static boolean exists(Files files) throws IOException {
        return files.exists(NAME);
    }

    static void write(Files files) throws IOException {
        if (!exists(files)) {
            try (Files.AppendFile file = files.create(NAME)) {
                file.force();
            }
        }
        files.forceDirectory("");
    }

    static void delete(Files files) throws IOException {
        if (exists(files)) {
            files.delete(NAME);
            files.forceDirectory("");
        }
    }
}
