package io.gramme.node.app;

import com.sun.management.UnixOperatingSystemMXBean;
import io.gramme.node.base.logging.Logging;
import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the process's file descriptor limit, so that idle connections cannot starve the store.
 *
 * @param limit the maximum number of open files and sockets
 * @param open the number currently open; negative if none was left to count them
 */
record OpenFiles(long limit, long open) {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme");

    /** Reserved for new segments, new sorted runs and outgoing peer connections. */
    private static final int RESERVED = 64;

    private static final int MIN_FREE = 4;
    private static final int MIN_AVAILABLE = 32;
    private static final int MAX_ADMIN_CONNECTIONS = 256;
    private static final int MAX_PEER_CONNECTIONS = 1 << 14;

    /**
     * The limits on concurrent connections.
     *
     * @param clients the limit for the data port
     * @param admin the limit for the admin port
     * @param peers the limit for incoming peer connections
     */
    record ConnectionLimits(int clients, int admin, int peers) {}

    /** Returns this process's current usage; unlimited if the system reports no limit. */
    static OpenFiles current() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        return system instanceof UnixOperatingSystemMXBean unix && unix.getMaxFileDescriptorCount() > 0
                ? new OpenFiles(unix.getMaxFileDescriptorCount(), countOpen(unix))
                : new OpenFiles(Long.MAX_VALUE, 0);
    }

    /** Counting needs a descriptor too. Without one, Linux JDKs throw and others return -1. */
    private static long countOpen(UnixOperatingSystemMXBean system) {
        try {
            return system.getOpenFileDescriptorCount();
        } catch (InternalError noDescriptor) {
            return -1;
        }
    }

    /**
     * Divides the remaining descriptors among the ports.
     *
     * @param storeFiles the number of the store's files, all of which may be open at the same time
     * @param maxClients the value of {@code limits.connections}
     * @throws IOException if the limit is too low to run a node; the message gives the remedy
     */
    ConnectionLimits allocate(long storeFiles, int maxClients) throws IOException {
        long available = limit - open - storeFiles - RESERVED;
        if (available < MIN_AVAILABLE) {
            throw new IOException("the open file limit of this process is " + limit + ", but it needs at least "
                    + (limit - available + MIN_AVAILABLE) + ": " + remedy());
        }
        int admin = (int) Math.min(MAX_ADMIN_CONNECTIONS, available / 8);
        int peers = (int) Math.min(MAX_PEER_CONNECTIONS, available / 4);
        // Leave room for 50% more, which are accepted briefly to receive an overload error.
        long clients = (available - admin - peers) / 3 * 2;
        return new ConnectionLimits((int) Math.min(maxClients, clients), admin, peers);
    }

    /** Divides this process's descriptors, and logs a warning if fewer clients fit than {@code maxClients}. */
    static ConnectionLimits connectionLimits(Path directory, int maxClients) throws IOException {
        ConnectionLimits limits = current().allocate(countStoreFiles(directory), maxClients);
        if (limits.clients() < maxClients) {
            LOG.warn(
                    Logging.SETUP,
                    "limits.connections is {}, but the open file limit is {}: accepting at most {} client connections;"
                            + " {}",
                    maxClients,
                    current().limit(),
                    limits.clients(),
                    remedy());
        }
        return limits;
    }

    /** Returns instructions for raising the limit. */
    static String remedy() {
        return "raise the limit with ulimit -n 65536 before the start, or LimitNOFILE=65536 in the systemd unit";
    }

    /** Returns the number of files that the store in a directory may have open at the same time. */
    static long countStoreFiles(Path directory) throws IOException {
        long files = 0;
        for (String subdirectory : List.of(SegmentFile.DIRECTORY, "index")) {
            Path path = directory.resolve(subdirectory);
            if (Files.isDirectory(path)) {
                try (Stream<Path> entries = Files.walk(path)) {
                    files += entries.count();
                }
            }
        }
        return files;
    }

    /** Prefixes an error message if descriptors are exhausted, so that the disk is not blamed. */
    String explain(String message) {
        boolean exhausted = limit < Long.MAX_VALUE && (open < 0 || limit - open < MIN_FREE);
        return exhausted
                ? "this process has reached its limit of " + limit + " open files: " + remedy() + "; original error: "
                        + message
                : message;
    }
}
