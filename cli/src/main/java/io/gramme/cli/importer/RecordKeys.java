package io.gramme.cli.importer;

import io.gramme.cli.api.KeyName;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Names the records of an ordinary file by their key field and, for items, their sort field. */
record RecordKeys(String bucket, String keyField, @Nullable String sortField, boolean strong) {
    private static final int MAX_NAME_BYTES = 1024;
    private static final Pattern OUTER_SPACE = Pattern.compile("^[\\h\\v\\ufeff]+|[\\h\\v]+$");

    /** The key field, followed by the sort field if there is one. */
    List<String> fields() {
        return sortField == null ? List.of(keyField) : List.of(keyField, sortField);
    }

    /** Removes spaces around a name, including no-break spaces. */
    static String trim(String name) {
        return OUTER_SPACE.matcher(name).replaceAll("");
    }

    /** Whether two names are equal apart from letter case, surrounding spaces and the encoding of accents. */
    static boolean isSameName(String name, String other) {
        return Normalizer.normalize(trim(name), Normalizer.Form.NFC)
                .equalsIgnoreCase(Normalizer.normalize(trim(other), Normalizer.Form.NFC));
    }

    /** The position of a field: that of the exact name, or else of the only similar one; -1 if there is none. */
    static int indexOf(String field, List<String> names, long line) {
        if (names.contains(field)) {
            return names.indexOf(field);
        }
        List<Integer> matches = IntStream.range(0, names.size())
                .filter(i -> isSameName(field, names.get(i)))
                .boxed()
                .toList();
        if (matches.size() > 1) {
            throw InputErrors.at(
                    line,
                    InputErrors.quote(field) + " matches several fields: "
                            + InputErrors.quote(matches.stream().map(names::get).toList()),
                    "pass the name exactly as the file spells it");
        }
        return matches.isEmpty() ? -1 : matches.get(0);
    }

    /** @param names the values of the {@link #fields} */
    ImportLine toLine(long line, List<String> names, String json) {
        String joined = String.join("", names);
        int bytes = joined.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_NAME_BYTES) {
            throw InputErrors.at(
                    line,
                    "the key " + InputErrors.quote(joined) + " has " + bytes + " bytes; at most " + MAX_NAME_BYTES
                            + " are allowed, including the sort key",
                    "shorten it, or pass another --key-field");
        }
        KeyName name = new KeyName(bucket, names.get(0), sortField == null ? null : names.get(1), strong);
        ImportValue value =
                new ImportValue(json.getBytes(StandardCharsets.UTF_8), "application/json", Map.of(), null, null, null);
        return new ImportLine(name, List.of(value), false, false);
    }
}
