package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.LocalPorts;
import io.gramme.cli.local.ThisMachine;
import io.gramme.cli.setup.ClusterInventory.Machine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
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
    private final CliContext tool;

    @Parameters(
            arity = "0..*",
            paramLabel = "HOST[=ZONE]",
            description = "Host names or addresses that the machines use to reach each other, this machine first"
                    + " (default: only this machine). Zones default to a, b, c and so on.")
    List<String> hosts = new ArrayList<>();

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the cluster (default: gramme).")
    String name = "gramme";

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Data port on all machines; the admin and peer ports are the next two (default: 7070).")
    int basePort = LocalPorts.DEFAULT_BASE;

    @Option(
            names = "--add",
            paramLabel = "HOST[=ZONE]",
            description = "Prints the join command for an additional machine, or prints it again for a known one.")
    @Nullable
    String added;

    @Mixin
    InstallOptions place = new InstallOptions();

    public InitCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() throws IOException {
        NodeInstaller here = new NodeInstaller(tool, place.directory, place.noStart);
        if (added != null) {
            return add(added);
        }
        InstalledNode known = InstalledNode.in(place.directory).orElse(null);
        if (known != null && !place.force) {
            here.tell(known);
            tool.console().document(NodeInstaller.document(known), () -> "");
            tool.console().next("gramme init --add HOST prints a join command; gramme init --force starts over");
            return ExitCodes.OK;
        }
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
            throw new CommandFailure(
                    ExitCodes.USAGE, "invalid cluster name; use up to 64 letters, digits, '.', '_' and '-'");
        }
        List<Machine> machines = machines();
        check(machines);
        here.makeRoom(machines.get(0).host(), basePort, known);
        ClusterInventory book =
                ClusterInventory.begin(name, basePort, machines, CaFiles.readOrMake(here.folder(), name));
        NodeSetup own = book.setup(0);
        here.write(own);
        book.save(here.folder());
        here.start(machines.size() == 1);
        List<Integer> others = new ArrayList<>();
        for (int i = 1; i < machines.size(); i++) {
            others.add(i);
        }
        invite(book, others);
        if (machines.size() == 1) {
            tool.console()
                    .next("gramme put demo/hello world; gramme init --add HOST adds a second machine; until then,"
                            + " there is only"
                            + " one copy of the data");
        }
        return ExitCodes.OK;
    }

    private List<Machine> machines() {
        List<Machine> machines = new ArrayList<>();
        for (String word : hosts.isEmpty() ? List.of(onlyAddress()) : hosts) {
            int sign = word.indexOf('=');
            String zone = sign < 0 ? ClusterInventory.zone(machines.size()) : zone(word.substring(sign + 1));
            machines.add(new Machine(HostName.read(sign < 0 ? word : word.substring(0, sign)), zone));
        }
        return machines;
    }

    private static String zone(String text) {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
            throw new CommandFailure(
                    ExitCodes.USAGE, "'" + text + "' is not a valid zone; use letters, digits, '.', '_' and '-'");
        }
        return text;
    }

    private static String onlyAddress() {
        List<String> addresses = ThisMachine.addresses();
        if (addresses.size() > 1) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "this machine has several addresses: " + String.join(", ", addresses),
                    "pass the address that other machines use to reach it: gramme init " + addresses.get(0));
        }
        return addresses.isEmpty() ? "127.0.0.1" : addresses.get(0);
    }

    private static void check(List<Machine> machines) {
        Set<String> distinct = new LinkedHashSet<>();
        for (Machine machine : machines) {
            if (!distinct.add(machine.host())) {
                throw new CommandFailure(
                        ExitCodes.USAGE,
                        machine.host() + " is listed twice; each machine runs one node",
                        "to test several nodes on one machine, use gramme local up");
            }
        }
        boolean alone = distinct.stream().allMatch(ThisMachine::isLoopback);
        for (String host : distinct) {
            if (ThisMachine.isLoopback(host) && !alone) {
                throw new CommandFailure(
                        ExitCodes.USAGE,
                        host + " is a loopback address; use an address that the other machines can reach",
                        "this machine has " + String.join(", ", ThisMachine.addresses()));
            }
        }
        String first = machines.get(0).host();
        if (!ThisMachine.is(first)) {
            String own = distinct.stream().filter(ThisMachine::is).findFirst().orElse(null);
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    first + " is not this machine, which has " + String.join(", ", ThisMachine.addresses()),
                    own == null ? "list this machine first" : "run it on " + first + ", or list " + own + " first");
        }
    }

    private int add(String host) throws IOException {
        ClusterInventory book = ClusterInventory.in(place.directory)
                .orElseThrow(
                        () -> new CommandFailure(
                                ExitCodes.NOT_FOUND,
                                "no cluster was initialized in " + place.directory,
                                "run this on the machine where gramme init was run, or create a cluster: gramme init HOST HOST HOST"));
        int sign = host.indexOf('=');
        String zone = sign < 0 ? null : zone(host.substring(sign + 1));
        int number = book.add(HostName.read(sign < 0 ? host : host.substring(0, sign)), zone);
        book.save(place.directory);
        invite(book, List.of(number));
        return ExitCodes.OK;
    }

    /** Prints the join commands for the other machines. */
    private void invite(ClusterInventory book, List<Integer> numbers) {
        ObjectNode document =
                NodeInstaller.document(InstalledNode.in(place.directory).orElseThrow());
        ArrayNode joins = document.putArray("machines");
        StringBuilder text = new StringBuilder();
        for (int number : numbers) {
            NodeSetup setup = book.setup(number);
            String code = JoinCode.of(setup);
            joins.addObject()
                    .put("node", setup.name())
                    .put("host", setup.host())
                    .put("zone", setup.zone())
                    .put("code", code);
            text.append(text.isEmpty() ? "" : "\n")
                    .append("On ")
                    .append(setup.host())
                    .append(":\n  gramme join ")
                    .append(code)
                    .append('\n');
        }
        if (!numbers.isEmpty()) {
            tool.console()
                    .note(
                            "\nRun this on each of the other machines. Keep the codes secret: they grant access to the cluster."
                                    + " gramme join - reads a code from stdin.\n");
        }
        tool.console().document(document, text::toString);
    }
}
