package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.node.TextNode;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.JsonFields;
import io.gramme.node.store.terms.Match;
import io.gramme.node.store.terms.Scalar;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses the parameters that select the rows of a find. An error shows the correct form of the client's own value. */
final class FindCondition {
    static final List<String> PARAMETERS = List.of("eq", "prefix", "from", "to");

    private FindCondition() {}

    /** Returns {@code null} if the query has an error, which it then reports as its problem. */
    static @Nullable Match parse(Query query, IndexSpec index) {
        List<Scalar> equalTo = equalTo(query);
        Match.Range range = new Match.Range(query.text("prefix", null), bound(query, "from"), bound(query, "to"));
        try {
            Match match = new Match(index, equalTo, range, query.flag("reverse"));
            if (isInverted(match)
                    && isInverted(new Match(index, equalTo, new Match.Range(null, range.from(), range.to()), false))) {
                query.recordError("from sorts after to; from is the lower bound, also with reverse=true");
            }
            return query.problem() == null ? match : null;
        } catch (IllegalArgumentException e) {
            query.recordError(String.valueOf(e.getMessage()));
            return null;
        }
    }

    private static boolean isInverted(Match match) {
        return Arrays.compareUnsigned(match.lowerBound(), match.upperBound()) > 0;
    }

    private static List<Scalar> equalTo(Query query) {
        String text = query.text("eq", null);
        List<Scalar> values = text == null ? List.of() : JsonFields.parseScalars(text);
        if (text != null && values == null) {
            String remedy = isContainer(text)
                    ? " of strings, numbers, booleans or null; put strings in double quotes, as in eq=[\"open\",7]"
                    : "; write eq=[" + (JsonFields.parseScalar(text) == null ? quoted(text) : text) + "]";
            query.recordError("eq=" + text + " is not a JSON array" + remedy);
        }
        return values == null ? List.of() : values;
    }

    private static @Nullable Scalar bound(Query query, String name) {
        String text = query.text(name, null);
        Scalar bound = text == null ? null : JsonFields.parseScalar(text);
        if (text != null && bound == null) {
            String remedy = isContainer(text) || text.isEmpty() || text.startsWith("\"")
                    ? "give one value, as in " + name + "=\"2026-03\" or " + name + "=18"
                    : "for a string, write " + name + "=" + quoted(text);
            query.recordError(name + "=" + text + " is not a JSON string, number, boolean or null; " + remedy);
        }
        return bound;
    }

    private static boolean isContainer(String text) {
        return text.startsWith("[") || text.startsWith("{");
    }

    private static String quoted(String text) {
        return TextNode.valueOf(text).toString();
    }
}
