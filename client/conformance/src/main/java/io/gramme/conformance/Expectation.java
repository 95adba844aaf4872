package io.gramme.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Matches results against the patterns of the cases. */
final class Expectation {
    private Expectation() {}

    static void check(JsonNode pattern, JsonNode actual) {
        if (!matches(pattern, actual)) {
            throw new AssertionError(
                    "expected " + Messages.abbreviate(pattern) + ", but got " + Messages.abbreviate(actual));
        }
    }

    /** An object may have further members, {@code null} also matches a missing one, and numbers compare exactly. */
    static boolean matches(JsonNode pattern, JsonNode actual) {
        if (pattern.isObject()) {
            return pattern.isEmpty()
                    ? actual.isObject()
                    : pattern.properties().stream()
                            .allMatch(member -> matchesMember(member.getKey(), member.getValue(), actual));
        }
        if (pattern.isArray()) {
            return actual.isArray()
                    && actual.size() == pattern.size()
                    && IntStream.range(0, pattern.size()).allMatch(i -> matches(pattern.get(i), actual.get(i)));
        }
        if (pattern.isNumber()) {
            return actual.isNumber() && pattern.decimalValue().compareTo(actual.decimalValue()) == 0;
        }
        return pattern.equals(actual) || (pattern.isNull() && actual.isMissingNode());
    }

    private static boolean matchesMember(String name, JsonNode pattern, JsonNode actual) {
        return switch (name) {
            case "$not" -> !matches(pattern, actual);
            case "$regex" ->
                actual.isTextual()
                        && Pattern.compile(pattern.asText())
                                .matcher(actual.asText())
                                .find();
            case "$above" -> actual.isNumber() && actual.decimalValue().compareTo(pattern.decimalValue()) > 0;
            case "$bytes" -> pattern.equals(actual.path(name));
            case "$unordered" -> actual.isArray() && matchesInAnyOrder(pattern, actual);
            default -> {
                if (name.startsWith("$")) {
                    throw new IllegalArgumentException("unknown pattern " + name);
                }
                yield actual.isObject() && matches(pattern, actual.path(name));
            }
        };
    }

    private static boolean matchesInAnyOrder(JsonNode patterns, JsonNode actual) {
        List<JsonNode> unmatched = new ArrayList<>();
        actual.forEach(unmatched::add);
        for (JsonNode pattern : patterns) {
            if (!unmatched.stream()
                    .filter(element -> matches(pattern, element))
                    .findFirst()
                    .map(unmatched::remove)
                    .orElse(false)) {
                return false;
            }
        }
        return unmatched.isEmpty();
    }
}
