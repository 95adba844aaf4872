package io.gramme.cli.importer;

import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.data.JsonText;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the records of an ordinary file by their key fields and, for items, their sort field.
 *
 * @param keyFields empty if the keys are row numbers
 */
record RecordKeys(
        String bucket,
        List<String> keyFields,
        char separator,
        @Nullable String sortField,
        boolean strong) {
    private static final int MAX_NAME_BYTES = 1024;
    private static final int MAX_VALUE_BYTES = 8 << 20;
    private static final Pattern OUTER_SPACE = Pattern.compile("^[\\h\\v\\ufeff]+|[\\h\\v]+$");

    /** The key fields, followed by the sort field if there is one. */
    List<String> fields() {
        return sortField == null
                ? keyFields
                : Stream.concat(keyFields.stream(), Stream.of(sortField)).toList();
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

    /** Whether an option's field, which may be a JSON Pointer, refers to a top-level name. */
    static boolean refersTo(String field, String name) {
        return isSameName(field, name) || field.equals(JsonText.pointerTo(name));
    }

    /** The position of a field: that of the exact name, or else of the only similar one; -1 if there is none. */
    static int indexOf(String field, List<String> names, long line) {
        if (names.contains(field)) {
            return names.indexOf(field);
        }
        List<Integer> matches = IntStream.range(0, names.size())
                .filter(i -> refersTo(field, names.get(i)))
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

    /**
     * @param number the record's position among the imported ones, from 1
     * @param names the values of the {@link #fields}
     * @param failure locates a problem and its remedy in the file
     */
    ImportLine toLine(
            long number, List<String> names, String json, BiFunction<String, String, CommandFailure> failure) {
        List<String> parts = keyFields.isEmpty() ? List.of(Long.toString(number)) : names.subList(0, keyFields.size());
        for (String part : parts.subList(0, parts.size() - 1)) {
            if (part.indexOf(separator) >= 0) {
                throw failure.apply(
                        "the key part " + InputErrors.quote(part) + " contains the separator " + separator
                                + ", so two records could get the same key",
                        "pass --key-separator with a character that the key fields lack");
            }
        }
        String key = String.join(String.valueOf(separator), parts);
        String sort = sortField == null ? null : names.get(keyFields.size());
        int nameBytes = (sort == null ? key : key + sort).getBytes(StandardCharsets.UTF_8).length;
        if (nameBytes > MAX_NAME_BYTES) {
            throw failure.apply(
                    "the key " + InputErrors.quote(key) + " has " + nameBytes + " bytes; at most " + MAX_NAME_BYTES
                            + " are allowed, including the sort key",
                    "shorten it, or pass another --key-field");
        }
        requireStorable(json.length(), failure);
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        requireStorable(bytes.length, failure);
        ImportValue value = new ImportValue(bytes, "application/json", Map.of(), null, null, null);
        return new ImportLine(new KeyName(bucket, key, sort, strong), List.of(value), false, false);
    }

    /** @param minBytes a lower bound of a value's size, which is checked before each step that enlarges it in memory */
    static void requireStorable(long minBytes, BiFunction<String, String, CommandFailure> failure) {
        if (minBytes > MAX_VALUE_BYTES) {
            throw failure.apply(
                    "the record exceeds 8 MiB as JSON, so no bucket stores it", "split it into several records");
        }
    }
}
