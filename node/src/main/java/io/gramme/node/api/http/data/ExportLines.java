package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.time.Instant;
import java.util.List;

/**
 * Formats keys for an export, one per line: the siblings document without the fields that are meaningful only in the
 * source cluster.
 */
public final class ExportLines {
    private static final int KEY_BYTES = 32;

    private final ValueResponses shown = new ValueResponses(new EncodedContexts(List.of(new byte[KEY_BYTES])));

    /** Returns the line, including its terminator, for a key with at least one value. */
    public byte[] line(Key key, LiveView view) {
        ObjectNode document = shown.document(key, view);
        document.remove("context");
        if (key.isItem()) {
            // The import of release 0.3.0 rejects this field, whereas it would ignore the sort key.
            document.put("type", "item");
        }
        for (int i = 0; i < view.siblings().size(); i++) {
            ObjectNode sibling = (ObjectNode) document.path("siblings").path(i);
            sibling.remove("tag");
            long expiry = view.siblings().get(i).content().expiryMillis();
            if (expiry > 0) {
                sibling.put("expires", Instant.ofEpochMilli(expiry).toString());
            }
        }
        return JsonLines.line(document).getBytes();
    }
}
