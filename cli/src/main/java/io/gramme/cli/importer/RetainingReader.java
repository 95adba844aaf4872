package io.gramme.cli.importer;

import java.io.IOException;
import java.io.Reader;
import java.util.Arrays;

/** Keeps the text that a parser has read, so that a record can be taken as it is, instead of token by token. */
final class RetainingReader extends Reader {
    private final Reader in;
    private char[] text = new char[1 << 14];
    private int length;

    /** The offset in the whole input of the first retained character. */
    private long firstOffset;

    private long neededOffset;

    RetainingReader(Reader in) {
        this.in = in;
    }

    /** Releases the text before an offset. */
    void keepFrom(long offset) {
        neededOffset = Math.max(neededOffset, offset);
    }

    /** The text from the offset of the last {@link #keepFrom}. */
    String until(long endOffset) {
        return new String(text, (int) (neededOffset - firstOffset), (int) (endOffset - neededOffset));
    }

    @Override
    public int read(char[] buffer, int offset, int maxCount) throws IOException {
        int count = in.read(buffer, offset, maxCount);
        if (length + count > text.length) {
            int released = (int) (neededOffset - firstOffset);
            length -= released;
            firstOffset = neededOffset;
            text = Arrays.copyOfRange(text, released, released + Math.max(1 << 14, length + length / 2 + count));
        }
        if (count > 0) {
            System.arraycopy(buffer, offset, text, length, count);
            length += count;
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
