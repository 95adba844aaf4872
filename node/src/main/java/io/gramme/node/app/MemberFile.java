package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.logging.Logging;
import io.gramme.node.cluster.topology.BootstrapGuard.FormerMembership;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records outside the data directory that a node belongs to a cluster, so that the fact survives the loss of that
 * directory. The file has one {@code key value} pair per line: {@code name} (of the cluster), {@code id}, {@code data}
 * (the data directory) and a {@code peer} for each of up to 16 other members. Its methods block, and one thread uses it
 * at a time.
 */
final class MemberFile {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme");
    private static final int MAX_PEERS = 16;

    private final GrammeConfig config;
    private final Path file;
    private String lastWritten = "";
    private boolean failureLogged;

    private MemberFile(GrammeConfig config, Path file) {
        this.config = config;
        this.file = file.toAbsolutePath().normalize();
    }

    /** Returns the node's file; empty if it has neither {@code bootstrap.memberFile} nor a configuration file. */
    static Optional<MemberFile> of(GrammeConfig config, Optional<Path> configFile) {
        return config.bootstrap()
                .memberFile()
                .map(Path::of)
                .or(() ->
                        configFile.map(path -> path.resolveSibling(config.node().name() + ".member")))
                .map(path -> new MemberFile(config, path));
    }

    /** Returns the recorded membership, or {@code null}. A file that cannot be read still proves a membership. */
    @Nullable
    FormerMembership read() {
        if (!Files.exists(file)) {
            return null;
        }
        List<PeerAddress> peers = new ArrayList<>();
        try {
            List<String> lines =
                    Main.readText(file.toString()).lines().map(String::strip).toList();
            values(lines, "peer").forEach(peer -> peers.add(PeerAddress.parse(peer)));
            // The same configuration may start unrelated single nodes on other data directories.
            boolean otherDataDirectory = peers.isEmpty() && differs(lines, "data", dataDirectory());
            if (otherDataDirectory || differs(lines, "name", config.cluster().name())) {
                return null;
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(Logging.SETUP, "{} cannot be read: {}", file, e.toString());
        }
        return new FormerMembership(file.toString(), peers);
    }

    private static List<String> values(List<String> lines, String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key + " "))
                .map(line -> line.substring(key.length()).strip())
                .toList();
    }

    private static boolean differs(List<String> lines, String key, String value) {
        return values(lines, key).stream().anyMatch(recorded -> !recorded.equals(value));
    }

    private String dataDirectory() {
        return Path.of(config.node().dataDir()).toAbsolutePath().normalize().toString();
    }

    /** Keeps the file up to date with the node's ring. Call on the control loop. */
    void follow(Node node, Executor background) {
        NodeId self = node.membership().self();
        node.views(0).onChange((before, after) -> {
            Ring ring = after.ring();
            if (ring != null && !before.epoch().equals(after.epoch())) {
                background.execute(() -> write(ring, self));
            }
        });
    }

    /** Records the membership if it has changed. A failure is logged once and does not stop the node. */
    void write(Ring ring, NodeId self) {
        StringBuilder text = new StringBuilder()
                .append("# Written by Gramme. While this file exists, the node does not bootstrap a new cluster\n")
                .append("# on an empty data directory, unless you run gramme cluster bootstrap.\n")
                .append("name ")
                .append(config.cluster().name())
                .append("\nid ")
                .append(ring.shape().cluster())
                .append("\ndata ")
                .append(dataDirectory())
                .append('\n');
        ring.members().active().stream()
                .filter(member -> !member.id().equals(self))
                .sorted(Comparator.comparing(member -> !ring.isLocal(member.index())))
                .limit(MAX_PEERS)
                .forEach(member ->
                        text.append("peer ").append(member.addresses().peer()).append('\n'));
        try {
            if (!lastWritten.contentEquals(text)) {
                replace(text.toString());
                lastWritten = text.toString();
            }
        } catch (IOException fault) {
            logOnce(fault);
        }
    }

    private void replace(String text) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        try (FileChannel channel = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel directory = FileChannel.open(file.resolveSibling("."), StandardOpenOption.READ)) {
            directory.force(true);
        }
    }

    /** A read-only configuration directory is normal in containers, so only a configured path deserves a warning. */
    private void logOnce(IOException fault) {
        if (!failureLogged) {
            failureLogged = true;
            String message = "cannot record this node's membership in {} ({}); set bootstrap.memberFile to a writable"
                    + " path outside the data disk, so that the node cannot bootstrap again after losing its data";
            if (config.bootstrap().memberFile().isPresent()) {
                LOG.warn(Logging.SETUP, message, file, fault.toString());
            } else {
                LOG.info(message, file, fault.toString());
            }
        }
    }
}
