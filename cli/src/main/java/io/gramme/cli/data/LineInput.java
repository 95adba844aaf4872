package io.gramme.cli.data;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.common.text.TextDecoding;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads lines in any encoding that {@link TextDecoding} supports, with any line ending. Unlike a {@code Reader}, it
 * tracks the byte offset after each line.
 */
public final class LineInput implements Closeable {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int EOF = -1;

    private final InputStream in;
    private final Charset charset;
    private long offset;
    private long lineNumber;

    /**
     * Opens the input at a resume position.
     *
     * @param in positioned at the start of the text
     * @param startOffset the offset of the first line to return
     * @param precedingLines the number of lines before that offset
     */
    public LineInput(InputStream in, long startOffset, long precedingLines) throws IOException {
        this.in = new BufferedInputStream(in, BUFFER_BYTES);
        this.in.mark(2);
        this.charset = TextDecoding.detectCharset(this.in.readNBytes(2));
        this.in.reset();
        this.in.skipNBytes(startOffset);
        this.offset = startOffset;
        this.lineNumber = precedingLines;
    }

    /**
     * Returns the next line without its terminator, or {@code null} at the end of the input.
     *
     * @throws CommandFailure if the line is not valid in the detected encoding
     */
    public @Nullable String next() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int codeUnit = readCodeUnit();
        if (codeUnit == EOF) {
            return null;
        }
        lineNumber++;
        for (; codeUnit != EOF && codeUnit != '\n'; codeUnit = readCodeUnit()) {
            if (codeUnit == '\r') {
                skipNewline();
                break;
            }
            appendCodeUnit(line, codeUnit);
        }
        try {
            return TextDecoding.decode(line.toByteArray(), charset, lineNumber);
        } catch (IOException undecodable) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    String.valueOf(undecodable.getMessage()),
                    "for many Windows files, this converts them: iconv -f WINDOWS-1252 -t UTF-8 FILE");
        }
    }

    /** Reads one code unit: one byte in UTF-8, two in UTF-16. */
    private int readCodeUnit() throws IOException {
        int first = in.read();
        if (first < 0 || charset.equals(StandardCharsets.UTF_8)) {
            offset += first < 0 ? 0 : 1;
            return first;
        }
        int second = in.read();
        offset += second < 0 ? 1 : 2;
        if (second < 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR, "the file ends in the middle of a character, at line " + lineNumber);
        }
        return charset.equals(StandardCharsets.UTF_16LE) ? second << 8 | first : first << 8 | second;
    }

    private void appendCodeUnit(ByteArrayOutputStream line, int codeUnit) {
        if (charset.equals(StandardCharsets.UTF_8)) {
            line.write(codeUnit);
        } else {
            boolean littleEndian = charset.equals(StandardCharsets.UTF_16LE);
            line.write(littleEndian ? codeUnit : codeUnit >> 8);
            line.write(littleEndian ? codeUnit >> 8 : codeUnit);
        }
    }

    private void skipNewline() throws IOException {
        in.mark(2);
        long markedOffset = offset;
        if (readCodeUnit() != '\n') {
            in.reset();
            offset = markedOffset;
        }
    }

    /** The byte offset after the line that {@link #next} returned last. */
    public long offset() {
        return offset;
    }

    /** The one-based number of the line that {@link #next} returned last. */
    public long lineNumber() {
        return lineNumber;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
