package io.gramme.node.store.terms;

import io.gramme.common.bytes.ByteSink;

/**
 * A JSON scalar, and its encoding as bytes in the order null, false, true, numbers, strings. The encoding ends with its
 * only zero byte, so the fields of a term can be concatenated. It must not change, because sorted runs and cursors
 * depend on it.
 *
 * <pre>
 * scalar = type | body | 0
 * string = each byte of its UTF-8, plus 1
 * number = 2 (zero) | 3 | magnitude | 1 | inverted magnitude | 255
 * magnitude = 128 + length of the exponent | exponent | digits, for a number 0.digits x 10^exponent
 * </pre>
 *
 * <p>A negative exponent is inverted together with its length.
 *
 * @param text the content of a string, or the JSON literal of any other scalar
 */
public record Scalar(Type type, String text) {
    public static final Scalar NULL = new Scalar(Type.NULL, "null");

    /** An index entry keeps this many bytes of a string. */
    public static final int MAX_STRING_BYTES = 128;
    /** An index entry keeps this many significant digits of a number. */
    public static final int MAX_DIGITS = 38;

    /** Longer exponents count as equal, so that they fit a long. */
    private static final int MAX_EXPONENT_DIGITS = 18;

    /** A range of a find stays within one type. The codes must never change. */
    public enum Type {
        NULL(1),
        BOOLEAN(2),
        NUMBER(3),
        STRING(4);

        final byte code;

        Type(int code) {
            this.code = (byte) code;
        }
    }

    public static Scalar string(String text) {
        return new Scalar(Type.STRING, text);
    }

    /** The encoding that compares exactly, so that {@code 1} equals {@code 1.0}. */
    byte[] exact() {
        return encode(Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** The encoding in an index entry. It keeps the order, but may make different scalars equal. */
    byte[] truncated() {
        return encode(MAX_STRING_BYTES, MAX_DIGITS);
    }

    /** Whether other scalars may have the same {@link #truncated} encoding. */
    boolean fillsAnEntry() {
        return encode(MAX_STRING_BYTES - 1, MAX_DIGITS - 1).length != truncated().length;
    }

    private byte[] encode(int maxStringBytes, int maxDigits) {
        ByteSink out = new ByteSink(Math.min(text.length(), maxStringBytes) + 8).fixed8(type.code);
        switch (type) {
            case NULL -> {}
            case BOOLEAN -> out.fixed8(text.equals("true") ? 2 : 1);
            case NUMBER -> writeNumber(out, maxDigits);
            case STRING -> writeString(out, maxStringBytes);
        }
        return out.fixed8(0).toByteArray();
    }

    /** The standard encoder would replace an unpaired surrogate, and so make different strings equal. */
    private void writeString(ByteSink out, int maxBytes) {
        for (int i = 0; i < text.length() && out.size() <= maxBytes; ) {
            int codePoint = text.codePointAt(i);
            i += Character.charCount(codePoint);
            int continuations = codePoint < 0x80 ? 0 : codePoint < 0x800 ? 1 : codePoint < 0x10000 ? 2 : 3;
            int lead = continuations == 0 ? 0 : 0xff80 >> continuations & 0xff;
            out.fixed8((lead | codePoint >> (6 * continuations)) + 1);
            for (int rest = continuations - 1; rest >= 0 && out.size() <= maxBytes; rest--) {
                out.fixed8((0x80 | (codePoint >> (6 * rest) & 0x3f)) + 1);
            }
        }
    }

    private void writeNumber(ByteSink out, int maxDigits) {
        boolean negative = text.charAt(0) == '-';
        int exponentAt = Math.max(text.indexOf('e'), text.indexOf('E'));
        String mantissa = text.substring(negative ? 1 : 0, exponentAt < 0 ? text.length() : exponentAt);
        int point = mantissa.indexOf('.');
        String digits = mantissa.replace(".", "");
        int first = leadingZeros(digits, 0);
        int end = digits.length();
        while (end > first && digits.charAt(end - 1) == '0') {
            end--;
        }
        if (first == end) {
            out.fixed8(2);
            return;
        }
        long exponent = (point < 0 ? digits.length() : point) - first + (exponentAt < 0 ? 0 : exponent(exponentAt + 1));
        String exponentDigits = Long.toString(Math.abs(exponent));
        int mask = negative ? 0xff : 0;
        int exponentMask = exponent < 0 ? mask ^ 0xff : mask;
        out.fixed8(negative ? 1 : 3).fixed8((0x80 + exponentDigits.length()) ^ exponentMask);
        for (int i = 0; i < exponentDigits.length(); i++) {
            out.fixed8(exponentDigits.charAt(i) ^ exponentMask);
        }
        for (int i = first; i < end && i - first < maxDigits; i++) {
            out.fixed8(digits.charAt(i) ^ mask);
        }
        if (negative) {
            out.fixed8(0xff);
        }
    }

    private long exponent(int offset) {
        char sign = text.charAt(offset);
        String digits = text.substring(leadingZeros(text, sign == '-' || sign == '+' ? offset + 1 : offset));
        long magnitude = digits.length() > MAX_EXPONENT_DIGITS ? Long.MAX_VALUE / 2 : Long.parseLong("0" + digits);
        return sign == '-' ? -magnitude : magnitude;
    }

    /** The index of the first character from an offset on that is not a zero. */
    private static int leadingZeros(String digits, int offset) {
        int index = offset;
        while (index < digits.length() && digits.charAt(index) == '0') {
            index++;
        }
        return index;
    }
}
