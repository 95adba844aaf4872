package io.gramme.node.app;

import io.gramme.node.base.logging.Logging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes obsolete files that earlier releases left in a data directory. */
final class ObsoleteFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ObsoleteFiles.class);

    /** Release 0.1 ran a small cluster in this directory to warm up the JIT compiler. */
    private static final String WARM_UP_DIRECTORY = "rehearsal";

    private ObsoleteFiles() {}

    /** Removes the obsolete files. A failure only wastes disk space, so it is logged as a warning. */
    static void clear(Path dataDirectory) {
        Path directory = dataDirectory.resolve(WARM_UP_DIRECTORY);
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> entries = Files.walk(directory)) {
            List<Path> paths = entries.sorted(Comparator.reverseOrder()).toList();
            for (Path path : paths) {
                Files.deleteIfExists(path);
            }
            LOG.info("removed {}, which an earlier release left behind", directory);
        } catch (IOException fault) {
            LOG.warn(
                    Logging.SETUP,
                    "cannot remove {}, which an earlier release left behind: {}; remove it manually",
                    directory,
                    fault.toString());
        }
    }
}
