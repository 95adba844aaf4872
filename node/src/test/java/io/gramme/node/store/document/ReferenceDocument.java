package io.gramme.node.store.document;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The specification of a document under concurrency: the facts that a replica has seen, minus those that it has seen
 * removed. It keeps every increment for ever, and has no dots, shares, receipts or folding. All attempts of a request
 * produce the same facts, so they count once.
 *
 * <p>Each path must always hold the same kind of field, and objects without fields are left out.
 */
final class ReferenceDocument {
    private final Map<Fact, Written> seen = new HashMap<>();
    private final Set<Fact> removed = new HashSet<>();
    private final Set<Long> attemptTimestamps = new HashSet<>();

    enum Kind {
        /** A scalar was set. */
        SCALAR,
        /** An array was set. Its items are facts of their own. */
        ARRAY,
        ITEM,
        ELEMENT,
        /** One attempt removed an element. It may also remove that element from an array that was set concurrently. */
        WITHDRAWAL,
        INCREMENT
    }

    /** @param position of an item in its array, the timestamp of a withdrawal, otherwise 0 */
    record Fact(int request, Kind kind, String path, String json, long position) {
        boolean isUnder(String prefix) {
            return path.equals(prefix) || path.startsWith(prefix + "/");
        }
    }

    private record Written(long timestamp, long expiryMillis) {}

    ReferenceDocument copy() {
        ReferenceDocument copy = new ReferenceDocument();
        copy.merge(this);
        return copy;
    }

    void merge(ReferenceDocument other) {
        if (covers(other)) {
            return;
        }
        other.seen.forEach(this::add);
        removed.addAll(other.removed);
        attemptTimestamps.addAll(other.attemptTimestamps);
    }

    boolean covers(ReferenceDocument other) {
        return attemptTimestamps.containsAll(other.attemptTimestamps);
    }

    /** The number of attempts that this replica has seen. */
    int size() {
        return attemptTimestamps.size();
    }

    /** Records that an attempt was applied, which its timestamp identifies. */
    void recordAttempt(long timestamp) {
        attemptTimestamps.add(timestamp);
    }

    void add(Fact fact, long timestamp, long expiryMillis) {
        add(fact, new Written(timestamp, expiryMillis));
    }

    /** Of several attempts, the last one gives the timestamp. */
    private void add(Fact fact, Written written) {
        seen.merge(fact, written, (one, other) -> one.timestamp >= other.timestamp ? one : other);
    }

    /** Removes the matching facts that a writer has seen. */
    void remove(ReferenceDocument writer, Predicate<Fact> matching) {
        writer.seen.keySet().stream().filter(matching).forEach(removed::add);
    }

    /** Whether this replica has an increment under a path that a writer has not seen. */
    boolean hasUnseenIncrement(ReferenceDocument writer, String path) {
        return seen.keySet().stream()
                .anyMatch(fact -> fact.kind == Kind.INCREMENT && fact.isUnder(path) && !writer.seen.containsKey(fact));
    }

    /** Returns the elements of a set that a concurrent removal may or may not have taken out of its array. */
    List<String> contestedElements(String path) {
        List<Fact> facts = seen.keySet().stream()
                .filter(fact -> fact.path.equals(path) && !removed.contains(fact))
                .toList();
        return ofKind(facts, Kind.ITEM)
                .map(Fact::json)
                .filter(json -> ofKind(facts, Kind.WITHDRAWAL).anyMatch(fact -> fact.json.equals(json)))
                .toList();
    }

    /** Returns the JSON of each field by its path, without the {@link #contestedElements} elements. */
    Map<String, String> view(long nowMillis) {
        Map<String, List<Fact>> byPath = seen.keySet().stream()
                .filter(fact -> !removed.contains(fact))
                .filter(fact -> seen.get(fact).expiryMillis == 0 || nowMillis < seen.get(fact).expiryMillis)
                .collect(Collectors.groupingBy(Fact::path));
        Map<String, String> fields = new TreeMap<>();
        byPath.forEach((path, facts) -> fields.put(path, valueOf(facts)));
        fields.values().removeIf(String::isEmpty);
        return fields;
    }

    private String valueOf(List<Fact> facts) {
        Fact newest = facts.stream()
                .filter(fact -> fact.kind == Kind.SCALAR || fact.kind == Kind.ARRAY)
                .max(Comparator.comparingLong(fact -> seen.get(fact).timestamp))
                .orElse(null);
        if (ofKind(facts, Kind.INCREMENT).findAny().isPresent()) {
            long sum = ofKind(facts, Kind.INCREMENT)
                    .mapToLong(fact -> Long.parseLong(fact.json))
                    .sum();
            return String.valueOf(sum + (newest == null ? 0 : Long.parseLong(newest.json)));
        }
        if (newest != null && newest.kind == Kind.SCALAR) {
            return newest.json;
        }
        List<String> members = new ArrayList<>();
        ofKind(facts, Kind.ITEM)
                .filter(item -> newest != null && item.request == newest.request)
                .sorted(Comparator.comparingLong(Fact::position))
                .forEach(item -> members.add(item.json));
        Set<String> added = ofKind(facts, Kind.ELEMENT).map(Fact::json).collect(Collectors.toCollection(TreeSet::new));
        members.forEach(added::remove);
        members.addAll(added);
        if (newest == null && members.isEmpty()) {
            return "";
        }
        members.removeAll(contestedElements(facts.get(0).path));
        return "[" + String.join(",", members) + "]";
    }

    private static Stream<Fact> ofKind(List<Fact> facts, Kind kind) {
        return facts.stream().filter(fact -> fact.kind == kind);
    }
}
