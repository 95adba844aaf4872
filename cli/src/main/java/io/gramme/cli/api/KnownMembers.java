package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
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
     * @param members the data addresses in the region of the node that responded last
     * @param departed the configured endpoints that have left the ring
     */
    private record State(String cluster, List<URI> members, List<URI> departed) {
        static final State NONE = new State("", List.of(), List.of());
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
            return new State(saved.getProperty("cluster", ""), split(saved, "members"), split(saved, "departed"));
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
        return configured.contains(candidate) || http.probe(candidate, state.cluster) == NodeHttp.Affiliation.MEMBER;
    }

    /** Records a ring of the configured cluster, and returns its members, or none behind a load balancer or NAT. */
    public List<URI> onRing(CliResponse ring) {
        JsonNode json = ring.json();
        String cluster = json.path("cluster").asText();
        State previous = state.cluster.equals(cluster) ? state : State.NONE;
        List<URI> members = dataAddresses(json.path("members"), ring.baseUri());
        List<URI> all = union(List.of(members, dataAddresses(json.path("remoteMembers"), ring.baseUri())));
        boolean isDirect =
                !previous.members.isEmpty() || configured.stream().anyMatch(endpoint -> isAmong(all, endpoint));
        List<URI> departed = configured.stream()
                .filter(endpoint -> isAmong(previous.members, endpoint) || previous.departed.contains(endpoint))
                .filter(endpoint -> !isAmong(all, endpoint))
                .toList();
        State next = isDirect && !cluster.isEmpty() ? new State(cluster, members, departed) : State.NONE;
        if (!next.equals(state)) {
            state = next;
            save(next);
        }
        return next.members;
    }

    /** An endpoint may be a name for a member's address, or the reverse. */
    static boolean isAmong(List<URI> members, URI endpoint) {
        return members.contains(endpoint)
                || members.stream()
                        .anyMatch(member -> member.getPort() == endpoint.getPort()
                                && !Collections.disjoint(resolve(member), resolve(endpoint)));
    }

    private static List<InetAddress> resolve(URI address) {
        try {
            return List.of(InetAddress.getAllByName(address.getHost()));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private static List<URI> dataAddresses(JsonNode members, URI reachedAt) {
        return members.valueStream()
                .map(member -> TargetCluster.parseAdvertised(member.path("data").asText(), reachedAt))
                .toList();
    }

    private void save(State next) {
        Properties properties = new Properties();
        properties.setProperty("cluster", next.cluster);
        properties.setProperty("members", join(next.members));
        properties.setProperty("departed", join(next.departed));
        try {
            CliDirectory.write(file, properties, "The members behind " + join(configured) + "; safe to delete");
        } catch (CommandFailure readOnly) {
            // The configured endpoints work without the file.
        }
    }

    /**
     * The endpoints for one command: the remaining ones, and then the members of the current ring. An endpoint that has
     * passed to another cluster is used only if no member responds, as after a rebuild.
     */
    List<URI> locate(NodeHttp http) {
        List<URI> strangers = new ArrayList<>();
        for (URI candidate : candidates()) {
            NodeHttp.Affiliation affiliation =
                    state.cluster.isEmpty() ? NodeHttp.Affiliation.UNSTATED : http.probe(candidate, state.cluster);
            boolean isConfigured = configured.contains(candidate);
            if (affiliation == NodeHttp.Affiliation.STRANGER && isConfigured) {
                strangers.add(candidate);
            } else if (affiliation == NodeHttp.Affiliation.MEMBER
                    || (affiliation == NodeHttp.Affiliation.UNSTATED && isConfigured)) {
                List<URI> endpoints = locateAt(candidate, http);
                if (endpoints != null) {
                    return endpoints.stream()
                            .filter(endpoint -> !strangers.contains(endpoint))
                            .toList();
                }
            }
        }
        return Objects.requireNonNullElse(strangers.isEmpty() ? null : locateAt(strangers.get(0), http), configured);
    }

    private @Nullable List<URI> locateAt(URI candidate, NodeHttp http) {
        CliResponse ring = http.fetchRing(candidate);
        if (ring != null && ExitCodes.ofStatus(ring.status()) == ExitCodes.AUTH) {
            // The command reports the refusal.
            return configured.contains(candidate) ? configured : List.of(candidate);
        }
        try {
            if (ring != null && ring.isSuccess()) {
                List<URI> members = onRing(ring);
                return union(List.of(remainingEndpoints(), members, List.of(candidate)));
            }
        } catch (CommandFailure noRing) {
            // Another service listens at this address.
        }
        return null;
    }
}
