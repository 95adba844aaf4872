package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.store.causality.LiveView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Content negotiation: selects the offered representation that the client prefers (RFC 9110 §12.5.1). */
final class Negotiation {
    private static final String DEFAULT_TYPE = "application/octet-stream";
    private static final String PROBLEM_TYPE = Headers.PROBLEM_JSON.toString();

    private Negotiation() {}

    /**
     * Negotiates for a key's live versions. One value is sent raw or as the siblings document; several only as the
     * document.
     */
    static ValueResponses.Representation ofView(@Nullable String accept, LiveView view) {
        if (view.siblings().size() == 1) {
            return ofValue(accept, view.siblings().get(0).content().contentType());
        }
        List<Range> ranges = parseRanges(accept);
        boolean onlyDocument =
                !ranges.isEmpty() && ranges.stream().allMatch(range -> range.type.equals(Headers.SIBLINGS_JSON));
        return onlyDocument ? ValueResponses.Representation.DOCUMENT : ValueResponses.Representation.ANY;
    }

    /** Negotiates for one value of the given type. The raw value wins a tie. */
    static ValueResponses.Representation ofValue(@Nullable String accept, String valueType) {
        if (accept == null || accept.equals("*/*") || parseRanges(accept).isEmpty()) {
            return ValueResponses.Representation.ANY;
        }
        String type = valueType.isEmpty()
                ? DEFAULT_TYPE
                : valueType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        String best = best(accept, List.of(type, Headers.SIBLINGS_JSON));
        if (best == null) {
            return ValueResponses.Representation.NONE;
        }
        // A stored value of the document's type must not pass for the document that the client has asked for.
        boolean isRaw = best.equals(type)
                && !(type.equals(Headers.SIBLINGS_JSON)
                        && accept.toLowerCase(Locale.ROOT).contains(type));
        return isRaw ? ValueResponses.Representation.ANY : ValueResponses.Representation.DOCUMENT;
    }

    /** Returns the first type with the highest weight, or {@code null} if the client accepts none. */
    static @Nullable String best(@Nullable String accept, List<String> offered) {
        List<Range> ranges = parseRanges(accept);
        if (ranges.isEmpty()) {
            return offered.get(0);
        }
        String best = null;
        double maxWeight = 0;
        for (String type : offered) {
            double weight = weight(ranges, type);
            if (weight > maxWeight) {
                maxWeight = weight;
                best = type;
            }
        }
        return best;
    }

    /** A lower-case media range and its weight. */
    private record Range(String type, double weight) {
        int specificity(String offered) {
            if (type.equals(offered)) {
                return 2;
            }
            if (type.equals("*/*")) {
                return 0;
            }
            return type.endsWith("/*") && offered.startsWith(type.substring(0, type.length() - 1)) ? 1 : -1;
        }
    }

    /**
     * Parses an Accept header; an empty result accepts everything. The problem type is ignored, because generated
     * clients may list only that type.
     */
    private static List<Range> parseRanges(@Nullable String accept) {
        List<Range> ranges = new ArrayList<>();
        for (String range :
                accept == null ? new String[0] : accept.toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] parts = range.split(";", -1);
            String type = parts[0].strip();
            if (!range.isBlank() && !type.equals(PROBLEM_TYPE)) {
                ranges.add(new Range(type, quality(parts)));
            }
        }
        return ranges;
    }

    /** Returns the weight of the most specific matching range. */
    private static double weight(List<Range> ranges, String type) {
        double weight = 0;
        int maxSpecificity = -1;
        for (Range range : ranges) {
            int specificity = range.specificity(type);
            if (specificity > maxSpecificity) {
                maxSpecificity = specificity;
                weight = range.weight;
            }
        }
        return weight;
    }

    private static double quality(String[] parts) {
        for (int i = 1; i < parts.length; i++) {
            String parameter = parts[i].strip();
            if (parameter.startsWith("q=")) {
                try {
                    return Math.max(0, Math.min(1, Double.parseDouble(parameter.substring(2))));
                } catch (NumberFormatException e) {
                    return 0;
                }
            }
        }
        return 1;
    }
}
