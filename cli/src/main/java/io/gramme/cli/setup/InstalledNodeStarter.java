package io.gramme.cli.setup;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts this machine's node and waits for it to become ready. */
final class InstalledNodeStarter {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    /** The grace period for initial members that are starting concurrently on other machines. */
    private static final Duration OTHERS = Duration.ofSeconds(10);

    private final CliContext tool;
    private final InstalledNode node;
    private final NodeHttp http;

    InstalledNodeStarter(CliContext tool, InstalledNode node) {
        this.tool = tool;
        this.node = node;
        this.http = new NodeHttp(Duration.ofSeconds(2), node.credentials());
    }

    /** Starts the process, unless it is already running, and waits until the node responds. */
    void start() throws IOException {
        if (node.folder().process().isEmpty()) {
            node.folder().start(Map.of());
        }
        Await.until(node.name() + " does not respond", ExitCodes.UNAVAILABLE, tool.timeoutOr(PATIENCE), () -> {
            if (node.folder().process().isEmpty()) {
                throw node.folder().ended(node.name());
            }
            return hasOpened() ? "" : "see " + node.folder().log();
        });
    }

    /** The admin port responds while the store is still opening, which may yet fail. */
    private boolean hasOpened() {
        try {
            return !AdminClient.waitsFor(http.send(node.admin(), CliRequest.get("/health/ready")), "starting");
        } catch (CommandFailure silent) {
            return false;
        }
    }

    /**
     * Waits until the node is serving, or until it is clear that bootstrap cannot complete yet.
     *
     * @return the initial members that have not been started; empty if the node is serving
     */
    List<String> awaitCluster() {
        long begun = System.nanoTime();
        List<String> missing = new ArrayList<>();
        Await.until(node.name() + " is not ready", ExitCodes.UNHEALTHY, tool.timeoutOr(PATIENCE), () -> {
            String waiting = waitingFor();
            missing.clear();
            if (!waiting.isEmpty() && System.nanoTime() - begun > OTHERS.toNanos()) {
                missing.addAll(unreachableInitialMembers());
            }
            return missing.isEmpty() ? waiting : "";
        });
        return missing;
    }

    /** The unmet readiness conditions; empty once the node is serving. A joining node needs only the ring. */
    private String waitingFor() {
        try {
            CliResponse answer = node.isInitialMember()
                    ? http.send(node.admin(), CliRequest.get("/health/ready"))
                    : http.send(node.data(), CliRequest.get("/v1/ring"));
            if (AdminClient.isOutOfService(answer)) {
                tool.console().note(node.name() + " is waiting for " + AdminClient.waitingFor(answer));
                return "";
            }
            return answer.isGood() ? "" : AdminClient.waitingFor(answer);
        } catch (CommandFailure notYet) {
            return String.valueOf(notYet.getMessage());
        }
    }

    private List<String> unreachableInitialMembers() {
        return node.seeds().stream().filter(seed -> !isLive(node.adminOf(seed))).toList();
    }

    private boolean isLive(URI admin) {
        try {
            return http.send(admin, CliRequest.get("/health/live")).isGood();
        } catch (CommandFailure silent) {
            return false;
        }
    }
}
