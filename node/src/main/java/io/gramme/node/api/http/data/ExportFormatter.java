package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.util.List;

/**
 * Formats keys for an export, one per line: the siblings document without the fields that are meaningful only in the
 * source cluster.
 */
public final class ExportFormatter {
    private final SiblingsJson siblings = new SiblingsJson(false);

    /** Whether a key belongs in an export. A lock does not, because its lease means nothing in another cluster. */
    public static boolean includes(Key key, LiveView view) {
        return !key.isStrong() || !Leases.isLease(view.siblings().get(0).content());
    }

    /**
     * Returns the line, including its terminator, for a key with at least one value.
     *
     * @param isDocument whether an import may exceed a document's limits, and expects a merge bucket
     */
    public ResponseBody line(Key key, LiveView view, boolean isDocument) {
        ObjectNode document = Json.object();
        Json.putBytes(document, "bucket", key.bucket());
        Json.putKey(document, key);
        document.set("siblings", Json.streamed(out -> siblings.write(out, view)));
        if (key.isItem()) {
            // The import of release 0.3.0 rejects this field, whereas it would ignore the sort key.
            document.put("type", "item");
        } else if (key.isStrong()) {
            document.put("type", "strong");
        }
        if (isDocument) {
            document.put("document", true);
        }
        return JsonLines.lines(List.of(document));
    }
}
