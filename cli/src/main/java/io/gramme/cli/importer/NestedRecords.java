package io.gramme.cli.importer;

import io.gramme.cli.data.JsonText;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the array or object of records inside a JSON document, for a hint. The methods take compact JSON. */
record NestedRecords(RecordKeys keys, Predicate<String> hasKeyFields) {
    static final String COLUMNS_ADVICE =
            "the file lists columns; export one object per record, as pandas does with orient=\"records\"";

    private static final int MAX_POINTER_CHARS = 100;

    /** @param hasKeys whether most of the records have the key fields */
    private record Place(String pointer, String json, List<String> records, boolean hasKeys) {}

    /** Prefers records that have the key fields, and then the largest place. */
    Optional<String> advice(String json) {
        if (hasColumns(json)) {
            Map<String, String> members = JsonText.members(json);
            boolean mayBeRecords = members.values().stream().noneMatch(value -> value.startsWith("{\"0\":"))
                    && Stream.concat(Stream.of("columns"), keys.keyFields().stream())
                            .noneMatch(members::containsKey);
            String option = InputErrors.option("--members", nameField(keys, List.of()));
            return Optional.of(COLUMNS_ADVICE
                    + (mayBeRecords ? "; otherwise, pass" + option + " if each member is a record" : ""));
        }
        Comparator<Place> order = Comparator.comparing(Place::hasKeys).thenComparingInt(place -> place.json.length());
        return places("", json).max(order).map(place -> {
            String array = place.pointer.isEmpty() ? "" : InputErrors.option("--array", place.pointer);
            String members = InputErrors.option("--members", nameField(keys, place.records));
            return "pass" + array + (place.json.startsWith("[") ? "" : members) + " to read only the records inside it";
        });
    }

    /**
     * The field for {@code --members}. A member's name becomes the key, unless the records have the key field already.
     */
    static String nameField(RecordKeys keys, List<String> records) {
        return Stream.concat(keys.keyFields().stream().limit(1), Stream.iterate("member", name -> name + "_"))
                .filter(name -> records.stream()
                        .noneMatch(record -> JsonText.members(record).containsKey(name)))
                .findFirst()
                .orElseThrow();
    }

    private Stream<Place> places(String pointer, String json) {
        Map<String, String> members = JsonText.members(json);
        if (pointer.length() > MAX_POINTER_CHARS || hasColumns(json)) {
            return Stream.empty();
        } else if (json.startsWith("[") || areAlike(members.values())) {
            List<String> records = List.copyOf(children(json).values());
            boolean hasKeys = 2 * records.stream().filter(hasKeyFields).count() > records.size();
            return Stream.of(new Place(pointer, json, records, hasKeys)).filter(place -> hasKeys || !members.isEmpty());
        }
        return members.entrySet().stream()
                .filter(member -> !(member.getKey().equals("schema") && members.containsKey("data")))
                .flatMap(member -> places(pointer + JsonText.pointerTo(member.getKey()), member.getValue())
                        .filter(place -> place.json.contains("{") || place.json.length() > json.length() / 2));
    }

    /** Whether the members are a table's columns, or the lists of its column names and of its rows. */
    boolean hasColumns(String json) {
        Map<String, String> members = JsonText.members(json);
        if (members.containsKey("columns") && members.getOrDefault("data", "").startsWith("[[")) {
            return true;
        }
        Set<String> rows =
                children(members.values().stream().findFirst().orElse("[]")).keySet();
        boolean hasKeyColumn = !rows.isEmpty() && keys.keyFields().stream().anyMatch(members::containsKey);
        Predicate<String> isColumn =
                value -> !value.startsWith("[{") && children(value).keySet().equals(rows);
        return members.size() > 1
                && (hasKeyColumn || (!rows.isEmpty() && rows.stream().allMatch(row -> row.matches("\\d+"))))
                && members.values().stream().allMatch(isColumn);
    }

    /** The members of an object, or the elements of an array by position. */
    private static Map<String, String> children(String json) {
        Map<String, String> children = new HashMap<>();
        JsonText.forEach(json, children::put);
        return children;
    }

    /** Whether the values are objects that share a field with the first, or else arrays of other values. */
    static boolean areAlike(Collection<String> values) {
        Set<String> first =
                JsonText.members(values.stream().findFirst().orElse("")).keySet();
        Predicate<String> sharesField =
                value -> JsonText.members(value).keySet().stream().anyMatch(first::contains);
        Predicate<String> isList = value -> value.startsWith("[") && !value.startsWith("[{");
        return values.size() > 1 && values.stream().allMatch(first.isEmpty() ? isList : sharesField);
    }
}
