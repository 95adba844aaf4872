package io.gramme.common.text;

import java.util.Locale;
import java.util.regex.Pattern;

/** Reads an access token as it arrives from files, variables and the clipboard. */
public final class AccessTokenText {
    private static final String BLANK = "[\\p{javaWhitespace}\\p{Z}\\u200B\\uFEFF]+";
    private static final Pattern SURROUNDING_BLANKS = Pattern.compile("\\A" + BLANK + "|" + BLANK + "\\z");

    private AccessTokenText() {}

    /**
     * Returns the token without surrounding spaces, line ends and byte-order marks. The result may be empty.
     *
     * @param allowSpaces whether the token may contain spaces
     * @throws IllegalArgumentException if the token contains an invalid character; the message omits the token
     */
    public static String normalize(String text, boolean allowSpaces) {
        String token = SURROUNDING_BLANKS.matcher(text).replaceAll("");
        for (int i = 0; i < token.length(); i++) {
            char c = token.charAt(i);
            if (c < ' ' || c > '~' || (c == ' ' && !allowSpaces)) {
                throw new IllegalArgumentException(
                        "invalid access token: it must consist of visible ASCII characters without spaces, but"
                                + String.format(Locale.ROOT, " character %d is U+%04X", i + 1, (int) c));
            }
        }
        return token;
    }
}
