package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.StopPermission;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lets scripts ask the question that restarts and drains ask. */
@Command(
        name = "ok-to-stop",
        description = {
            "Checks whether a node can stop now without making any request fail that succeeds at present.",
            "Exits with 10 and names the cause if it cannot. With --timeout, it waits that long for a yes."
        })
final class OkToStopCommand implements Callable<Integer> {
    private static final int LEVEL_WITH_LINK_REPORTS = 8;

    private final CliContext cli;

    @Parameters(
            arity = "0..1",
            paramLabel = "NODE",
            description = "The node's name (default: the node at the first endpoint).")
    @Nullable
    String node;

    @Option(names = "--each", description = "Checks that each member could stop alone, as before a rolling update.")
    boolean each;

    OkToStopCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        if (each && node != null) {
            throw CommandFailure.usage("--each checks all members, so omit " + node);
        }
        // Another node must answer for one that hangs.
        AdminClient admin = each || node != null ? AdminClient.of(cli) : AdminClient.ofExactNode(cli, null);
        ClusterStatus status = admin.fetchStatus();
        String name = node == null ? status.node() : node;
        boolean isUnjoined =
                status.unjoined().stream().anyMatch(other -> other.name().equals(name));
        List<String> names =
                each ? status.members().stream().map(Member::name).sorted().toList() : List.of(name);
        String refusal = StopPermission.await(
                () -> names.stream()
                        .filter(member -> each || !isUnjoined)
                        .map(member -> StopPermission.refusal(admin, each || node != null ? member : null))
                        .filter(reason -> !reason.isEmpty())
                        .findFirst()
                        .orElse(""),
                cli.timeoutOr(Duration.ZERO));
        if (!refusal.isEmpty()) {
            throw new CommandFailure(ExitCodes.UNHEALTHY, refusal, "gramme cluster status");
        }
        warnOfUncheckedLinks(cli, admin);
        // Keys can fail for good, or for other reasons than damage, so a refusal could prevent every restart.
        status.members().stream()
                .filter(member -> member.conditions().contains("failing-keys") && !names.equals(List.of(member.name())))
                .forEach(member -> cli.console()
                        .warn(member.name() + " reports failing-keys; if it is repairing them, the node that you stop"
                                + " may have their only intact copies"));
        cli.console().reportSuccess((each ? "any one member" : name) + " can stop now");
        return ExitCodes.OK;
    }

    /** Warns while a member runs a release that does not report its links. */
    static void warnOfUncheckedLinks(CliContext cli, AdminClient admin) {
        CliResponse response = admin.get(FeatureLevel.ROUTE);
        if (response.isSuccess() && FeatureLevel.of(response.json()).maxSupported() < LEVEL_WITH_LINK_REPORTS) {
            cli.console()
                    .warn(
                            "links of nodes with a release before 0.8.0 are not checked, and a stop can cause an outage if one"
                                    + " is cut; run gramme doctor first, which reports such links");
        }
    }
}
