package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ring members behind a list of configured endpoints. They are kept in a file, so that a profile or a backup agent
 * still finds its cluster after those endpoints have been replaced. Thread-safe.
 *
 * <p>Nothing is recorded unless the ring advertises one of the endpoints, so a load balancer or NAT is never bypassed.
 * A recorded address may since have passed to a stranger. It therefore receives no token and no command until it has
 * confirmed the recorded cluster id, which nodes before release 0.7.0 cannot do.
 */
public final class KnownMembers {
    private final List<URI> configured;
    private final Path file;
    private volatile State state;

    /**
     * The contents of the file.
     *
     * @param term that of the last ring; a restored copy has the original's id, but begins a new term
     * @param members the data addresses in the region of the node that responded last
     * @param departed the configured endpoints that have left the ring
     */
    private record State(String cluster, long term, List<URI> members, List<URI> departed) {
        static final State NONE = new State("", 1, List.of(), List.of());
    }

    /** @param directory the directory that holds the files of all endpoint lists */
    public KnownMembers(List<URI> configured, Path directory) {
        this.configured = configured;
        UUID name = UUID.nameUUIDFromBytes(join(configured).getBytes(StandardCharsets.UTF_8));
        this.file = directory.resolve("members").resolve(name + ".properties");
        this.state = read(file);
    }

    private static State read(Path file) {
        try {
            Properties saved = CliDirectory.read(file).orElseGet(Properties::new);
            return new State(
                    saved.getProperty("cluster", ""),
                    MemberGuard.termOf(saved.getProperty("term") + ".0"),
                    split(saved, "members"),
                    split(saved, "departed"));
        } catch (CommandFailure damaged) {
            return State.NONE;
        }
    }

    private static List<URI> split(Properties saved, String key) {
        return Stream.of(saved.getProperty(key, "").split(",", -1))
                .filter(address -> !address.isEmpty())
                .map(TargetCluster::parseAddress)
                .toList();
    }

    private static String join(List<URI> addresses) {
        return addresses.stream().map(URI::toString).collect(Collectors.joining(","));
    }

    /** The configured endpoints, except those that have left the ring. */
    public List<URI> remainingEndpoints() {
        List<URI> departed = state.departed;
        return configured.stream()
                .filter(endpoint -> !departed.contains(endpoint))
                .toList();
    }

    /** The addresses to ask for the ring, in order. Departed endpoints come last, for a cluster rebuilt there. */
    public List<URI> candidates() {
        return union(List.of(remainingEndpoints(), state.members, configured));
    }

    private static List<URI> union(List<List<URI>> lists) {
        return lists.stream().flatMap(Collection::stream).distinct().toList();
    }

    /** Whether a candidate was configured, or confirms that it belongs to the recorded cluster. */
    public boolean mayContact(URI candidate, NodeHttp http) {
        return configured.contains(candidate) || probe(candidate, http) == NodeHttp.Affiliation.MEMBER;
    }

    /** A configured endpoint may return to an older term, because its cluster can be restored from a snapshot. */
    private NodeHttp.Affiliation probe(URI candidate, NodeHttp http) {
        return http.probe(candidate, state.cluster, configured.contains(candidate) ? 1 : state.term);
    }

    /** Records a ring of the configured cluster, and returns its members, or none behind a load balancer or NAT. */
    public List<URI> onRing(CliResponse ring) {
        JsonNode json = ring.json();
        String cluster = json.path("cluster").asText();
        State previous = state.cluster.equals(cluster) ? state : State.NONE;
        long term = MemberGuard.termOf(json.path("epoch").asText());
        List<URI> members = new ArrayList<>();
        List<URI> all = new ArrayList<>();
        for (String list : List.of("members", "remoteMembers")) {
            for (JsonNode member : json.path(list)) {
                URI address = MemberGuard.parse(member.path("data").asText(), ring.baseUri());
                all.add(address);
                // A restored copy lists the original's address for a member that it has never seen.
                boolean wasSeen = !member.path("state").asText().equals("unknown")
                        || (term == previous.term && previous.members.contains(address));
                if (list.equals("members") && wasSeen) {
                    members.add(address);
                }
            }
        }
        boolean isDirect = !previous.members.isEmpty()
                || configured.stream().anyMatch(endpoint -> AddressIdentity.isAmong(all, endpoint));
        List<URI> departed = configured.stream()
                .filter(endpoint ->
                        AddressIdentity.isAmong(previous.members, endpoint) || previous.departed.contains(endpoint))
                .filter(endpoint -> !AddressIdentity.isAmong(all, endpoint))
                .toList();
        State next = isDirect && !cluster.isEmpty() ? new State(cluster, term, members, departed) : State.NONE;
        if (!next.equals(state)) {
            state = next;
            save(next);
        }
        return next.members;
    }

    private void save(State next) {
        Properties properties = new Properties();
        properties.setProperty("cluster", next.cluster);
        properties.setProperty("term", Long.toString(next.term));
        properties.setProperty("members", join(next.members));
        properties.setProperty("departed", join(next.departed));
        try {
            CliDirectory.write(file, properties, "The members behind " + join(configured) + "; safe to delete");
        } catch (CommandFailure readOnly) {
            // The configured endpoints work without the file.
        }
    }

    /**
     * Returns the addresses for one command: the remaining endpoints, and then the members of the current ring. An
     * endpoint that has passed to another cluster is used only if no member responds, as after a rebuild.
     *
     * @throws CommandFailure if all remaining endpoints lead to another cluster, while the recorded one still responds
     */
    List<URI> locate(NodeHttp http, @Nullable URI admin) {
        List<URI> strangers = new ArrayList<>();
        CliResponse ring = null;
        for (URI candidate : candidates()) {
            NodeHttp.Affiliation affiliation =
                    state.cluster.isEmpty() ? NodeHttp.Affiliation.UNSTATED : probe(candidate, http);
            boolean isConfigured = configured.contains(candidate);
            if (affiliation == NodeHttp.Affiliation.STRANGER && isConfigured) {
                strangers.add(candidate);
            } else if (affiliation == NodeHttp.Affiliation.MEMBER
                    || (affiliation == NodeHttp.Affiliation.UNSTATED && isConfigured)) {
                ring = fetchRing(candidate, http);
                if (ring != null) {
                    break;
                }
            }
        }
        if (ring == null && !strangers.isEmpty()) {
            ring = fetchRing(strangers.get(0), http);
            strangers.clear();
        }
        if (ring == null || !ring.isSuccess()) {
            // The command reports the failure.
            http.guard()
                    .configure(
                            ring == null || configured.contains(ring.baseUri()) ? configured : List.of(ring.baseUri()),
                            admin);
            return http.guard().endpoints();
        }
        boolean isDirect = !onRing(ring).isEmpty();
        List<URI> endpoints = union(List.of(remainingEndpoints(), List.of(ring.baseUri())));
        requireOneEndpoint(strangers, ring.baseUri());
        http.guard()
                .configure(
                        endpoints.stream()
                                .filter(endpoint -> !strangers.contains(endpoint))
                                .toList(),
                        admin);
        MemberGuard guard = http.guard();
        return isDirect
                ? union(List.of(guard.endpoints(), guard.substitutes(ring.json()), guard.doubtfulMembers()))
                : guard.endpoints();
    }

    /** Either cluster may be the intended one: a name was switched, or a failed node's address was reassigned. */
    private void requireOneEndpoint(List<URI> strangers, URI member) {
        List<URI> remaining = remainingEndpoints();
        if (!remaining.isEmpty() && strangers.containsAll(remaining)) {
            throw new CommandFailure(
                    ExitCodes.UNAVAILABLE,
                    "wrong-cluster: the profile's endpoints, " + join(remaining)
                            + ", now lead to another cluster or fail in the TLS handshake, and the previous cluster still responds at "
                            + member,
                    "to use the new cluster, delete " + file
                            + "; to use the previous one: gramme profile set NAME endpoints=" + member);
        }
    }

    /** Returns a ring or a refusal of the credentials, and otherwise {@code null}. */
    private static @Nullable CliResponse fetchRing(URI candidate, NodeHttp http) {
        CliResponse ring = http.fetchRing(candidate);
        return ring != null
                        && (ExitCodes.ofStatus(ring.status()) == ExitCodes.AUTH
                                || !ring.jsonOrEmpty().isEmpty())
                ? ring
                : null;
    }
}
