package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * An entry in a snapshot's file list.
 *
 * @param path the path in the snapshot, and in a data directory restored from it
 * @param bytes the file's length
 * @param checksum the CRC32C of its content
 */
record SnapshotFile(String path, long bytes, int checksum) {
    /** The name of the file list, whose presence marks a directory as a snapshot. */
    static final String LIST_FILE = "SNAPSHOT";

    /** The same list as in format 1. The number keeps a release that cannot read packed segments from using it. */
    private static final int PACKED_FORMAT = 2;

    private static final int BLOCK_BYTES = 1 << 20;

    /** Receives a file's content in blocks. */
    @FunctionalInterface
    interface Sink {
        void accept(ByteBuffer block) throws IOException;
    }

    /** Reads a whole file, passing each block to the sink, and returns its entry under the name {@code path}. */
    static SnapshotFile read(Files files, String from, String path, Sink sink) throws IOException {
        CRC32C crc = new CRC32C();
        long position = 0;
        try (Files.ReadFile file = files.open(from)) {
            ByteBuffer block = ByteBuffer.allocate((int) Math.min(BLOCK_BYTES, Math.max(1, file.size())));
            while (file.read(position, block.clear()) > 0) {
                block.flip();
                position += block.remaining();
                crc.update(block.duplicate());
                sink.accept(block);
            }
        }
        return new SnapshotFile(path, position, (int) crc.getValue());
    }

    static void writeList(Files files, String directory, List<SnapshotFile> list, boolean mayBePacked)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(mayBePacked ? PACKED_FORMAT : Manifest.FORMAT);
            out.writeInt(list.size());
            for (SnapshotFile file : list) {
                out.writeUTF(file.path);
                out.writeLong(file.bytes);
                out.writeInt(file.checksum);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        new DurableCell(files, directory, LIST_FILE).write(bytes.toByteArray());
    }

    static List<SnapshotFile> readList(Files files, String directory) throws IOException {
        byte[] payload = new DurableCell(files, directory, LIST_FILE)
                .read()
                .orElseThrow(() -> new IOException((directory.isEmpty() ? "the snapshot's directory" : directory)
                        + " holds no complete snapshot; name the directory of one node's part"));
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(payload));
        int format = in.readInt();
        if (format != Manifest.FORMAT && format != PACKED_FORMAT) {
            throw new Manifest.NewerFormat(format);
        }
        List<SnapshotFile> list = new ArrayList<>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            list.add(new SnapshotFile(in.readUTF(), in.readLong(), in.readInt()));
        }
        return list;
    }
}
