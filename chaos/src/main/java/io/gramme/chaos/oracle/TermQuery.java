package io.gramme.chaos.oracle;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Match;
import io.gramme.node.store.terms.Scalar;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a find. It decides from parsed JSON which values match and in which order, so that the oracle does
 * not depend on the node's extraction and encoding of terms. Strings must be ASCII and too short to be truncated.
 *
 * @param equalTo the JSON of the leading fields' values
 * @param from the JSON of the next field's inclusive lower bound
 * @param to the JSON of its exclusive upper bound
 */
public record TermQuery(
        IndexSpec index,
        List<String> equalTo,
        @Nullable String prefix,
        @Nullable String from,
        @Nullable String to,
        boolean reverse) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<JsonNodeType> TYPE_ORDER =
            List.of(JsonNodeType.NULL, JsonNodeType.BOOLEAN, JsonNodeType.NUMBER, JsonNodeType.STRING);

    /** All rows of an index. */
    public TermQuery(IndexSpec index, boolean reverse) {
        this(index, List.of(), null, null, null, reverse);
    }

    /** The query in the node's terms. */
    public Match match() {
        return new Match(
                index,
                equalTo.stream().map(TermQuery::scalar).toList(),
                new Match.Range(prefix, from == null ? null : scalar(from), to == null ? null : scalar(to)),
                reverse);
    }

    private static Scalar scalar(String json) {
        JsonNode value = parse(json);
        return new Scalar(Scalar.Type.valueOf(value.getNodeType().name()), value.asText());
    }

    /** Returns the term of a row. */
    static List<JsonNode> termOf(FindResult.Row row) {
        return row.term().stream()
                .map(field -> field.type() == Scalar.Type.STRING ? TextNode.valueOf(field.text()) : parse(field.text()))
                .toList();
    }

    /** Numbers become doubles, so that equal terms are equal lists. */
    private static JsonNode normalize(JsonNode value) {
        return value.isNumber() ? DoubleNode.valueOf(value.doubleValue()) : value;
    }

    private static JsonNode parse(String json) {
        try {
            return normalize(JSON.readTree(json));
        } catch (JsonProcessingException notJson) {
            return MissingNode.getInstance();
        }
    }

    /** Returns the first matching term of a value, or an empty list. */
    List<JsonNode> firstTerm(ValueBytes value) {
        JsonNode json = parse(new String(value.toByteArray(), StandardCharsets.UTF_8));
        List<List<JsonNode>> terms = List.of(List.of());
        for (int i = 0; i < index.fields().size(); i++) {
            List<JsonNode> scalars = valuesAt(
                            json, JsonPointer.compile(index.fields().get(i)))
                    .filter(JsonNode::isValueNode)
                    .map(scalar -> fold(normalize(scalar)))
                    .toList();
            List<JsonNode> choices = scalars.isEmpty() && i > 0 ? List.of(NullNode.getInstance()) : scalars;
            terms = terms.stream()
                    .flatMap(term -> choices.stream()
                            .map(next -> Stream.concat(term.stream(), Stream.of(next))
                                    .toList()))
                    .toList();
        }
        return first(terms.stream().filter(this::matches));
    }

    private Stream<JsonNode> valuesAt(JsonNode value, JsonPointer pointer) {
        if (pointer.matches()) {
            return value.isArray() ? value.valueStream() : Stream.of(value);
        } else if (!value.isArray()) {
            return valuesAt(value.path(pointer.getMatchingProperty()), pointer.tail());
        } else if (!index.entersArrays()) {
            return Stream.empty();
        }
        return pointer.mayMatchElement()
                ? valuesAt(value.path(pointer.getMatchingIndex()), pointer.tail())
                : value.valueStream().filter(JsonNode::isObject).flatMap(element -> valuesAt(element, pointer));
    }

    private JsonNode fold(JsonNode value) {
        return index.ignoresCase() && value.isTextual()
                ? TextNode.valueOf(value.asText().toLowerCase(Locale.ROOT))
                : value;
    }

    /** Returns the first of some terms, ignoring empty lists, or an empty list. */
    List<JsonNode> first(Stream<List<JsonNode>> terms) {
        return terms.filter(term -> !term.isEmpty()).min(this::compare).orElse(List.of());
    }

    private boolean matches(List<JsonNode> term) {
        if (!term.subList(0, equalTo.size())
                .equals(equalTo.stream().map(json -> fold(parse(json))).toList())) {
            return false;
        }
        JsonNode next = term.get(Math.min(equalTo.size(), term.size() - 1));
        return (prefix == null
                        || (next.isTextual()
                                && next.asText()
                                        .startsWith(
                                                fold(TextNode.valueOf(prefix)).asText())))
                && (from == null || isWithin(next, fold(parse(from)), order -> order >= 0))
                && (to == null || isWithin(next, fold(parse(to)), order -> order < 0));
    }

    private static boolean isWithin(JsonNode value, JsonNode bound, IntPredicate side) {
        return value.getNodeType() == bound.getNodeType() && side.test(compareScalars(value, bound));
    }

    /** Compares two terms in the find's direction. */
    int compare(List<JsonNode> first, List<JsonNode> second) {
        int order = Arrays.compare(
                first.toArray(JsonNode[]::new), second.toArray(JsonNode[]::new), TermQuery::compareScalars);
        return reverse ? -order : order;
    }

    private static int compareScalars(JsonNode first, JsonNode second) {
        return Comparator.<JsonNode>comparingInt(value -> TYPE_ORDER.indexOf(value.getNodeType()))
                .thenComparingDouble(JsonNode::doubleValue)
                .thenComparing(value -> value.asText())
                .compare(first, second);
    }
}
