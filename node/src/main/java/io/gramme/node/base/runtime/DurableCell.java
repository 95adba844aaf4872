package io.gramme.node.base.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small file that is replaced atomically: after a crash it holds either the old or the new content. It is used for
 * manifests, boot counters, counter ranges, the ring register's promises and settings.
 *
 * <p>The format is big-endian: magic (4 bytes), payload length (4), CRC32C of length and payload (4), payload. A write
 * creates a temporary file, fsyncs it, renames it and fsyncs the directory.
 *
 * <p>Calls block on disk I/O. Not thread-safe.
 */
public final class DurableCell {
    private static final int MAGIC = 0x47524d43;
    private static final int HEADER_BYTES = 12;
    private static final int MAX_COPY_BYTES = 16 << 10;
    private static final String TEMP_SUFFIX = ".new";

    private final Files files;
    private final String directory;
    private final String path;

    /**
     * @param directory an existing directory, relative to the data directory
     * @param name the file's name inside it
     */
    public DurableCell(Files files, String directory, String name) {
        this.files = files;
        this.directory = directory;
        this.path = directory.isEmpty() ? name : directory + "/" + name;
    }

    /**
     * Reads the last payload written.
     *
     * @return empty if nothing was ever written
     * @throws DamagedCell if the file exists but its checksum is wrong
     * @throws IOException if the disk fails
     */
    public Optional<byte[]> read() throws IOException {
        if (!files.exists(path)) {
            return Optional.empty();
        }
        try (Files.ReadFile file = files.open(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(0, bytes);
            return Optional.of(payload(bytes.flip()));
        }
    }

    private byte[] payload(ByteBuffer bytes) throws DamagedCell {
        if (bytes.remaining() < HEADER_BYTES || bytes.getInt() != MAGIC) {
            throw new DamagedCell(path);
        }
        int length = bytes.getInt();
        int crc = bytes.getInt();
        if (length != bytes.remaining()) {
            throw new DamagedCell(path);
        }
        byte[] payload = new byte[length];
        bytes.get(payload);
        if (crc != checksum(payload)) {
            throw new DamagedCell(path);
        }
        return payload;
    }

    /**
     * Replaces the payload, which is durable when the call returns.
     *
     * @throws IOException if the disk fails. It is then unknown which payload is durable, so the node must stop instead
     *     of retrying
     */
    public void write(byte[] payload) throws IOException {
        String tempPath = path + TEMP_SUFFIX;
        if (files.exists(tempPath)) {
            files.delete(tempPath);
        }
        // A large payload is appended in place instead of being copied behind the header.
        int copiedBytes = Math.min(payload.length, MAX_COPY_BYTES);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + copiedBytes);
        bytes.putInt(MAGIC).putInt(payload.length).putInt(checksum(payload)).put(payload, 0, copiedBytes);
        try (Files.AppendFile file = files.create(tempPath)) {
            file.append(bytes.flip());
            if (copiedBytes < payload.length) {
                file.append(ByteBuffer.wrap(payload, copiedBytes, payload.length - copiedBytes));
            }
            file.force();
        }
        files.rename(tempPath, path);
        files.forceDirectory(directory);
    }

    private static int checksum(byte[] payload) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(4).putInt(payload.length).flip());
        crc.update(payload, 0, payload.length);
        return (int) crc.getValue();
    }

    /** The file's checksum is wrong. An atomic replacement cannot be torn, so this indicates disk corruption. */
    public static final class DamagedCell extends IOException {
        private static final long serialVersionUID = 1;

        DamagedCell(String path) {
            super(path + ": checksum does not match, the file is damaged");
        }
    }
}
