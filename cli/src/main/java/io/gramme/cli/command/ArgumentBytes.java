package io.gramme.cli.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Preserves the exact bytes of command-line arguments, regardless of locale. Text is decoded as UTF-8. Each invalid
 * byte is represented as a lone surrogate, U+DC80 to U+DCFF, which {@link #bytes} converts back (like Python's PEP
 * 383).
 */
public final class ArgumentBytes {
    private static final char REPLACEMENT_CHAR = '\uFFFD';
    private static final char FIRST_ESCAPE = '\uDC80';
    private static final char LAST_ESCAPE = '\uDCFF';
    private static final int ESCAPE_OFFSET = 0xDC00;

    private ArgumentBytes() {}

    /**
     * Returns the arguments as typed. Java decodes them by locale and replaces undecodable bytes with U+FFFD; in that
     * case, this method reads the original bytes from the kernel.
     *
     * @throws CommandFailure if the operating system does not expose them
     */
    public static String[] decodeArguments(String... arguments) {
        for (String argument : arguments) {
            if (argument.indexOf(REPLACEMENT_CHAR) >= 0) {
                return readFromKernel(arguments, Path.of("/proc/self/cmdline"));
            }
        }
        return arguments;
    }

    static String[] readFromKernel(String[] arguments, Path commandLineFile) {
        try {
            List<String> allArguments = splitAtNul(Files.readAllBytes(commandLineFile));
            if (allArguments.size() >= arguments.length) {
                return allArguments
                        .subList(allArguments.size() - arguments.length, allArguments.size())
                        .toArray(String[]::new);
            }
        } catch (IOException unsupported) {
            // Not available on this system; fail below with a remedy.
        }
        throw CommandFailure.usage(
                "an argument is not valid UTF-8, or the locale supports only ASCII",
                "run LC_ALL=C.UTF-8 gramme ..., or read the value from a file (-f FILE)");
    }

    /** Splits the bytes into NUL-terminated strings. */
    private static List<String> splitAtNul(byte[] bytes) {
        List<String> texts = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == 0) {
                texts.add(decode(ByteBuffer.wrap(bytes, from, i - from)));
                from = i + 1;
            }
        }
        return texts;
    }

    /** Decodes bytes as UTF-8, escaping those that are invalid. */
    public static String decode(ByteBuffer bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
        // Each byte yields at most one character.
        CharBuffer out = CharBuffer.allocate(bytes.remaining());
        while (bytes.hasRemaining()) {
            CoderResult result = decoder.decode(bytes, out, true);
            for (int i = 0; result.isError() && i < result.length(); i++) {
                out.put((char) (ESCAPE_OFFSET + (bytes.get() & 0xFF)));
            }
            decoder.reset();
        }
        return out.flip().toString();
    }

    /** Whether the text can be printed on one line of a terminal, and copied from there into a command. */
    public static boolean isPrintable(String text) {
        return text.codePoints().noneMatch(codePoint -> switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        });
    }

    /**
     * Decodes an argument in Base64. Unlike other arguments, it can hold zero bytes.
     *
     * @param name the option that the value belongs to, for the error message
     */
    public static String fromBase64(String name, String base64) {
        try {
            // The prefix is accepted because tables print it.
            return decode(
                    ByteBuffer.wrap(Base64.getDecoder().decode(base64.strip().replaceFirst("^base64:", ""))));
        } catch (IllegalArgumentException invalid) {
            throw CommandFailure.usage(
                    name + " '" + base64 + "' is not valid Base64; use only A-Z, a-z, 0-9, + and /, with = as padding");
        }
    }

    public static String toBase64(String text) {
        return Base64.getEncoder().encodeToString(bytes(text));
    }

    /** Encodes text as UTF-8, restoring escaped bytes. */
    public static byte[] bytes(String text) {
        if (text.chars().noneMatch(ch -> ch >= FIRST_ESCAPE && ch <= LAST_ESCAPE)) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean isEscapedByte =
                    c >= FIRST_ESCAPE && c <= LAST_ESCAPE && (i == 0 || !Character.isHighSurrogate(text.charAt(i - 1)));
            if (isEscapedByte) {
                out.writeBytes(text.substring(from, i).getBytes(StandardCharsets.UTF_8));
                out.write(c - ESCAPE_OFFSET);
                from = i + 1;
            }
        }
        out.writeBytes(text.substring(from).getBytes(StandardCharsets.UTF_8));
        return out.toByteArray();
    }
}
