package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.time.Duration;
import java.util.List;

/** Polls the status of all members, through any node that responds. */
final class RestartStatusPoller {
    /** A short timeout, because nodes stop and start during a rolling restart. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Timeouts are retried, so that one slow response does not abort a restart in progress. */
    private static final int MAX_ATTEMPTS = 5;

    private final CliContext cli;
    private final NodeHttp http;
    private List<Member> unjoined = List.of();

    RestartStatusPoller(CliContext cli) {
        this.cli = cli;
        this.http = cli.pollingHttp(TIMEOUT);
    }

    /** @throws CommandFailure if no node is reachable, or the contacted node times out repeatedly */
    List<RestartStatus> poll() {
        for (int attempt = 1; ; attempt++) {
            try {
                return pollOnce();
            } catch (CommandFailure failure) {
                if (failure.exitCode() != ExitCodes.TIMEOUT || attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }

    /** The spares and other nodes outside the ring, which the last poll has omitted. */
    List<Member> unjoined() {
        return unjoined;
    }

    private List<RestartStatus> pollOnce() {
        AdminClient admin = AdminClient.of(cli, http, null);
        ClusterStatus status = admin.fetchStatus();
        unjoined = status.unjoined();
        return Member.sortedByName(status.members()).stream()
                .map(member -> statusOf(admin, member))
                .toList();
    }

    private static RestartStatus statusOf(AdminClient admin, Member member) {
        String stateProblem = "is " + member.state();
        try {
            AdminClient node = admin.connectTo(member);
            CliResponse readiness = node.get("/health/ready");
            String readinessProblem =
                    readiness.isSuccess() ? "" : "is waiting for: " + AdminClient.describeUnmetConditions(readiness);
            String version = node.fetch("/version").path("version").asText();
            double uptimeSeconds = node.fetchMetrics().sum("jvm_uptime_seconds");
            return new RestartStatus(
                    member, member.isAlive() ? readinessProblem : stateProblem, version, uptimeSeconds);
        } catch (CommandFailure unavailable) {
            return new RestartStatus(member, member.isAlive() ? "does not respond" : stateProblem, "", -1);
        }
    }
}
