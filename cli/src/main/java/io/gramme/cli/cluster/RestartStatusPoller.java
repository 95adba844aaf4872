package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.Metrics;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Polls the status of all members, through any node that responds. */
final class RestartStatusPoller {
    /** A short timeout, because nodes stop and start during a rolling restart. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** Timeouts are retried, so that one slow response does not abort a restart in progress. */
    private static final int TRIES = 5;

    private final CliContext tool;
    private final NodeHttp http;

    RestartStatusPoller(CliContext tool) {
        this.tool = tool;
        this.http = new NodeHttp(PATIENCE, tool.target().credentials());
    }

    /** @throws CommandFailure if no node is reachable, or the contacted node times out repeatedly */
    List<RestartStatus> all() {
        for (int tries = 1; ; tries++) {
            try {
                return asked();
            } catch (CommandFailure late) {
                if (late.exitCode() != ExitCodes.TIMEOUT || tries == TRIES) {
                    throw late;
                }
            }
        }
    }

    private List<RestartStatus> asked() {
        AdminClient peek = AdminClient.of(tool, http, null);
        List<RestartStatus> all = new ArrayList<>();
        for (JsonNode member : ClusterCommand.byName(peek.cluster().path("members"))) {
            all.add(sight(peek, member));
        }
        return all;
    }

    private RestartStatus sight(AdminClient peek, JsonNode member) {
        String state = member.path("state").asText();
        try {
            URI admin = peek.to(member).admin();
            CliResponse ready = http.send(admin, CliRequest.get("/health/ready"));
            String trouble = !state.equals("alive")
                    ? "is " + state
                    : ready.isGood() ? "" : "is waiting for: " + AdminClient.waitingFor(ready);
            String version = http.send(admin, CliRequest.get("/version"))
                    .orFail()
                    .json()
                    .path("version")
                    .asText();
            Metrics metrics = Metrics.parse(new String(
                    http.send(admin, CliRequest.get("/metrics")).orFail().body(), StandardCharsets.UTF_8));
            return new RestartStatus(member, trouble, version, metrics.sum("jvm_uptime_seconds"));
        } catch (CommandFailure silent) {
            return new RestartStatus(member, state.equals("alive") ? "does not respond" : "is " + state, "", -1);
        }
    }
}
