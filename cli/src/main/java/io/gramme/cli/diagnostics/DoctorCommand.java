package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Profiles;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.LocalPorts;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks this machine and, if it is reachable, the cluster. */
@Command(
        name = "doctor",
        description = {
            "Checks this machine (open files, disk, fsync, ports) and the cluster, if it is reachable.",
            "The cluster checks cover quorum, settings, versions, clocks and hints. Exits with 10 if a check fails."
        })
public final class DoctorCommand implements Callable<Integer> {
    private final CliContext cli;

    @Option(names = "--dir", paramLabel = "DIR", description = "Directory whose disk is checked (default: ~/.gramme).")
    Path directory = CliDirectory.directory();

    @Option(names = "--machine-only", description = "Skips the cluster checks.")
    boolean machineOnly;

    public DoctorCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        List<Finding> findings = new ArrayList<>(new MachineChecks(directory).runAll());
        if (!machineOnly) {
            findings.addAll(checkCluster());
        }
        ObjectNode document = Json.object();
        ArrayNode findingsJson = document.putArray("findings");
        TextTable table = new TextTable("CHECK", "VERDICT", "DETAIL");
        boolean anyFailed = false;
        for (Finding finding : findings) {
            findingsJson.add(finding.document());
            table.row(finding.check(), finding.verdict().text(), finding.detail());
            anyFailed |= finding.verdict() == Finding.Verdict.FAIL;
        }
        cli.console().document(document, table::text);
        findings.stream()
                .filter(finding -> !finding.advice().isEmpty())
                .map(finding -> finding.check() + ": " + finding.advice())
                .distinct()
                .forEach(cli.console()::suggestNext);
        return anyFailed ? ExitCodes.UNHEALTHY : ExitCodes.OK;
    }

    /** Whether an option, the environment or the active profile names a cluster. */
    private boolean isClusterExpected() {
        return CliDirectory.firstNonBlank(
                        String.join(",", cli.endpoints),
                        cli.admin,
                        cli.profile,
                        System.getenv("GRAMME_ENDPOINTS"),
                        System.getenv("GRAMME_PROFILE"),
                        Profiles.open().current())
                != null;
    }

    private List<Finding> checkCluster() {
        try {
            return new ClusterChecks(AdminClient.of(cli)).runAll();
        } catch (CommandFailure failure) {
            if (isClusterExpected() || failure.exitCode() == ExitCodes.AUTH) {
                String advice = failure.nextStep() == null ? "check -e and --admin" : failure.nextStep();
                return List.of(Finding.fail("cluster", String.valueOf(failure.getMessage()), advice));
            }
            int usedPort = LocalPorts.firstUsedPort(LocalPorts.DEFAULT_BASE_PORT, 1);
            return List.of(
                    Finding.ok("cluster", "no node responded"),
                    usedPort == 0
                            ? Finding.ok("ports", "7070 to 7072 are free")
                            : Finding.warn(
                                    "ports",
                                    "port " + usedPort + " is in use",
                                    "choose other ports with gramme local up --base-port"));
        }
    }
}
