package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.output.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditCommandTest {
    /** Unauthenticated attempts are also shown, and their paths may contain any characters. */
    @Test
    void printsAnEventOnOneLineRegardlessOfItsContent() {
        JsonNode event = Json.object()
                .put("at", "2026-01-01T00:00:00Z")
                .put("node", "n1")
                .put("who", "anyone")
                .put("from", "10.0.0.9")
                .put("what", "token revoke x\n2026-01-01T00:00:00Z  n1  me: \u001b[2Jplan clear")
                .put("outcome", "refused");
        assertThat(AuditCommand.formatEvents(List.of(event)))
                .isEqualTo("2026-01-01T00:00:00Z  n1  anyone from 10.0.0.9:"
                        + " token revoke x?2026-01-01T00:00:00Z  n1  me: ?[2Jplan clear: refused\n");
    }
}
