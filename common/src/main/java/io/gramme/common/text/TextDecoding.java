package io.gramme.common.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Decodes text as editors, shells and spreadsheets save it: UTF-8 with or without a byte-order mark, or UTF-16. Other
 * encodings cannot be distinguished reliably, so they are rejected rather than guessed.
 */
public final class TextDecoding {
    private static final char BYTE_ORDER_MARK = '\ufeff';

    private TextDecoding() {}

    /**
     * Decodes a whole file and removes any byte-order mark.
     *
     * @throws IOException if the bytes are invalid; the message gives the line and the remedy
     */
    public static String decode(byte[] bytes) throws IOException {
        return decode(bytes, detectCharset(bytes), 1);
    }

    /**
     * Decodes part of a file.
     *
     * @param charset the encoding that {@link #detectCharset} detected at the start of the file
     * @param firstLine the number of the part's first line
     * @throws IOException if the bytes are invalid; the message gives the line and the remedy
     */
    public static String decode(byte[] bytes, Charset charset, long firstLine) throws IOException {
        CharsetDecoder decoder = charset.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result = decoder.decode(ByteBuffer.wrap(bytes), out, true);
        String text = out.flip().toString();
        if (result.isError()) {
            long errorLine = firstLine + text.chars().filter(c -> c == '\n').count();
            throw new IOException("line " + errorLine + " is not valid " + charset + "; save the text as UTF-8");
        }
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }

    /**
     * Detects the encoding. A byte-order mark, or a zero byte in the first character (which is ASCII in configuration
     * and JSON), indicates UTF-16. Anything else is UTF-8.
     *
     * @param prefix at least the first two bytes, if the text is that long
     */
    public static Charset detectCharset(byte[] prefix) {
        if (prefix.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = prefix[0] & 0xff;
        int second = prefix[1] & 0xff;
        if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        boolean bigEndian = (first == 0xfe && second == 0xff) || (first == 0 && second != 0);
        return bigEndian ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }
}
