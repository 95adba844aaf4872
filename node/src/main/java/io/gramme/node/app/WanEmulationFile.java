package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.wire.EmulatedWan;
import io.gramme.node.cluster.transport.wire.WanLayout;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the file that {@code regions.emulation} names. Thread-safe. */
final class WanEmulationFile {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.transport");

    /** {@code gramme local cut} waits for several of these intervals. */
    private static final long POLL_INTERVAL_MILLIS = 100;

    private final Path file;
    private volatile WanLayout layout;

    private WanEmulationFile(Path file) throws IOException {
        this.file = file;
        this.layout = read();
    }

    /**
     * Returns the emulation that the configuration specifies, or null.
     *
     * @param reader runs the periodic reads of the file
     * @throws IOException if the file cannot be read; the message is for the operator
     */
    static @Nullable EmulatedWan open(GrammeConfig config, Timers timers, Executor reader) throws IOException {
        if (config.regions().emulation().isEmpty()) {
            return null;
        }
        WanEmulationFile wan = new WanEmulationFile(Path.of(config.node().dataDir())
                .resolve(config.regions().emulation().get())
                .normalize());
        wan.schedulePoll(timers, reader);
        return new EmulatedWan(config.listen().peer().port(), () -> wan.layout);
    }

    private void schedulePoll(Timers timers, Executor reader) {
        timers.schedule(
                POLL_INTERVAL_MILLIS,
                () -> reader.execute(() -> {
                    try {
                        layout = read();
                    } catch (IOException e) {
                        LOG.debug("keeping the previous emulated network: {}", e.getMessage());
                    }
                    schedulePoll(timers, reader);
                }));
    }

    private WanLayout read() throws IOException {
        try {
            Properties properties = new Properties();
            properties.load(new StringReader(Main.readText(file.toString())));
            return WanLayout.of(properties);
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("regions.emulation: " + file + " is missing or invalid: " + e, e);
        }
    }
}
