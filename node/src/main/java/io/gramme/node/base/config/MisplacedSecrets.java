package io.gramme.node.base.config;

import io.gramme.common.text.Redaction;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides how messages display configuration text, which may contain a secret that is not in its setting. */
final class MisplacedSecrets {
    private static final String SECRET_NAME = "(?i:secret|token|hash|headers)";

    /** A typing error, such as a missing space after the colon, has joined a secret to its setting's name. */
    private static final Pattern AFTER_KEY = Pattern.compile("(?s)(" + SECRET_NAME + "\\w*[\\s:=]).+");

    private static final Pattern INSIDE_VALUE = Pattern.compile("(?s)(\\s\\w*" + SECRET_NAME + "[:=]).+");
    private static final Pattern MENTION = Pattern.compile(SECRET_NAME);

    /** The settings that name a file with a secret in it. */
    private static final Set<String> SECRET_FILE_KEYS = Set.of(
            Schema.SECRET_FILE.key(),
            Schema.PREVIOUS_SECRET_FILE.key(),
            Schema.TOKENS_FILE.key(),
            Schema.TLS_KEY.key());

    private MisplacedSecrets() {}

    /** An unknown key or flag, for display. */
    static String redactKey(String key) {
        return AFTER_KEY.matcher(key).replaceFirst("$1" + Redaction.MASK);
    }

    /** Whether a command-line argument names a setting whose value is a secret. */
    static boolean isMentionedIn(String argument) {
        return MENTION.matcher(argument).find();
    }

    /** Whether the setting's value must not be displayed at all. */
    static boolean mustMask(Setting<?> setting, String text) {
        return setting.secret()
                || text.contains("PRIVATE KEY-----")
                || (SECRET_FILE_KEYS.contains(setting.key()) && Redaction.mayBeSecret(text.strip()));
    }

    /** An invalid value, for display: quoted, or masked. */
    static String redactValue(Setting<?> setting, String text) {
        if (mustMask(setting, text)) {
            return Redaction.MASK;
        }
        String redacted = setting.key().equals(Schema.TRACES_ENDPOINT.key()) ? Redaction.redactUrl(text) : text;
        return "\"" + INSIDE_VALUE.matcher(redacted).replaceFirst("$1" + Redaction.MASK) + "\"";
    }
}
