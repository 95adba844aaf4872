package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import io.gramme.common.text.TextDecoding;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The input as text. If it is mixed, the bytes that are not valid UTF-8 are read as Windows-1252. */
record ImportText(ImportInput input, Charset charset, boolean isMixed) {
    static final char BYTE_ORDER_MARK = '\ufeff';
    static final String ENCODING_ADVICE =
            "save the file as UTF-8, or name its encoding, as in --encoding windows-1252 or --encoding Shift_JIS";

    static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
    private static final int HEAD_CHARS = 1 << 18;
    private static final int EXCERPT_CHARS = 40;

    /** A small compressed file can expand without bound, so only its start is checked before records are parsed. */
    private static final long MAX_CHECKED_COMPRESSED_CHARS = 16 << 20;

    /** Stands for undecodable bytes. Unlike U+FFFD, it does not occur in ordinary text. */
    private static final char UNDECODABLE = '\uffff';

    /** Rare in Western text, but frequent if Mac Roman, DOS, Central European or Asian text is read as Windows-1252. */
    private static final String RARE_IN_WESTERN_TEXT = "ƒ‚†‡ˆ‰Š‹Ž˜š›žŸ¹¥" + UNDECODABLE;

    /** Formats that are mistaken for text, by their first bytes. */
    private static final Map<String, String> BINARY_FORMATS = Map.of(
            "504b0304", "a spreadsheet or a ZIP archive; save it as CSV, or unpack it",
            "d0cf11e0", "a spreadsheet; save it as CSV",
            "1f8b08", "compressed twice; unpack it once with gunzip");

    /** Uses the declared encoding if there is one; otherwise UTF-8, unless the first bytes show UTF-16 or UTF-32. */
    static ImportText detect(ImportInput input, @Nullable Charset declared, boolean isMixed) throws IOException {
        byte[] prefix = input.peek().readNBytes(4);
        String hex = HexFormat.of().formatHex(prefix);
        BINARY_FORMATS.forEach((magic, advice) -> {
            if (hex.startsWith(magic)) {
                throw new CommandFailure(ExitCodes.ERROR, "the input is not text: it is " + advice);
            }
        });
        boolean utf32 = hex.equals("fffe0000") || hex.equals("0000feff");
        Charset detected = utf32 ? Charset.forName("UTF-32") : TextDecoding.detectCharset(prefix);
        return new ImportText(input, declared == null ? detected : declared, isMixed);
    }

    /**
     * Returns the text in an encoding that is valid for the whole input.
     *
     * @param acceptWindows whether Western text that is not UTF-8 is read as Windows-1252, with a warning
     */
    ImportText validated(boolean acceptWindows, Console console) throws IOException {
        Excerpt invalid = isMixed || isValid() ? null : find(line -> last(line) == UNDECODABLE);
        boolean isWestern = charset.equals(WINDOWS_1252) || charset.equals(StandardCharsets.ISO_8859_1);
        long strayBytes = isWestern || (invalid != null && charset.equals(StandardCharsets.UTF_8)) ? strayBytes() : 0;
        String mixedAdvice = "the file mixes encodings; pass --encoding mixed to keep its UTF-8 text, and to read the "
                + strayBytes + " other bytes as Windows-1252";
        if (invalid == null) {
            if (strayBytes > 0) {
                console.warn(charset + " garbles some text, because " + mixedAdvice);
            }
            return this;
        }
        String problem = "line " + invalid.line() + " is not valid " + charset;
        ImportText windows = new ImportText(input, WINDOWS_1252, false);
        // A file that also has valid UTF-8 sequences mixes two encodings.
        if (acceptWindows
                && charset.equals(StandardCharsets.UTF_8)
                && find(line -> last(line) > 0x7f && last(line) != UNDECODABLE) == null
                && windows.find(ImportText::endsUnlikeWesternText) == null) {
            Excerpt example = windows.find(line -> last(line) > 0x7f);
            console.warn(problem + ", so the file is read as Windows-1252: " + example
                    + "; if that looks wrong, pass --encoding");
            return windows;
        }
        String advice = isWestern ? ENCODING_ADVICE.replace("1252", "1250") : ENCODING_ADVICE;
        throw new CommandFailure(ExitCodes.ERROR, problem + ": " + invalid, strayBytes > 0 ? mixedAdvice : advice);
    }

    /**
     * The number of invalid sequences in a file that has UTF-8 text too; otherwise 0. Another script can be valid UTF-8
     * by chance, but is more often invalid after two characters that are not ASCII.
     */
    private long strayBytes() throws IOException {
        AtomicLong invalid = new AtomicLong();
        AtomicLong evidence = new AtomicLong();
        new ImportText(input, StandardCharsets.UTF_8, false).find(line -> {
            int length = line.length();
            boolean endsRun = length > 2 && line.charAt(length - 2) > 0x7f && line.charAt(length - 3) > 0x7f;
            invalid.addAndGet(last(line) == UNDECODABLE ? 1 : 0);
            evidence.addAndGet(last(line) == UNDECODABLE ? (endsRun ? -1 : 0) : last(line) > 0x7f ? 1 : 0);
            return false;
        });
        return evidence.get() > 0 ? invalid.get() : 0;
    }

    private long checkedChars() {
        return input.isCompressed() ? MAX_CHECKED_COMPRESSED_CHARS : Long.MAX_VALUE;
    }

    private static char last(CharSequence line) {
        return line.charAt(line.length() - 1);
    }

    /** Western words rarely have three accented letters in a row, whereas other scripts have nothing else. */
    private static boolean endsUnlikeWesternText(CharSequence line) {
        int length = line.length();
        return RARE_IN_WESTERN_TEXT.indexOf(last(line)) >= 0
                || (length >= 3
                        && last(line) > 0x7f
                        && line.charAt(length - 2) > 0x7f
                        && line.charAt(length - 3) > 0x7f);
    }

    private boolean isValid() throws IOException {
        try (Reader in = new InputStreamReader(input.stream("check encoding"), charset.newDecoder())) {
            in.skip(checkedChars());
            return true;
        } catch (CharacterCodingException invalid) {
            return false;
        }
    }

    private record Excerpt(long line, String text) {
        @Override
        public String toString() {
            return InputErrors.quote(text.replace(UNDECODABLE, '?'));
        }
    }

    /** Finds the first character that passes a test, which receives the end of its line up to that character. */
    private @Nullable Excerpt find(Predicate<CharSequence> test) throws IOException {
        CharsetDecoder decoder = charset.newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(UNDECODABLE));
        try (Reader in = new BufferedReader(new InputStreamReader(input.stream("check encoding"), decoder))) {
            StringBuilder recent = new StringBuilder();
            long line = 1;
            long remaining = checkedChars();
            for (int previous = 0, c = in.read(); c >= 0 && remaining-- > 0; previous = c, c = in.read()) {
                if (c == '\r' || c == '\n') {
                    line += c == '\n' && previous == '\r' ? 0 : 1;
                    recent.setLength(0);
                } else if (test.test(recent.append((char) c))) {
                    CharBuffer rest = CharBuffer.allocate(EXCERPT_CHARS / 2);
                    in.read(rest);
                    return new Excerpt(line, recent + rest.flip().toString().split("[\r\n]", 2)[0]);
                } else if (recent.length() > EXCERPT_CHARS) {
                    recent.delete(0, EXCERPT_CHARS / 2);
                }
            }
            return null;
        }
    }

    boolean hasBackslash() throws IOException {
        return find(line -> last(line) == '\\') != null;
    }

    /** The start of the text, from which the format is detected. */
    String head() throws IOException {
        return substring(0, HEAD_CHARS);
    }

    String substring(long offset, int maxChars) throws IOException {
        try (Reader in = withoutByteOrderMark(
                isMixed ? MixedDecoder.read(input.peek()) : new InputStreamReader(input.peek(), charset))) {
            in.skip(offset);
            CharBuffer text = CharBuffer.allocate(maxChars);
            while (text.hasRemaining() && in.read(text) >= 0) {
                // Reading fills the buffer.
            }
            return text.flip().toString();
        }
    }

    /**
     * Reads the text from the start, with a progress bar.
     *
     * @param remedy the advice for a record that is too long
     */
    BoundedReader reader(String label, int maxRecordChars, String remedy) throws IOException {
        InputStream in = input.stream(label);
        Reader decoded = isMixed ? MixedDecoder.read(in) : new InputStreamReader(in, charset.newDecoder());
        return new BoundedReader(withoutByteOrderMark(decoded), maxRecordChars, remedy);
    }

    private static Reader withoutByteOrderMark(Reader text) throws IOException {
        Reader in = new BufferedReader(text);
        in.mark(1);
        if (in.read() != BYTE_ORDER_MARK) {
            in.reset();
        }
        return in;
    }
}
