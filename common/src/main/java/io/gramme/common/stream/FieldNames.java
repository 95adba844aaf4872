package io.gramme.common.stream;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The header names that are encoded as numbers. The table is frozen: no entry may be added, moved or removed. Other
 * names are sent as text.
 */
final class FieldNames {
    private static final List<String> NAMES = List.of(
            "gramme-context",
            "etag",
            "content-type",
            "gramme-ring-epoch",
            "gramme-request-id",
            "gramme-replies",
            "gramme-durable",
            "gramme-siblings",
            "last-modified",
            "gramme-expires",
            "gramme-read-after",
            "idempotency-key",
            "authorization",
            "accept",
            "if-match",
            "if-none-match",
            "prefer",
            "preference-applied",
            "retry-after",
            "location",
            "gramme-coverage",
            "gramme-node",
            "allow",
            "vary",
            "www-authenticate");

    /** The common spellings, which avoid a case-insensitive search. */
    private static final Map<String, Integer> COMMON_SPELLINGS = new HashMap<>();

    static {
        for (int i = 0; i < NAMES.size(); i++) {
            COMMON_SPELLINGS.put(NAMES.get(i), i + 1);
            COMMON_SPELLINGS.put(capitalised(NAMES.get(i)), i + 1);
        }
    }

    private FieldNames() {}

    /** Capitalizes each word, as in {@code Gramme-Context}. */
    private static String capitalised(String name) {
        StringBuilder text = new StringBuilder(name);
        for (int i = 0; i < name.length(); i++) {
            if (i == 0 || name.charAt(i - 1) == '-') {
                text.setCharAt(i, Character.toUpperCase(name.charAt(i)));
            }
        }
        return text.toString();
    }

    /** The name's code, starting at 1, or 0 if it has none. */
    static int code(String name) {
        Integer common = COMMON_SPELLINGS.get(name);
        if (common != null) {
            return common;
        }
        int length = name.length();
        for (int i = 0; i < NAMES.size(); i++) {
            String candidate = NAMES.get(i);
            if (candidate.length() == length && candidate.equalsIgnoreCase(name)) {
                return i + 1;
            }
        }
        return 0;
    }

    static boolean isKnown(int code) {
        return code >= 1 && code <= NAMES.size();
    }

    static String name(int code) {
        return NAMES.get(code - 1);
    }
}
