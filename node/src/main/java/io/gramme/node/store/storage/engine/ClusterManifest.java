package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Lists the parts of a cluster snapshot. Every part stores a copy beside its file list, so each snapshot directory
 * identifies the snapshot that it belongs to.
 *
 * @param id the same in all parts, and unique among snapshots
 * @param node the node that took this part
 * @param takenMillis the wall-clock time of the snapshot
 * @param parts one per ring member
 */
public record ClusterManifest(String id, String node, long takenMillis, List<Part> parts) {
    private static final String FILE = "CLUSTER";
    private static final int FORMAT = 1;
    private static final int MAX_PARTS = 4096;

    /**
     * One member's part.
     *
     * @param node the member's name in the ring
     * @param problem the reason why the part is missing or inconsistent with the others; empty if it is complete
     */
    public record Part(String node, String problem) {
        public boolean isComplete() {
            return problem.isEmpty();
        }
    }

    public ClusterManifest {
        parts = List.copyOf(parts);
    }

    /** Lists the members without a complete part, each with the reason. */
    public String describeMissing() {
        return parts.stream()
                .filter(part -> !part.isComplete())
                .map(part -> part.node + " (" + part.problem + ")")
                .collect(Collectors.joining(", "));
    }

    /** Whether every member's part is complete. */
    public boolean isComplete() {
        return !parts.isEmpty() && parts.stream().allMatch(Part::isComplete);
    }

    void write(Files files, String directory) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(FORMAT);
            out.writeUTF(id);
            out.writeUTF(node);
            out.writeLong(takenMillis);
            out.writeInt(parts.size());
            for (Part part : parts) {
                out.writeUTF(part.node);
                out.writeUTF(part.problem);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        new DurableCell(files, directory, FILE).write(bytes.toByteArray());
    }

    /**
     * Reads the cluster manifest of a snapshot directory.
     *
     * @return empty if the directory is not part of a cluster snapshot
     * @throws IOException if the manifest cannot be read
     */
    public static Optional<ClusterManifest> read(Files files, String directory) throws IOException {
        Optional<byte[]> bytes = new DurableCell(files, directory, FILE).read();
        if (bytes.isEmpty()) {
            return Optional.empty();
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.get()));
        int format = in.readInt();
        if (format != FORMAT) {
            throw new Manifest.NewerFormat(format);
        }
        String id = in.readUTF();
        String node = in.readUTF();
        long takenMillis = in.readLong();
        int count = in.readInt();
        if (count < 0 || count > MAX_PARTS) {
            throw new IOException(directory + "/" + FILE + " lists " + count + " parts");
        }
        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            parts.add(new Part(in.readUTF(), in.readUTF()));
        }
        return Optional.of(new ClusterManifest(id, node, takenMillis, parts));
    }
}
