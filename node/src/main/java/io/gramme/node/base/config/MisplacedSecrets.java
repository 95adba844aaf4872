package io.gramme.node.base.config;

import io.gramme.common.text.Redaction;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides how messages display configuration text, which may contain a secret that is not in its setting. */
final class MisplacedSecrets {
    private static final String NAME = "(?i:secret|token|hash|headers)";

    /** A typing error, such as a missing space after the colon, has joined a secret to its setting's name. */
    private static final Pattern AFTER_KEY = Pattern.compile("(?s)(" + NAME + "\\w*[\\s:=]).+");

    private static final Pattern INSIDE_VALUE = Pattern.compile("(?s)(\\s\\w*" + NAME + "[:=]).+");
    private static final Pattern MENTION = Pattern.compile(NAME);

    /** The settings that name a file with a secret in it. */
    private static final Set<String> FILES = Set.of(
            Schema.SECRET_FILE.key(),
            Schema.PREVIOUS_SECRET_FILE.key(),
            Schema.TOKENS_FILE.key(),
            Schema.TLS_KEY.key());

    private MisplacedSecrets() {}

    /** An unknown key or flag, for display. */
    static String key(String key) {
        return AFTER_KEY.matcher(key).replaceFirst("$1" + Redaction.MASK);
    }

    /** Whether a command-line argument names a setting whose value is a secret. */
    static boolean isMentionedIn(String argument) {
        return MENTION.matcher(argument).find();
    }

    /** Whether the setting's value must not be displayed at all. */
    static boolean hides(Setting<?> setting, String text) {
        return setting.secret()
                || text.contains("PRIVATE KEY-----")
                || (FILES.contains(setting.key()) && Redaction.mayBeSecret(text.strip()));
    }

    /** An invalid value, for display: quoted, or masked. */
    static String value(Setting<?> setting, String text) {
        if (hides(setting, text)) {
            return Redaction.MASK;
        }
        String redacted = setting.key().equals(Schema.TRACES_ENDPOINT.key()) ? Redaction.ofUrl(text) : text;
        return "\"" + INSIDE_VALUE.matcher(redacted).replaceFirst("$1" + Redaction.MASK) + "\"";
    }
}
