package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Asks the cluster whether a member may stop without causing an outage. */
public final class StopPermission {
    /** Covers a node that has just restarted, or has just missed a ping. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private StopPermission() {}

    /** The option of the commands that {@link #require} the permission. */
    public static final class ForceOption {
        @Option(names = "--force", description = "Skips the checks that prevent an outage; see gramme node ok-to-stop.")
        public boolean isSet;
    }

    /**
     * Returns why the member must not stop now, or an empty string if it may.
     *
     * @param member {@code null} for the node that responds
     */
    public static String refusal(AdminClient admin, @Nullable String member) {
        CliResponse response = admin.get("/v1/admin/ok-to-stop" + new QueryStringBuilder().add("member", member));
        if (response.problemType().equals("no-such-route")) {
            return refusalOfOlderRelease(admin.get(ClusterStatus.ROUTE).json(), member);
        } else if (member == null && response.problemType().equals("starting")) {
            return "";
        } else if (response.status() == 409) {
            return response.json().path("detail").asText();
        }
        response.orFail();
        return "";
    }

    /** Like {@link #refusal} for the node that responds, which must also expect to start with its configuration. */
    public static String refusalOfRestart(AdminClient admin) {
        CliResponse status = admin.get(ClusterStatus.ROUTE);
        List<ClusterStatus.MemberProblem> problems =
                status.status() == 200 ? ClusterStatus.of(status.json()).problems() : List.of();
        return problems.stream()
                .filter(problem -> problem.reason().equals("config-invalid"))
                .map(ClusterStatus.MemberProblem::text)
                .findFirst()
                .orElseGet(() -> refusal(admin, null));
    }

    /** Releases up to 0.7.0 know only the risks in their status. */
    private static String refusalOfOlderRelease(JsonNode status, @Nullable String member) {
        String name = member == null ? status.path("node").asText() : member;
        for (JsonNode risk : status.at("/singleFailure/risks")) {
            if (risk.path("risk").asText().equals("quorum")
                    && Json.strings(risk.path("members")).contains(name)
                    && status.at("/partitions/withoutQuorum").asInt() == 0
                    && status.path("members").size() > 1) {
                return risk.path("text").asText();
            }
        }
        return "";
    }

    /** Waits briefly for the permission, as a command does that has {@code --force}. A failed check is no permission. */
    public static void require(Supplier<String> refusal) {
        String reason;
        try {
            reason = await(refusal, PATIENCE);
        } catch (CommandFailure failure) {
            throw new CommandFailure(
                    failure.exitCode(),
                    "cannot check whether the node may stop: " + failure.getMessage(),
                    (failure.nextStep() == null ? "" : failure.nextStep() + "; ")
                            + "to skip the check, for example because the node hangs, pass --force");
        }
        if (!reason.isEmpty()) {
            throw new CommandFailure(
                    ExitCodes.UNHEALTHY,
                    reason,
                    "resolve that (see gramme cluster status), or accept the outage with --force");
        }
    }

    /** Returns the last refusal, or an empty string as soon as there is none. */
    public static String await(Supplier<String> refusal, Duration timeout) {
        long startNanos = System.nanoTime();
        String reason = refusal.get();
        while (!reason.isEmpty() && System.nanoTime() - startNanos < timeout.toNanos()) {
            Await.pause(PAUSE);
            reason = refusal.get();
        }
        return reason;
    }
}
