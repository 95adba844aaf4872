package io.gramme.node.base.config;

import java.util.Locale;

/**
 * The definition of one setting.
 *
 * @param key {@code section.name}
 * @param type the parser for its value
 * @param defaultText the default value, as text
 * @param secret whether its value is always masked
 * @param description its description in the reference
 */
record Setting<T>(String key, ValueType<T> type, String defaultText, boolean secret, String description) {
    String section() {
        return key.substring(0, key.indexOf('.'));
    }

    /** The environment variable: {@code GRAMME_SECTION_NAME}, with {@code _} between the words of the name. */
    String environmentVariable() {
        return environmentVariable(key);
    }

    /** The environment variable for any key, including an obsolete one. */
    static String environmentVariable(String key) {
        return "GRAMME_"
                + key.replace('.', '_').replaceAll("([a-z])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT);
    }
}
