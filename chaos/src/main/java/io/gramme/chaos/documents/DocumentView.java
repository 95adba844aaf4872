package io.gramme.chaos.documents;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A document as a reader received it, split into the names of its facts.
 *
 * @param counts how often each fact counts
 * @param paths the JSON pointers of the fields that are not objects
 * @param etag {@code null} if there is no document
 */
record DocumentView(
        Map<String, Integer> counts,
        Set<String> paths,
        CausalContext context,
        @Nullable String etag,
        long endedNanos) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** @throws UncheckedIOException if the value is not JSON */
    static DocumentView of(LiveView live, long endedNanos) {
        DocumentView view = new DocumentView(
                new LinkedHashMap<>(),
                new HashSet<>(),
                live.context(),
                live.isNotFound() ? null : live.etag(),
                endedNanos);
        try {
            for (Sibling sibling : live.siblings()) {
                view.add("", JSON.readTree(sibling.content().value().toByteArray()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("a document is not JSON", e);
        }
        return view;
    }

    private void add(String path, JsonNode value) {
        if (value.isObject()) {
            value.properties().forEach(member -> add(path + "/" + member.getKey(), member.getValue()));
            return;
        }
        paths.add(path);
        if (value.isArray()) {
            value.forEach(element -> count(path, element.toString(), 1));
        } else if (value.isIntegralNumber()) {
            long sign = Long.signum(value.longValue());
            long remaining = Math.abs(value.longValue());
            for (long amount = 1; remaining > 0; amount <<= 2, remaining >>= 2) {
                count(path, Long.toString(sign * amount), (int) (remaining & 3));
            }
        } else {
            count(path, value.toString(), 1);
        }
    }

    private void count(String path, String json, int times) {
        if (times > 0) {
            counts.merge(Fact.name(path, json), times, Integer::sum);
        }
    }

    /** Returns the same JSON, as a record with any other history may render it. */
    DocumentView withoutContext() {
        return new DocumentView(counts, paths, CausalContext.EMPTY, etag, endedNanos);
    }

    boolean contains(Fact fact) {
        return counts.containsKey(fact.name());
    }

    /** Whether its context covers an acknowledged copy of the change. */
    boolean covers(DocumentChange change) {
        return change.isCoveredBy(context);
    }
}
