package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.ArgumentBytes;

/** Formats the entries of a list, range or find for a table. */
final class EntryText {
    private EntryText() {}

    /** Formats a key for display. */
    static String formatKey(JsonNode key) {
        if (key.isTextual()) {
            return key.asText();
        }
        return key.has("key")
                ? key.path("key").asText()
                : "base64:" + key.path("keyBase64").asText();
    }

    /** Formats an entry's sort key for display; empty for a plain key. */
    static String formatSortKey(JsonNode entry) {
        String sort = JsonNames.get(entry, "sort");
        if (sort == null) {
            return "";
        }
        return ArgumentBytes.isPrintable(sort) ? sort : "base64:" + ArgumentBytes.toBase64(sort);
    }

    /** Formats the value of an entry's first sibling for display. */
    static String formatFirstValue(JsonNode entry) {
        JsonNode siblings = entry.path("siblings");
        return siblings.isEmpty() ? "-" : GetCommand.formatValue(siblings.get(0));
    }
}
