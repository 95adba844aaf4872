package io.gramme.node.api.http.exchange;

/** Percent-encodes bytes as a path segment. */
public final class PercentEncoding {
    private static final String HEX_DIGITS = "0123456789ABCDEF";

    private PercentEncoding() {}

    /** Encodes everything except unreserved characters (RFC 3986 §2.3). Dot segments are encoded too. */
    public static String segment(byte[] bytes) {
        StringBuilder text = new StringBuilder(bytes.length + 8);
        boolean dotSegment = isDotSegment(bytes);
        for (byte b : bytes) {
            int c = b & 0xff;
            if (!dotSegment && isUnreserved(c)) {
                text.append((char) c);
            } else {
                text.append('%').append(HEX_DIGITS.charAt(c >> 4)).append(HEX_DIGITS.charAt(c & 15));
            }
        }
        return text.toString();
    }

    /** Detects {@code .} and {@code ..}, which clients would remove during normalisation. */
    private static boolean isDotSegment(byte[] bytes) {
        for (byte b : bytes) {
            if (b != '.') {
                return false;
            }
        }
        return bytes.length <= 2;
    }

    private static boolean isUnreserved(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '-'
                || c == '.'
                || c == '_'
                || c == '~';
    }
}
