package io.gramme.node.api.http.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Json;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * A change or a refused change, as recorded in the audit log.
 *
 * @param caller the access token's name, the certificate's subject, or "anyone"
 * @param sourceAddress the request's source address
 * @param outcome done, begun, failed, cancelled or refused
 * @param reason the reason for a failure; empty on success
 * @param requestId empty if no request caused the event
 */
public record AuditEvent(
        String caller, String sourceAddress, String action, String outcome, String reason, String requestId) {
    /** Returns the JSON line that is stored and served. */
    String toJsonLine(Instant time, String node) {
        ObjectNode json = Json.object()
                .put("at", time.toString())
                .put("node", node)
                .put("who", caller)
                .put("from", sourceAddress)
                .put("what", action)
                .put("outcome", outcome);
        if (!reason.isEmpty()) {
            json.put("why", reason);
        }
        if (!requestId.isEmpty()) {
            json.put("requestId", requestId);
        }
        return new String(Json.bytes(json), StandardCharsets.UTF_8);
    }

    /** Formats the event for the log. Control characters are replaced, so clients cannot forge log lines. */
    @Override
    public String toString() {
        String text = caller + " from " + sourceAddress + ": " + action + ": " + outcome
                + (reason.isEmpty() ? "" : ": " + reason);
        return text.replaceAll("\\p{Cntrl}", "?");
    }
}
