package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Function;

/**
 * Codecs whose encoded bytes have the same order as their values, for use as sort keys. Text needs none of them:
 * {@link Codec#utf8()} orders it by code point.
 *
 * <p>Numbers and times are encoded as ASCII text, so that the CLI and programs in other languages can read and write
 * the same sort keys. The encodings never change between releases. Decoding anything else throws
 * {@link IllegalArgumentException}.
 */
public final class SortKeys {
    private static final int LONG_DIGITS = 19;
    private static final int DOUBLE_DIGITS = 16;
    private static final int INSTANT_CHARS = 30;
    private static final DateTimeFormatter NANOS_FORMAT =
            new DateTimeFormatterBuilder().appendInstant(9).toFormatter(Locale.ROOT);

    private static final Codec<Long> LONGS = new FixedWidth<>("longs", SortKeys::ofLong, SortKeys::toLong);
    private static final Codec<Double> DOUBLES = new FixedWidth<>("doubles", SortKeys::ofDouble, SortKeys::toDouble);
    private static final Codec<Instant> INSTANTS =
            new FixedWidth<>("instants", SortKeys::ofInstant, HttpDates::parseIso);

    private SortKeys() {}

    /** A sort key of two parts, which is ordered by its first part and then by its second. */
    public record Pair<A, B>(A first, B second) {
        public Pair {
            requireNonNull(first, "the first part of the sort key is null");
            requireNonNull(second, "the second part of the sort key is null");
        }
    }

    /**
     * Returns a codec for integers. It writes 19 decimal digits: {@code 0000000000000000042}. A negative number is
     * written as a minus sign and the 19 digits of its distance from {@link Long#MIN_VALUE}.
     */
    public static Codec<Long> longs() {
        return LONGS;
    }

    /**
     * Returns a codec for floating-point numbers, in the order of {@link Double#compare}: -0.0 is below 0.0, and NaN is
     * highest. It writes the IEEE 754 bits as 16 hexadecimal digits, after inverting the sign bit of a positive number
     * and all bits of a negative one.
     */
    public static Codec<Double> doubles() {
        return DOUBLES;
    }

    /**
     * Returns a codec for instants in the years 0 to 9999. It writes ISO 8601 text in UTC with nine fractional digits,
     * {@code 2026-03-01T10:00:00.000000000Z}, so {@code Range.prefix("2026-03")} selects a month.
     */
    public static Codec<Instant> instants() {
        return INSTANTS;
    }

    /**
     * Returns a codec for sort keys of two parts, such as a time and an id that distinguishes items with the same time.
     * It writes the {@linkplain #leading leading} form of the first part, followed by the second. For more parts, use
     * another pair as the second.
     */
    public static <A, B> Codec<Pair<A, B>> pair(Codec<A> first, Codec<B> second) {
        return new PairCodec<>(new Leading<>(first), requireNonNull(second, "the codec of the second part is null"));
    }

    /**
     * Returns a codec for the first part of a {@linkplain #pair pair}, for use in a {@link Range}. For example,
     * {@code Range.prefix("ann", leading(Codec.utf8()))} selects the pairs that start with "ann" but not with "anna".
     *
     * <p>A number or an instant of this class is followed by an underscore; its own codec selects the same pairs. Any
     * other part is followed by the bytes 0 and 1, and each zero byte within it by the byte 2.
     */
    public static <A> Codec<A> leading(Codec<A> first) {
        return new Leading<>(first);
    }

    /** Returns a bound just above an encoded value and above all pairs that have it as their first part. */
    static byte[] boundAbove(byte[] encoded, Codec<?> codec) {
        if (codec instanceof PairCodec<?, ?> pair) {
            return boundAbove(encoded, pair.second());
        }
        byte[] bound = Arrays.copyOf(encoded, encoded.length + (codec instanceof Leading ? 0 : 1));
        if (codec instanceof Leading) {
            bound[bound.length - 1]++;
        } else if (codec instanceof FixedWidth) {
            bound[bound.length - 1] = '_' + 1;
        }
        return bound;
    }

    private static String ofLong(long value) {
        String digits = Long.toString(value < 0 ? value - Long.MIN_VALUE : value);
        return (value < 0 ? "-" : "") + "0".repeat(LONG_DIGITS - digits.length()) + digits;
    }

    private static long toLong(String text) {
        boolean negative = text.startsWith("-");
        String digits = negative ? text.substring(1) : text;
        if (digits.length() != LONG_DIGITS || !Character.isDigit(digits.charAt(0))) {
            throw new IllegalArgumentException("expected " + LONG_DIGITS + " digits");
        }
        return Long.parseLong(digits) + (negative ? Long.MIN_VALUE : 0);
    }

    private static String ofDouble(double value) {
        long bits = Double.doubleToLongBits(value);
        return HexFormat.of().toHexDigits(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
    }

    private static double toDouble(String text) {
        if (text.length() != DOUBLE_DIGITS) {
            throw new IllegalArgumentException("expected " + DOUBLE_DIGITS + " hexadecimal digits");
        }
        long bits = HexFormat.fromHexDigitsToLong(text);
        return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
    }

    private static String ofInstant(Instant value) {
        String text = NANOS_FORMAT.format(value);
        if (text.length() != INSTANT_CHARS) {
            throw new IllegalArgumentException("the instant " + value + " is outside the years 0 to 9999, which a sort "
                    + "key can hold; for a range without a start or an end, omit that bound");
        }
        return text;
    }

    private static IllegalArgumentException wrongCodec(byte[] bytes, String codec) {
        return new IllegalArgumentException(
                "the sort key '" + Paths.encodeBytes(bytes) + "' was not written by SortKeys." + codec
                        + "(); read the collection with the codec that wrote it, or with Codec.bytes()");
    }

    /** A codec that writes text without underscores, of which no encoding is a prefix of another. */
    private record FixedWidth<T>(String name, Function<T, String> format, Function<String, T> parse)
            implements Codec<T> {
        @Override
        public byte[] encode(T value) {
            return format.apply(value).getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public T decode(byte[] bytes, String contentType) {
            try {
                return parse.apply(new String(bytes, StandardCharsets.US_ASCII));
            } catch (IllegalArgumentException | DateTimeException e) {
                throw (IllegalArgumentException) wrongCodec(bytes, name).initCause(e);
            }
        }

        @Override
        public String contentType() {
            return "text/plain; charset=utf-8";
        }
    }

    /** Terminates the first part of a pair in a way that preserves its order. */
    private record Leading<A>(Codec<A> codec) implements Codec<A> {
        private static final byte TERMINATOR = 1;
        private static final byte ESCAPED_ZERO = 2;

        Leading {
            requireNonNull(codec, "the codec of the first part is null");
        }

        @Override
        public byte[] encode(A value) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            for (byte b : AsyncBucket.encodeKey(value, codec)) {
                out.write(b);
                if (b == 0) {
                    out.write(ESCAPED_ZERO);
                }
            }
            out.writeBytes(codec instanceof FixedWidth ? new byte[] {'_'} : new byte[] {0, TERMINATOR});
            return out.toByteArray();
        }

        /** Returns the offset after the terminator. */
        int endOffset(byte[] bytes) {
            for (int i = 0; i < bytes.length; i++) {
                if (codec instanceof FixedWidth
                        ? bytes[i] == '_'
                        : i > 0 && bytes[i - 1] == 0 && bytes[i] == TERMINATOR) {
                    return i + 1;
                }
            }
            throw wrongCodec(bytes, "pair");
        }

        @Override
        public A decode(byte[] bytes, String contentType) {
            int length = endOffset(bytes) - (codec instanceof FixedWidth ? 1 : 2);
            ByteArrayOutputStream out = new ByteArrayOutputStream(length);
            for (int i = 0; i < length; i += bytes[i] == 0 ? 2 : 1) {
                out.write(bytes[i]);
            }
            return codec.decode(out.toByteArray(), "");
        }

        @Override
        public String contentType() {
            return "application/octet-stream";
        }
    }

    private record PairCodec<A, B>(Leading<A> first, Codec<B> second) implements Codec<Pair<A, B>> {
        @Override
        public byte[] encode(Pair<A, B> value) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            out.writeBytes(first.encode(value.first()));
            out.writeBytes(AsyncBucket.encodeKey(value.second(), second));
            return out.toByteArray();
        }

        @Override
        public Pair<A, B> decode(byte[] bytes, String contentType) {
            byte[] rest = Arrays.copyOfRange(bytes, first.endOffset(bytes), bytes.length);
            return new Pair<>(first.decode(bytes, ""), second.decode(rest, ""));
        }

        @Override
        public String contentType() {
            return "application/octet-stream";
        }
    }
}
