package io.gramme.common.bytes;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;

/**
 * Strictly decodes the output of {@link ByteSink} from untrusted input. It checks every length before it allocates, and
 * rejects overlong varints and invalid UTF-8.
 *
 * @param <X> the exception by which the caller's format reports malformed input
 */
public class ByteReader<X extends Exception> {
    private final byte[] bytes;
    private final int end;
    private final Function<String, X> malformed;
    private int position;

    /** Reads a whole array; {@code malformed} creates the exception from a description of the problem. */
    public ByteReader(byte[] bytes, Function<String, X> malformed) {
        this(bytes, 0, bytes.length, malformed);
    }

    /** Reads from offset {@code from} up to, but not including, {@code end}. */
    public ByteReader(byte[] bytes, int from, int end, Function<String, X> malformed) {
        this.bytes = bytes;
        this.position = from;
        this.end = end;
        this.malformed = malformed;
    }

    public final int remaining() {
        return end - position;
    }

    /** Reads one unsigned byte. */
    public final int fixed8() throws X {
        requireBytes(1);
        return bytes[position++] & 0xff;
    }

    public final long varint() throws X {
        return varint(Long.MAX_VALUE);
    }

    /** Reads a varint and rejects values above {@code max}. */
    public final long varint(long max) throws X {
        // Most numbers have one byte, and this part is small enough to be inlined.
        if (position < end && bytes[position] >= 0 && bytes[position] <= max) {
            return bytes[position++];
        }
        return longVarint(max);
    }

    private long longVarint(long max) throws X {
        long value = 0;
        int start = position;
        for (int shift = 0; shift < 63; shift += 7) {
            int next = fixed8();
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                if (next == 0 && shift > 0) {
                    throw malformed.apply("overlong number at byte " + start);
                }
                if (value > max) {
                    throw malformed.apply("number " + value + " at byte " + start + ", at most " + max);
                }
                return value;
            }
        }
        throw malformed.apply("number of more than 63 bits at byte " + start);
    }

    /** Reads a varint of at most {@code max}, as an int. */
    public final int boundedInt(int max) throws X {
        return (int) varint(max);
    }

    /** Reads a count of elements of at least {@code bytesEach} bytes, and checks that they fit in the rest. */
    public final int readCount(int bytesEach) throws X {
        return boundedInt(remaining() / bytesEach);
    }

    /** As {@link #readCount(int)}, for at most {@code max} elements. */
    public final int readCount(int max, int bytesEach) throws X {
        return boundedInt(Math.min(max, remaining() / bytesEach));
    }

    /** Reads two bytes as an unsigned number. */
    public final int fixed16() throws X {
        return fixed8() << 8 | fixed8();
    }

    public final int fixed32() throws X {
        return fixed16() << 16 | fixed16();
    }

    public final long fixed64() throws X {
        requireBytes(8);
        position += 8;
        return (long) ByteSink.LONG.get(bytes, position - 8);
    }

    /** Skips bytes and returns the array offset of the first, so that the caller can use them without a copy. */
    public final int skip(int length) throws X {
        if (length < 0) {
            throw malformed.apply("negative length " + length + " before byte " + position);
        }
        requireBytes(length);
        position += length;
        return position - length;
    }

    /** Reads a copy of the next bytes. */
    public final byte[] array(int length) throws X {
        int start = skip(length);
        return Arrays.copyOfRange(bytes, start, position);
    }

    /** Reads a varint length, then that many bytes of UTF-8. */
    public final String text(int maxBytes) throws X {
        return utf8(readCount(maxBytes, 1));
    }

    /** Reads {@code length} bytes of UTF-8. */
    public final String utf8(int length) throws X {
        int start = skip(length);
        String text = new String(bytes, start, length, StandardCharsets.UTF_8);
        // This fast decoder turns invalid input into U+FFFD, so only text with that character needs the strict one.
        if (text.indexOf('\ufffd') >= 0) {
            try {
                StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, start, length));
            } catch (CharacterCodingException e) {
                throw malformed.apply("text at byte " + start + " is not UTF-8");
            }
        }
        return text;
    }

    /** Checks that all input has been read. */
    public final void requireEnd() throws X {
        if (position != end) {
            throw malformed.apply(remaining() + " bytes after the end at byte " + position);
        }
    }

    private void requireBytes(int count) throws X {
        if (count > end - position) {
            throw truncated(count);
        }
    }

    /** Separate from {@link #requireBytes}, which must stay small enough to be inlined. */
    private X truncated(int count) {
        return malformed.apply("cut off at byte " + position + ": " + count + " more needed, " + remaining() + " left");
    }
}
