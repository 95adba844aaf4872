package io.gramme.node.api.http.exchange;

import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A request body in UTF-8 or UTF-16, read as text without a decoded copy. Offsets count bytes. */
final class BodyText {
    private final byte[] bytes;
    private final Charset charset;
    private final ByteBuffer units;
    /** The size of a code unit, and so of an ASCII character. */
    final int unitBytes;

    BodyText(byte[] bytes) {
        this.bytes = bytes;
        this.charset = TextDecoding.detectCharset(bytes);
        this.unitBytes = charset.equals(StandardCharsets.UTF_8) ? 1 : 2;
        this.units = ByteBuffer.wrap(bytes)
                .order(charset.equals(StandardCharsets.UTF_16LE) ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
    }

    /** The offset after the byte order mark, if there is one. */
    int start() {
        byte[] mark = "\ufeff".getBytes(charset);
        return Arrays.equals(bytes, 0, Math.min(mark.length, bytes.length), mark, 0, mark.length) ? mark.length : 0;
    }

    int end() {
        return bytes.length;
    }

    /** Returns a code unit, or 0 beyond the end. */
    char unitAt(int offset) {
        if (offset + unitBytes > bytes.length) {
            return 0;
        }
        return unitBytes == 1 ? (char) (bytes[offset] & 0xff) : units.getChar(offset);
    }

    String string(int from, int to) {
        return new String(bytes, from, to - from, charset);
    }

    byte[] utf8(int from, int to) {
        return unitBytes == 1
                ? Arrays.copyOfRange(bytes, from, to)
                : string(from, to).getBytes(StandardCharsets.UTF_8);
    }

    /** Decodes a range for a parser, and converts that parser's character offsets to the body's offsets. */
    final class RangeReader extends Reader {
        private final CharsetDecoder decoder = charset.newDecoder();
        private final ByteBuffer remaining;
        private int byteOffset;
        private int charOffset;

        /** The decoded characters that took one byte each, before the first that took more. */
        private int narrowChars;

        private boolean isNarrow = true;

        RangeReader(int from, int to) {
            this.remaining = ByteBuffer.wrap(bytes, from, to - from);
            this.byteOffset = from;
        }

        @Override
        public int read(char[] into, int offset, int length) throws IOException {
            if (!remaining.hasRemaining()) {
                return -1;
            }
            int bytesBefore = remaining.remaining();
            CharBuffer out = CharBuffer.wrap(into, offset, length);
            if (decoder.decode(remaining, out, true).isError()) {
                int line = 1;
                for (int at = 0; at < remaining.position(); at += unitBytes) {
                    line += unitAt(at) == '\n' ? 1 : 0;
                }
                throw new IOException("line " + line + " is not valid " + charset + "; save the text as UTF-8");
            }
            int count = out.position() - offset;
            isNarrow &= count == bytesBefore - remaining.remaining();
            narrowChars += isNarrow ? count : 0;
            return count;
        }

        /** The arguments of successive calls must not decrease. */
        int byteOffsetOf(long character) {
            int skipped = (int) Math.max(0, Math.min(character, narrowChars) - charOffset);
            byteOffset += skipped;
            charOffset += skipped;
            while (charOffset < character) {
                int lead = bytes[byteOffset] & 0xff;
                int size = unitBytes == 2 ? 2 : lead < 0x80 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
                byteOffset += size;
                charOffset += size == 4 ? 2 : 1;
            }
            return byteOffset;
        }

        @Override
        public void close() {}
    }
}
