package io.gramme.backup.format;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Turns content into a block and back. A block is gzipped, and then encrypted for its object's name and its offset. */
final class Encoding {
    static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private static final int BUFFER_BYTES = 1 << 16;

    private Encoding() {}

    static byte[] encode(BackupKey key, byte[] content, String object, long offset) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed, BUFFER_BYTES)) {
            out.write(content);
        }
        return key.encrypt(compressed.toByteArray(), place(object, offset));
    }

    static byte[] decode(BackupKey key, byte[] block, String object, long offset) throws IOException {
        byte[] compressed = key.decrypt(block, place(object, offset), object);
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed), block.length)) {
            return in.readAllBytes();
        }
    }

    private static String place(String object, long offset) {
        return object + "@" + offset;
    }
}
