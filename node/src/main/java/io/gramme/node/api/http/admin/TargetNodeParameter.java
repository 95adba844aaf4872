package io.gramme.node.api.http.admin;

import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The target node of an admin request, from the {@code node} query parameter that every route accepts.
 *
 * @param node the target's name or id, or {@code null} for the receiving node
 * @param remainingQuery the remaining query, or {@code null} if it is empty
 * @param problem the validation error, or {@code null}
 */
record TargetNodeParameter(
        @Nullable String node,
        @Nullable String remainingQuery,
        @Nullable Problem problem) {
    private static final String PARAMETER = "node=";

    static TargetNodeParameter of(@Nullable String query) {
        if (query == null || !query.contains(PARAMETER)) {
            return new TargetNodeParameter(null, query, null);
        }
        List<String> others = new ArrayList<>();
        String found = null;
        for (String pair : query.split("&", -1)) {
            if (!pair.startsWith(PARAMETER)) {
                others.add(pair);
            } else if (found != null) {
                return new TargetNodeParameter(null, query, Problem.invalidParameter("parameter node is given twice"));
            } else {
                found = pair.substring(PARAMETER.length());
            }
        }
        String remainingQuery = others.isEmpty() ? null : String.join("&", others);
        if (found == null) {
            return new TargetNodeParameter(null, remainingQuery, null);
        }
        byte[] bytes = KvPath.decode(found, 0, found.length());
        String name = bytes == null ? null : Json.decodeUtf8(bytes);
        return name == null || name.isEmpty()
                ? new TargetNodeParameter(
                        null, remainingQuery, Problem.invalidParameter("node=" + found + " is not a valid node name"))
                : new TargetNodeParameter(name, remainingQuery, null);
    }
}
