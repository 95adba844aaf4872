package io.gramme.cli.lock;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

/** Undoes the changes that the start script and its shell made to the user's environment. */
final class CommandEnvironment {
    /** Set by the start script: the variables whose names a shell may drop, as {@code NAME=VALUE\0} in Base64. */
    private static final String SAVED_VARIABLES = "_GRAMME_VARIABLES";

    private CommandEnvironment() {}

    static void restore(Map<String, String> environment) {
        String locale = System.getProperty("gramme.userLocale");
        if (locale != null) {
            environment.compute("LC_ALL", (variable, currentValue) -> locale.isEmpty() ? null : locale);
        }
        String saved = environment.remove(SAVED_VARIABLES);
        if (saved == null) {
            return;
        }
        for (String entry : new String(Base64.getMimeDecoder().decode(saved), StandardCharsets.UTF_8).split("\0", -1)) {
            int separator = entry.indexOf('=');
            if (separator > 0) {
                environment.putIfAbsent(entry.substring(0, separator), entry.substring(separator + 1));
            }
        }
    }
}
