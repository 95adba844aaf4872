package io.gramme.cli.command;

import io.gramme.backup.format.BackupKey;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A sequence of records in a temporary file, encrypted with a key that exists only in memory. Not thread-safe. */
public final class Spill implements Closeable {
    private static final int BLOCK_BYTES = 32 << 10;

    /** Created with the first full block, so that a small input loads no cipher. */
    private @Nullable BackupKey key;

    private ByteArrayOutputStream block = new ByteArrayOutputStream();
    private @Nullable ScratchFile file;
    private long fileBytes;

    /** Receives a record's fields, in the order in which they were added. */
    @FunctionalInterface
    public interface Reader {
        void accept(byte[][] fields) throws IOException;
    }

    public void add(byte[]... fields) throws IOException {
        DataOutputStream out = new DataOutputStream(block);
        out.writeByte(fields.length);
        for (byte[] field : fields) {
            out.writeInt(field.length);
            out.write(field);
        }
        if (block.size() >= BLOCK_BYTES) {
            byte[] plain = block.toByteArray();
            block = new ByteArrayOutputStream();
            key = key == null ? BackupKey.generate() : key;
            byte[] sealed = key.encrypt(plain, Long.toString(fileBytes));
            file = file == null ? new ScratchFile() : file;
            file.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, sealed.length), fileBytes);
            file.write(ByteBuffer.wrap(sealed), fileBytes + Integer.BYTES);
            fileBytes += Integer.BYTES + sealed.length;
        }
    }

    public void forEach(Reader reader) throws IOException {
        DataInputStream in = new DataInputStream(file == null ? InputStream.nullInputStream() : file.stream());
        for (long position = 0; key != null && position < fileBytes; ) {
            int length = in.readInt();
            byte[] plain = key.decrypt(in.readNBytes(length), Long.toString(position), "a temporary file");
            parse(ByteBuffer.wrap(plain), reader);
            position += Integer.BYTES + length;
        }
        parse(ByteBuffer.wrap(block.toByteArray()), reader);
    }

    private static void parse(ByteBuffer records, Reader reader) throws IOException {
        while (records.hasRemaining()) {
            byte[][] fields = new byte[records.get()][];
            for (int i = 0; i < fields.length; i++) {
                fields[i] = new byte[records.getInt()];
                records.get(fields[i]);
            }
            reader.accept(fields);
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
