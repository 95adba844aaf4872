package io.gramme.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.NodeHttp.Ask;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Polls the status of all members, through any node that responds. */
final class NodeSights {
    /** A short timeout, because nodes stop and start during a rolling restart. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** Timeouts are retried, so that one slow response does not abort a restart in progress. */
    private static final int TRIES = 5;

    private final Tool tool;
    private final NodeHttp http;

    NodeSights(Tool tool) {
        this.tool = tool;
        this.http = new NodeHttp(PATIENCE, tool.target().credentials());
    }

    /** @throws ToolFailure if no node is reachable, or the contacted node times out repeatedly */
    List<NodeSight> all() {
        for (int tries = 1; ; tries++) {
            try {
                return asked();
            } catch (ToolFailure late) {
                if (late.exitCode() != ExitCodes.TIMEOUT || tries == TRIES) {
                    throw late;
                }
            }
        }
    }

    private List<NodeSight> asked() {
        ClusterPeek peek = ClusterPeek.of(tool, http, null);
        List<NodeSight> all = new ArrayList<>();
        for (JsonNode member : ClusterCommand.byName(peek.cluster().path("members"))) {
            all.add(sight(peek, member));
        }
        return all;
    }

    private NodeSight sight(ClusterPeek peek, JsonNode member) {
        String state = member.path("state").asText();
        try {
            URI admin = peek.to(member).admin();
            Answer ready = http.send(admin, Ask.get("/health/ready"));
            String trouble = !state.equals("alive")
                    ? "is " + state
                    : ready.isGood() ? "" : "is waiting for: " + ClusterPeek.waitingFor(ready);
            String version = http.send(admin, Ask.get("/version"))
                    .orFail()
                    .json()
                    .path("version")
                    .asText();
            Metrics metrics = Metrics.parse(
                    new String(http.send(admin, Ask.get("/metrics")).orFail().body(), StandardCharsets.UTF_8));
            return new NodeSight(member, trouble, version, metrics.sum("jvm_uptime_seconds"));
        } catch (ToolFailure silent) {
            return new NodeSight(member, state.equals("alive") ? "does not respond" : "is " + state, "", -1);
        }
    }
}
