package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.Serial;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client for one node's admin API. One reachable admin address is enough, because nodes forward requests that are
 * meant for another node. An address alone does not identify a node: every machine may advertise
 * {@code 127.0.0.1:7071}. Each request therefore names its target node, and each response names its sender.
 *
 * @param address the node's admin address, or another node's address plus the id of the node to forward to
 * @param clusterAddresses the cluster's admin addresses, in the order to try them
 */
public record AdminClient(NodeHttp http, URI address, List<URI> clusterAddresses) {
    /** The header that names the responding node. Releases without admin forwarding do not send it. */
    static final String NODE_HEADER = "Gramme-Node";

    private static final Duration HINTS_TIMEOUT = Duration.ofSeconds(1);
    private static final String OLDER_RELEASE_PROBLEM = "older-release";
    private static final String UNREACHABLE_PROBLEM = "node-unreachable";

    /** Thrown if the cluster serves clients but none of its admin addresses is reachable from this machine. */
    public static final class AdminUnreachable extends CommandFailure {
        @Serial
        private static final long serialVersionUID = 1;

        AdminUnreachable(String addresses) {
            super(
                    ExitCodes.UNAVAILABLE,
                    "no admin address of the cluster can be reached from here: " + addresses,
                    "run the CLI on a node's machine, or pass a reachable address with --admin");
        }
    }

    public static AdminClient of(CliContext cli) {
        return of(cli, null);
    }

    /** Connects to the admin API of the named node, or of the first node that responds. */
    public static AdminClient of(CliContext cli, @Nullable String node) {
        return of(cli, cli.http(), node);
    }

    public static AdminClient of(CliContext cli, NodeHttp http, @Nullable String node) {
        URI configured = cli.target().admin();
        if (configured == null) {
            return through(cli.baseUris(), http, node);
        }
        AdminClient first = new AdminClient(http, configured, List.of(configured));
        return node == null ? first : first.connectTo(first.findMember(node));
    }

    /**
     * Connects to the named node, or else to the node at the first endpoint. For commands that must not act on another
     * node because the intended one is down.
     */
    public static AdminClient ofExactNode(CliContext cli, @Nullable String node) {
        if (node != null || cli.target().admin() != null) {
            return of(cli, node);
        }
        // This fails if a profile's endpoints have passed to another cluster.
        int endpointCount = cli.baseUris().size();
        try {
            List<URI> first = cli.target().baseUris().subList(0, 1);
            NodeHttp http = cli.http();
            http.guard().configure(first, null);
            return through(first, http, null);
        } catch (NodeHttp.NoNodeReachable e) {
            if (endpointCount == 1) {
                throw e;
            }
            throw new CommandFailure(
                    e.exitCode(), String.valueOf(e.getMessage()), "to act on another node, give its name");
        }
    }

    private static AdminClient through(List<URI> baseUris, NodeHttp http, @Nullable String node) {
        CliResponse ring = http.send(baseUris, CliRequest.get("/v1/ring")).orFail();
        List<Member> members = Json.list(ring.json().path("members"), Member::of);
        Member responder = responder(members, ring);
        List<URI> addresses = isAdminPort(ring.baseUri(), responder, http)
                ? List.of(ring.baseUri())
                : Stream.concat(Stream.of(responder), members.stream().filter(Member::isAlive))
                        .map(member -> http.advertised(member.adminAddress(), ring.baseUri()))
                        .distinct()
                        .toList();
        Member known = node == null ? responder : find(members, node);
        AdminClient first = new AdminClient(http, addresses.get(0), addresses);
        return first.connectTo(known == null ? first.connectTo(responder).findMember(String.valueOf(node)) : known);
    }

    /** An admin port also serves the ring. One that the user has forwarded must not be bypassed. */
    private static boolean isAdminPort(URI endpoint, Member responder, NodeHttp http) {
        try {
            return !responder.dataAddress().equals(endpoint.getAuthority())
                    && http.send(endpoint, CliRequest.get("/version")).isSuccess();
        } catch (CommandFailure dropped) {
            // A gateway may close the connection for a path that it does not serve.
            return false;
        }
    }

    /** Fetches the ring from the data endpoints, or from {@code --admin} if only that option names the cluster. */
    public static JsonNode fetchRing(CliContext cli, NodeHttp http) {
        URI admin = cli.admin != null && cli.endpoints.isEmpty() ? cli.target().admin() : null;
        CliResponse response = admin == null
                ? http.send(cli.baseUris(), CliRequest.get("/v1/ring"))
                : http.send(admin, CliRequest.get("/v1/admin/ring"));
        return response.orFail().json();
    }

    /** Returns a client for the same node that uses another HTTP client, typically with a different timeout. */
    public AdminClient with(NodeHttp otherHttp) {
        return new AdminClient(otherHttp, address, clusterAddresses);
    }

    /** The member that sent a response, or else the first live one. */
    private static Member responder(List<Member> members, CliResponse response) {
        String name = response.header(NODE_HEADER);
        Member firstAlive = null;
        for (Member member : members) {
            if (name == null
                    ? member.dataAddress().equals(response.baseUri().getAuthority())
                    : member.name().equals(name)) {
                return member;
            }
            firstAlive = firstAlive == null && member.isAlive() ? member : firstAlive;
        }
        if (firstAlive == null) {
            throw new CommandFailure(ExitCodes.UNAVAILABLE, "the ring has no live node");
        }
        return firstAlive;
    }

    private static @Nullable Member find(List<Member> members, String name) {
        return members.stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Finds a node by name, including nodes that have not joined the ring. */
    private Member findMember(String name) {
        Membership membership = Membership.of(fetch(Membership.ROUTE));
        List<Member> known = new ArrayList<>(membership.members());
        known.addAll(membership.unjoined());
        Member found = find(known, name);
        if (found == null) {
            List<String> names = known.stream().map(Member::name).sorted().toList();
            throw CommandFailure.usage("there is no node " + name + "; known nodes: " + String.join(", ", names));
        }
        return found;
    }

    /**
     * Connects to a member's admin API through the first reachable address, or directly if the cluster does not forward
     * requests to that member.
     *
     * @throws CommandFailure if neither route reaches that member
     */
    public AdminClient connectTo(Member member) {
        String id = member.id();
        CliResponse response = sendToAnyAddress(CliRequest.get("/version?" + NodeHttp.NODE_PARAMETER + id));
        String problem = response.problemType();
        boolean forwards = response.header(NODE_HEADER) != null && !problem.equals(OLDER_RELEASE_PROBLEM);
        if (forwards && !problem.equals(UNREACHABLE_PROBLEM)) {
            if (problem.equals("no-such-member")) {
                throw new CommandFailure(
                        ExitCodes.UNAVAILABLE,
                        response.baseUri() + " is the admin address of a different cluster on this machine",
                        "run the CLI on a node's machine, or pass its admin address with --admin");
            }
            return new AdminClient(
                    http, URI.create(response.baseUri() + "?" + NodeHttp.NODE_PARAMETER + id), clusterAddresses);
        }
        URI direct = http.advertised(member.adminAddress(), address);
        String name = member.name();
        String respondingNode = nodeNameAt(direct);
        if (respondingNode.equals(name)) {
            return new AdminClient(http, direct, clusterAddresses);
        }
        if (forwards) {
            throw response.failure();
        }
        throw new CommandFailure(
                ExitCodes.UNAVAILABLE,
                name + " is not reachable from here: a node runs an older release that does not forward requests, and "
                        + (respondingNode.isEmpty() ? "nothing responds" : respondingNode + " responds")
                        + " at its admin address " + direct.getAuthority(),
                "run the CLI on the machine of " + name);
    }

    private CliResponse sendToAnyAddress(CliRequest request) {
        try {
            return http.send(clusterAddresses, request);
        } catch (NodeHttp.NoNodeReachable e) {
            throw new AdminUnreachable(e.addresses);
        }
    }

    /** The name of the node that responds at an admin address, or an empty string. */
    private String nodeNameAt(URI admin) {
        try {
            return new AdminClient(http, admin, clusterAddresses).fetchStatus().node();
        } catch (CommandFailure e) {
            return "";
        }
    }

    public CliResponse send(CliRequest request) {
        return http.send(address, request);
    }

    public CliResponse get(String path) {
        return send(CliRequest.get(path));
    }

    public CliResponse post(String path, ObjectNode body) {
        return send(CliRequest.json("POST", path, body));
    }

    /** Returns the document at a path, or throws the node's error. */
    public JsonNode fetch(String path) {
        return get(path).orFail().json();
    }

    /** This node's view of the cluster. */
    public ClusterStatus fetchStatus() {
        return ClusterStatus.of(fetch(ClusterStatus.ROUTE));
    }

    public Metrics fetchMetrics() {
        return Metrics.parse(new String(get("/metrics").orFail().body(), StandardCharsets.UTF_8));
    }

    /** Starts a document with the name of the responding node. */
    public static ObjectNode documentWithResponder(CliResponse response) {
        return Json.object().put("node", responderName(response));
    }

    /** The name of the responding node, or its address if the response has no name. */
    public static String responderName(CliResponse response) {
        String name = response.header(NODE_HEADER);
        return name == null ? response.baseUri().getAuthority() : name;
    }

    /** Describes the conditions that keep a node from being ready. */
    public static String describeUnmetConditions(CliResponse readiness) {
        JsonNode document = readiness.json();
        String conditions = String.join(", ", Json.strings(document.path("waitingFor")));
        return conditions.isEmpty() ? document.path("detail").asText() : conditions;
    }

    /** Whether a readiness response lists one of these conditions. Releases up to 0.3.0 send no codes. */
    public static boolean isWaitingFor(CliResponse readiness, String... codes) {
        return !Collections.disjoint(Json.strings(readiness.json().path("codes")), List.of(codes));
    }

    /** Whether a node runs, but is not ready until an operator acts or its partitions have been transferred. */
    public static boolean isOutOfService(CliResponse readiness) {
        return isWaitingFor(readiness, "bootstrap", "other-cluster", "replacement", "refill", "removed");
    }

    /**
     * Adds each member's number of pending hints to its entry, or -1 if the member is unreachable or slow. Queries run
     * concurrently with a short timeout: a node that was just partitioned still considers its peers alive for a few
     * seconds, and its own status must not wait for them.
     *
     * @return whether every queried member responded
     */
    public boolean addHintCounts(JsonNode members) {
        List<ObjectNode> queried = new ArrayList<>();
        for (JsonNode entry : members) {
            ((ObjectNode) entry).put("hints", -1);
            if (entry.path("reachable").asBoolean(true) && Member.of(entry).isAlive()) {
                queried.add((ObjectNode) entry);
            }
        }
        List<Member> targets = queried.stream().map(Member::of).toList();
        List<Long> counts = ConcurrentQueries.queryAll(targets, HINTS_TIMEOUT, this::pendingHints, member -> -1L);
        for (int i = 0; i < counts.size(); i++) {
            queried.get(i).put("hints", counts.get(i));
        }
        return !counts.contains(-1L);
    }

    /** The number of hints pending on a member, or -1 if it does not respond. */
    private long pendingHints(Member member) {
        try {
            return pendingHintsAt(http, connectTo(member).address());
        } catch (CommandFailure e) {
            return -1;
        }
    }

    /** The number of hints pending on the node at an admin address, or -1 if it does not respond. */
    public static long pendingHintsAt(NodeHttp http, URI admin) {
        try {
            CliResponse response = http.send(admin, CliRequest.get("/v1/admin/hints"));
            return response.isSuccess() ? response.json().path("pending").asLong() : -1;
        } catch (CommandFailure e) {
            return -1;
        }
    }
}
