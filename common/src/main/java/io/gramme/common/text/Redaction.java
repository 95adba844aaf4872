package io.gramme.common.text;

import java.util.regex.Pattern;

/**
 * Removes secrets from text that a message repeats. Errors quote the offending value, and that value is a secret
 * whenever someone has put one in the wrong place. The rules prefer hiding a harmless value to showing a secret.
 */
public final class Redaction {
    /** Displayed in place of a secret. */
    public static final String MASK = "***";

    /** The reason to report, in place of the name, if a file that {@link #mayBeSecret} cannot be read. */
    public static final String NOT_A_FILE_MESSAGE = "no such file can be read; give the name of a file, not its content"
            + " (the value is hidden because it may be a secret)";

    private static final Pattern GENERATED_SECRET = Pattern.compile(String.join(
            "|",
            "-----BEGIN [A-Z ]*PRIVATE KEY-----(?s:.*?)(?:-----END [A-Z ]*-----|\\z)",
            // A token from the API.
            "gt_[\\w-]{32,}",
            // The secret and the token of gramme init. After a slash or colon, the digits are a name or a hash.
            "(?<![\\w/:.-])\\p{XDigit}{64}(?![\\w/])",
            // A join code: a long word of Base64.
            "(?<![\\w-])(?=[\\w-]*[A-Z])(?=[\\w-]*[a-z])[\\w-]{200,}"));

    private static final Pattern USER_INFO = Pattern.compile("(?s)^(\\s*[A-Za-z]+://)?.*@");
    private static final Pattern QUERY = Pattern.compile("(?s)\\?.+");

    /** The minimum length of a cluster secret. */
    private static final int MIN_SECRET_LENGTH = 16;

    private static final Pattern EXTENSION = Pattern.compile(".*\\.[A-Za-z][A-Za-z0-9]{0,7}");
    private static final Pattern DIRECTORY = Pattern.compile(".*[/\\\\].*");
    private static final Pattern BASE64 = Pattern.compile("(?=.*[A-Z])(?=.*[a-z])(?=.*[0-9+=])[A-Za-z0-9+/]+=*");

    private Redaction() {}

    /** Masks private keys, and the tokens, cluster secrets and join codes that Gramme generates. */
    public static String redact(String text) {
        return GENERATED_SECRET.matcher(text).replaceAll(MASK);
    }

    /** Whether {@link #redact} would mask a part of the text. */
    public static boolean containsSecret(String text) {
        return GENERATED_SECRET.matcher(text).find();
    }

    /** Masks the user information and the query of an address, which may be malformed. */
    public static String redactUrl(String url) {
        String withoutUser = USER_INFO.matcher(url).replaceFirst("$1" + MASK + "@");
        return redact(QUERY.matcher(withoutUser).replaceFirst("?" + MASK));
    }

    /**
     * Whether a text that should name a file with a secret may be the secret itself. Operators also choose secrets of
     * their own, so this applies to any long text that does not look like a path.
     */
    public static boolean mayBeSecret(String name) {
        if (containsSecret(name)) {
            return true;
        }
        boolean looksLikePath = EXTENSION.matcher(name).matches()
                || (DIRECTORY.matcher(name).matches() && !BASE64.matcher(name).matches());
        return name.length() >= MIN_SECRET_LENGTH && !looksLikePath;
    }
}
