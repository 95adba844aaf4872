package io.gramme.cli.setup;

import io.gramme.cli.api.Member;
import io.gramme.cli.api.Membership;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses at which an added machine looks for its cluster besides the seeds, which name the initial members for
 * ever. They become its {@code bootstrap.contacts}.
 */
final class JoinContacts {
    static final String SETTING = "bootstrap.contacts";

    /** The limit of the setting. */
    private static final int MAX_CONTACTS = 16;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private JoinContacts() {}

    /** The cluster's nodes as this machine's node sees them, live members first; empty if it does not respond. */
    static List<Member> fetchNodes(InstalledNode node) {
        if (node.managedDirectory().process().isEmpty()) {
            return List.of();
        }
        try {
            Membership membership = Membership.of(new NodeHttp(TIMEOUT, node.credentials())
                    .send(node.adminUri(), CliRequest.get(Membership.ROUTE))
                    .orFail()
                    .json());
            return runningFirst(membership);
        } catch (CommandFailure unavailable) {
            return List.of();
        }
    }

    static List<Member> runningFirst(Membership membership) {
        return Stream.concat(membership.members().stream(), membership.unjoined().stream())
                .sorted(Comparator.comparing(
                        node -> !node.isAlive() && !membership.unjoined().contains(node)))
                .toList();
    }

    /**
     * Selects the peer addresses for one machine.
     *
     * @param nodes the result of {@link #fetchNodes}; if it is empty, the newest recorded machines stand in
     * @param configured the contacts of the node that issues the code
     */
    static List<String> select(
            NodeSetup setup, List<Member> nodes, ClusterInventory inventory, List<String> configured) {
        int port = setup.cluster().basePort() + 2;
        List<String> current =
                new ArrayList<>(nodes.stream().map(Member::peerAddress).toList());
        if (current.isEmpty()) {
            inventory.hosts().forEach(host -> current.add(0, HostName.withPort(host, port)));
        }
        List<String> redundant = Stream.concat(setup.cluster().initialMembers().stream(), Stream.of(setup.host()))
                .map(host -> HostName.withPort(host, port))
                .toList();
        return Stream.of(current, configured)
                .flatMap(Collection::stream)
                .filter(address -> !redundant.contains(address))
                .distinct()
                .limit(MAX_CONTACTS)
                .toList();
    }
}
