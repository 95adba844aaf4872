package io.gramme.cli.setup;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Member;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.RegionNames;
import io.gramme.cli.local.LocalPorts;
import io.gramme.cli.local.SpareOption;
import io.gramme.cli.local.ThisMachine;
import io.gramme.cli.setup.ClusterInventory.Machine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets up a multi-machine cluster, starting with the current machine. */
@Command(
        name = "init",
        description = {
            "Sets up a multi-machine cluster; run it on the first machine.",
            "Writes the node's files to one directory, starts the node, and prints a join command for each",
            "other machine. TLS is enabled, and every request requires the generated access token."
        })
public final class InitCommand implements Callable<Integer> {
    private static final int MAX_BASE_PORT = 65_533;

    private final CliContext cli;

    @Parameters(
            arity = "0..*",
            paramLabel = "HOST[=ZONE]",
            description = "Host names or addresses that the machines use to reach each other, this machine first"
                    + " (default: only this machine). Zones default to a, b, c and so on.")
    List<String> hosts = new ArrayList<>();

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the cluster (default: gramme).")
    @Nullable
    String name;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Data port on all machines; the admin and peer ports are the next two (default: 7070).")
    @Nullable
    Integer basePort;

    @Option(
            names = "--add",
            paramLabel = "HOST[=ZONE]",
            description = "Prints the join command for an additional machine, or prints it again for a known one."
                    + " The code contains this node's current settings.")
    @Nullable
    String addedMachine;

    @Option(
            names = "--region",
            paramLabel = "NAME",
            description = "Region of the listed machines or, with --add, of the additional machine, which may be the"
                    + " first of a new region (default: the cluster's only region).")
    @Nullable
    String region;

    @Mixin
    SpareOption spare = new SpareOption();

    @Mixin
    InstallOptions install = new InstallOptions();

    public InitCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        NodeInstaller installer = new NodeInstaller(cli, install.directory, install.noStart);
        region = region == null ? null : RegionNames.parse(region);
        if (addedMachine != null) {
            return add(addedMachine);
        }
        if (spare.isSet()) {
            throw CommandFailure.usage(
                    "--replace-after applies only to an added machine",
                    "create the cluster, then run gramme init --add HOST=ZONE --replace-after TIME");
        }
        InstalledNode existing = InstalledNode.load(install.directory).orElse(null);
        if (existing != null && !install.force) {
            requireSameArguments(existing);
            installer.resume(existing, false);
            cli.console().document(NodeInstaller.document(existing), () -> "");
            String location = ClusterInventory.machinesIn(install.directory).isEmpty()
                    ? " on the first machine"
                    : NodeInstaller.directoryOption(install.directory);
            cli.console()
                    .suggestNext("gramme init --add HOST" + location + " prints a join command; --force starts over");
            return ExitCodes.OK;
        }
        return create(
                installer,
                existing,
                name == null ? "gramme" : name,
                basePort == null ? LocalPorts.DEFAULT_BASE_PORT : basePort);
    }

    private int create(NodeInstaller installer, @Nullable InstalledNode existing, String clusterName, int port)
            throws IOException {
        if (!clusterName.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
            throw CommandFailure.usage("invalid cluster name; use up to 64 letters, digits, '.', '_' and '-'");
        }
        if (port < 1 || port > MAX_BASE_PORT) {
            throw CommandFailure.usage("--base-port is " + port + "; use a port from 1 to " + MAX_BASE_PORT);
        }
        List<Machine> machines = parseMachines();
        checkMachines(machines);
        installer.prepare(machines.get(0).host(), port, existing);
        ClusterInventory inventory = ClusterInventory.create(
                clusterName, port, machines, CaFiles.readOrCreate(installer.directory(), clusterName));
        installer.write(inventory.createSetup(0));
        inventory.save(installer.directory());
        installer.start(machines.size() == 1);
        new JoinInvitations(cli, InstalledNode.load(install.directory).orElseThrow(), inventory)
                .print(IntStream.range(1, machines.size()).boxed().toList(), List.of());
        if (machines.size() == 1) {
            cli.console()
                    .suggestNext((install.noStart ? "" : "gramme put demo/hello world; ")
                            + "gramme init --add HOST adds a second machine; until then, there is only one copy of"
                            + " the data");
        }
        return ExitCodes.OK;
    }

    /** Fails if an argument describes a different cluster than the one that this machine already belongs to. */
    private void requireSameArguments(InstalledNode existing) {
        List<String> differences = new ArrayList<>();
        if (name != null && !name.equals(existing.clusterName())) {
            differences.add("its name is " + existing.clusterName() + ", not " + name);
        }
        if (basePort != null && basePort != existing.dataUri().getPort()) {
            differences.add("its base port is " + existing.dataUri().getPort() + ", not " + basePort);
        }
        String localRegion = existing.setting("node", "region");
        if (addedMachine == null && region != null && !region.equalsIgnoreCase(localRegion)) {
            differences.add("this machine's region is " + (localRegion.isEmpty() ? "not set" : localRegion) + ", not "
                    + region);
        }
        List<Machine> recorded = ClusterInventory.machinesIn(install.directory);
        if (!hosts.isEmpty() && !matchesRecorded(recorded, existing)) {
            differences.add(
                    recorded.isEmpty()
                            ? "it was initialized on another machine"
                            : "its machines are " + describe(recorded) + ", not " + describe(parseMachines()));
        }
        if (!differences.isEmpty()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    "nothing was changed: " + existing.managedDirectory().directory() + " holds " + existing.name()
                            + " of a different cluster: " + String.join("; ", differences),
                    "gramme init --add HOST adds a machine; --force starts over (the old directory is renamed)");
        }
    }

    /** Whether the arguments list the initial members, optionally followed by machines that were added later. */
    private boolean matchesRecorded(List<Machine> recorded, InstalledNode existing) {
        List<Machine> requested = parseMachines();
        if (requested.size() > recorded.size()
                || requested.size()
                        < ClusterInventory.initialMemberCount(
                                existing.managedDirectory().directory())) {
            return false;
        }
        return IntStream.range(0, requested.size())
                .allMatch(i -> requested.get(i).host().equals(recorded.get(i).host())
                        && (!hosts.get(i).contains("=")
                                || requested
                                        .get(i)
                                        .zone()
                                        .equals(recorded.get(i).zone())));
    }

    private static String describe(List<Machine> machines) {
        return machines.stream()
                .map(machine -> machine.host() + "=" + machine.zone())
                .collect(Collectors.joining(" "));
    }

    private List<Machine> parseMachines() {
        List<Machine> machines = new ArrayList<>();
        for (String argument : hosts.isEmpty() ? List.of(onlyAddress()) : hosts) {
            int equalsIndex = argument.indexOf('=');
            String zone = equalsIndex < 0
                    ? ClusterInventory.defaultZone(machines.size())
                    : parseZone(argument.substring(equalsIndex + 1));
            machines.add(new Machine(
                    HostName.parse(equalsIndex < 0 ? argument : argument.substring(0, equalsIndex)),
                    zone,
                    region == null ? "" : region));
        }
        return machines;
    }

    private static String parseZone(String text) {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
            throw CommandFailure.usage("'" + text + "' is not a valid zone; use letters, digits, '.', '_' and '-'");
        }
        return text;
    }

    private static String onlyAddress() {
        List<String> addresses = ThisMachine.addresses();
        if (addresses.size() > 1) {
            throw CommandFailure.usage(
                    "this machine has several addresses: " + String.join(", ", addresses),
                    "pass the address that other machines use to reach it: gramme init " + addresses.get(0));
        }
        return addresses.isEmpty() ? "127.0.0.1" : addresses.get(0);
    }

    private static void checkMachines(List<Machine> machines) {
        Set<String> distinctHosts = new LinkedHashSet<>();
        for (Machine machine : machines) {
            if (!distinctHosts.add(machine.host())) {
                throw CommandFailure.usage(
                        machine.host() + " is listed twice; each machine runs one node",
                        "to test several nodes on one machine, use gramme local up");
            }
        }
        boolean allLoopback = distinctHosts.stream().allMatch(ThisMachine::isLoopback);
        for (String host : distinctHosts) {
            if (ThisMachine.isLoopback(host) && !allLoopback) {
                throw CommandFailure.usage(
                        host + " is a loopback address; use an address that the other machines can reach",
                        "this machine has " + String.join(", ", ThisMachine.addresses()));
            }
        }
        String firstHost = machines.get(0).host();
        if (!ThisMachine.isLocalHost(firstHost)) {
            String localHost = distinctHosts.stream()
                    .filter(ThisMachine::isLocalHost)
                    .findFirst()
                    .orElse(null);
            throw CommandFailure.usage(
                    firstHost + " is not this machine, which has " + String.join(", ", ThisMachine.addresses()),
                    localHost == null
                            ? "list this machine first"
                            : "run it on " + firstHost + ", or list " + localHost + " first");
        }
    }

    private int add(String argument) throws IOException {
        if (!hosts.isEmpty() || install.force) {
            throw CommandFailure.usage(
                    "--add takes one machine and cannot be combined with " + (install.force ? "--force" : hosts.get(0)),
                    "run gramme init --add HOST once for each machine");
        }
        InstalledNode node = InstalledNode.load(install.directory).orElseThrow(this::notInitialized);
        ClusterInventory inventory = ClusterInventory.of(node).orElseThrow(this::notInitialized);
        requireSameArguments(node);
        int equalsIndex = argument.indexOf('=');
        String host = HostName.parse(equalsIndex < 0 ? argument : argument.substring(0, equalsIndex));
        String firstHost = inventory.cluster().initialMembers().get(0);
        if (ThisMachine.isLoopback(host) != ThisMachine.isLoopback(firstHost)) {
            throw CommandFailure.usage(
                    host + " and " + firstHost
                            + " cannot form a cluster, because only one of them is a loopback address",
                    ThisMachine.isLoopback(host)
                            ? "use an address that the other machines can reach"
                            : "start over with an address that other machines can reach: gramme init --force HOST");
        }
        List<Member> nodes = JoinContacts.fetchNodes(node);
        if (nodes.isEmpty()) {
            cli.console()
                    .warn(
                            "this machine's node did not list the members, so the name comes from its saved list of"
                                    + " machines; if another machine has added some since, run this command there, or start this node");
        }
        inventory.addMissing(nodes);
        int number =
                inventory.add(host, equalsIndex < 0 ? null : parseZone(argument.substring(equalsIndex + 1)), region);
        inventory.setReplaceAfter(
                number, spare.isSet() ? spare.delayFor(ThisMachine.isLoopback(host)) : inventory.replaceAfter(number));
        inventory.save(install.directory);
        new JoinInvitations(cli, node, inventory).print(List.of(number), nodes);
        return ExitCodes.OK;
    }

    private CommandFailure notInitialized() {
        return new CommandFailure(
                ExitCodes.NOT_FOUND,
                "no cluster was initialized in " + install.directory,
                "run this on the machine where gramme init was run; if that is lost, copy its saved ca.key and"
                        + " machines.properties into this directory of another member; to create a cluster: gramme init HOST HOST HOST");
    }
}
