package io.gramme.cli.importer;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/** Decodes UTF-8, and each byte that is invalid in it as Windows-1252, or else as ISO 8859-1. */
final class MixedDecoder extends CharsetDecoder {
    private final CharsetDecoder strict = StandardCharsets.UTF_8.newDecoder();

    private MixedDecoder() {
        super(StandardCharsets.UTF_8, 1, 1);
    }

    /** Appends a line break, without which a last byte could pass for the start of a sequence. */
    static Reader read(InputStream in) {
        InputStream lineBreak = new ByteArrayInputStream(new byte[] {'\n'});
        return new InputStreamReader(new SequenceInputStream(in, lineBreak), new MixedDecoder());
    }

    @Override
    protected CoderResult decodeLoop(ByteBuffer in, CharBuffer out) {
        CoderResult result = strict.decode(in, out, false);
        for (; result.isError() && out.hasRemaining(); result = strict.decode(in, out, false)) {
            byte stray = in.get();
            char c = new String(new byte[] {stray}, ImportText.WINDOWS_1252).charAt(0);
            out.put(c == '\ufffd' ? (char) Byte.toUnsignedInt(stray) : c);
        }
        return result.isError() ? CoderResult.OVERFLOW : result;
    }
}
