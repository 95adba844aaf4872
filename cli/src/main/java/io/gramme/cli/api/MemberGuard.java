package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.tls.TlsFault;
import java.io.IOException;
import java.io.Serial;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a command may send a request to an address that a ring advertises (rule 16 of
 * docs/reference/client-rules.md). Commands get such addresses only from this class, and {@link NodeHttp} consults it
 * before every request, so no command can omit the rule. Thread-safe.
 *
 * <p>An advertised address has one of two roles. A <i>substitute</i> serves what the endpoints could serve too, so they
 * have the last word on its use. A <i>target</i> is needed for what they cannot serve, such as an admin port or another
 * region, and only has to be in the same cluster. Each is checked before its first request, so a command that stays
 * at its endpoints sends nothing more.
 */
final class MemberGuard {
    static final String CLUSTER_HEADER = "Gramme-Cluster";
    static final CliRequest PROBE = new CliRequest("OPTIONS", CommandRegion.RING_PATH, Map.of(), null);

    private static final String EPOCH_HEADER = "Gramme-Ring-Epoch";

    /** How long an address that has failed is tried after the others. */
    private static final Duration LOST_TURN = Duration.ofSeconds(5);

    private enum Fault {
        /** A request got no response, which may concern only its connection. */
        NO_RESPONSE,
        /** A probe has failed at once. */
        UNREACHABLE,
        /** A probe got no response in time. */
        HUNG,
        CANNOT_SERVE,
        OTHER_CLUSTER
    }

    private record Failure(Fault fault, long nanos) {
        boolean isRecent() {
            return System.nanoTime() - nanos < LOST_TURN.toNanos();
        }
    }

    /** Thrown instead of sending a request. */
    static final class Refusal extends ConnectException {
        @Serial
        private static final long serialVersionUID = 1;

        /** @param reason empty if the endpoints do not permit the address, which is then not worth a mention */
        Refusal(String reason) {
            super(reason);
        }
    }

    // These collections identify an address by its origin.
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();
    private final Set<String> configured = ConcurrentHashMap.newKeySet();
    private final Set<String> targets = ConcurrentHashMap.newKeySet();
    private final Set<String> substitutes = ConcurrentHashMap.newKeySet();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

    private final AtomicLong term = new AtomicLong(1);
    private volatile List<URI> endpoints = List.of();
    private volatile List<URI> members = List.of();
    private volatile List<URI> doubtfulMembers = List.of();
    private volatile @Nullable List<URI> memberEndpoints;
    private volatile String cluster = "";

    /** Names the addresses that the user gave. The first ring from one of them determines the command's cluster. */
    void configure(List<URI> dataAddresses, @Nullable URI admin) {
        endpoints = dataAddresses;
        Stream.concat(dataAddresses.stream(), Stream.ofNullable(admin))
                .map(NodeHttp::origin)
                .forEach(configured::add);
    }

    boolean knowsCluster() {
        return !cluster.isEmpty();
    }

    List<URI> endpoints() {
        return endpoints;
    }

    /** Parses an advertised address, with the scheme with which the node that advertised it was reached. */
    static URI parse(String address, URI reachedAt) {
        return TargetCluster.parseAddress(address, reachedAt.getScheme(), TargetCluster.DATA_PORT);
    }

    URI target(String address, URI reachedAt) {
        URI target = parse(address, reachedAt);
        targets.add(NodeHttp.origin(target));
        return target;
    }

    /** Returns the data addresses of the ring's live members in its own region, in the ring's order. */
    List<URI> substitutes(JsonNode ring) {
        onRing(ring);
        URI safest =
                endpoints.stream().filter(MemberGuard::isEncrypted).findFirst().orElse(endpoints.get(0));
        members = Stream.of("members", "remoteMembers")
                .flatMap(list -> ring.path(list).valueStream())
                .map(member -> parse(member.path("data").asText(), safest))
                .toList();
        memberEndpoints = null;
        doubtfulMembers = register(ring, Set.of("suspect", "dead"), safest);
        return register(ring, Set.of("alive"), safest);
    }

    private List<URI> register(JsonNode ring, Set<String> states, URI reachedAt) {
        List<URI> addresses = ring.path("members")
                .valueStream()
                .filter(member -> states.contains(member.path("state").asText()))
                .map(member -> parse(member.path("data").asText(), reachedAt))
                .toList();
        addresses.stream().map(NodeHttp::origin).forEach(substitutes::add);
        return addresses;
    }

    /** The substitutes to try last. A node that is cut off lists the members that serve as dead. */
    List<URI> doubtfulMembers() {
        return doubtfulMembers;
    }

    /** The endpoints that are members. The others are proxies. Names are resolved only once this is needed. */
    List<URI> memberEndpoints() {
        List<URI> found = memberEndpoints;
        if (found == null) {
            found = endpoints.stream()
                    .filter(endpoint -> AddressIdentity.isAmong(members, endpoint))
                    .toList();
            memberEndpoints = found;
        }
        return found;
    }

    /** Returns the request with the cluster's id, so that a node of another cluster refuses it. */
    CliRequest identify(URI address, CliRequest request) {
        return cluster.isEmpty() || !isKnown(NodeHttp.origin(address))
                ? request
                : request.withHeaders(Map.of(CLUSTER_HEADER, cluster));
    }

    private boolean isKnown(String origin) {
        return configured.contains(origin) || targets.contains(origin) || substitutes.contains(origin);
    }

    /** Returns if a request may be sent to the address. This may send requests that check it. */
    void admit(URI address, NodeHttp http) throws IOException {
        String origin = NodeHttp.origin(address);
        if (configured.contains(origin) || !isKnown(origin)) {
            return;
        }
        boolean isTarget = targets.contains(origin);
        if (!isTarget && !(keepsEncryption(address) && permitsSubstitutes(http))) {
            throw new Refusal("");
        }
        if (confirmed.contains(origin) || cluster.isEmpty()) {
            return;
        }
        try {
            check(address, isTarget, http);
            confirmed.add(origin);
        } catch (Refusal refusal) {
            onFailure(address, Fault.CANNOT_SERVE);
            throw refusal;
        } catch (IOException e) {
            // A substitute's failure must not hide that of the endpoints.
            throw isTarget ? e : new ConnectException(e.getMessage());
        }
    }

    /** Judges the response to a probe. A restored copy keeps the original's id, but begins a new term. */
    static boolean isStranger(CliResponse probe, long ownTerm) {
        String epoch = probe.header(EPOCH_HEADER);
        return probe.status() == NodeHttp.WRONG_CLUSTER || (epoch != null && termOf(epoch) < ownTerm);
    }

    /** A recovery begins a new term at the endpoints too, so a term that they lack is that of a restored copy. */
    private boolean isAheadOfEndpoints(CliResponse probe, NodeHttp http) {
        long stated = termOf(Objects.requireNonNullElse(probe.header(EPOCH_HEADER), ""));
        return stated > term.get()
                && endpoints.stream()
                        .anyMatch(endpoint -> http.probe(endpoint, cluster, stated) == NodeHttp.Affiliation.STRANGER);
    }

    private void check(URI address, boolean isTarget, NodeHttp http) throws IOException {
        CliResponse probe = http.anonymous().sendUnguarded(address, PROBE, isTarget);
        if (isStranger(probe, term.get()) || isAheadOfEndpoints(probe, http)) {
            throw new Refusal("belongs to another cluster");
        }
        if (isTarget) {
            // Releases before 0.8.0 do not state their cluster on the admin port. Its requests name their node.
            return;
        }
        // Releases before 0.7.0 state their cluster only in their ring.
        boolean hasStated = cluster.equals(probe.header(CLUSTER_HEADER));
        CliRequest request = new CliRequest(hasStated ? "HEAD" : "GET", CommandRegion.RING_PATH, Map.of(), null);
        CliResponse ring = http.sendUnguarded(address, request, false);
        if (ExitCodes.ofStatus(ring.status()) == ExitCodes.AUTH) {
            throw new Refusal("refuses the credentials");
        } else if (!hasStated
                && !cluster.equals(ring.jsonOrEmpty().path("cluster").asText())) {
            throw new Refusal("has not confirmed the cluster");
        }
    }

    /** A proxy on this machine may be a tunnel that encrypts, so nothing may then leave the machine in plain text. */
    private boolean keepsEncryption(URI member) {
        return isEncrypted(member)
                || AddressIdentity.isLoopback(member)
                || endpoints.stream().noneMatch(AddressIdentity::isLoopback)
                || !memberEndpoints().isEmpty()
                || endpoints.stream().anyMatch(endpoint -> AddressIdentity.isBesideMember(members, endpoint));
    }

    private static boolean isEncrypted(URI address) {
        return address.getScheme().equals("https");
    }

    private boolean permitsSubstitutes(NodeHttp http) {
        return memberEndpoints().stream().anyMatch(endpoint -> faultOf(endpoint) != Fault.OTHER_CLUSTER)
                || endpoints.stream().allMatch(endpoint -> isBypassed(endpoint, http));
    }

    /** A proxy may have been switched since it failed, so it is probed before each request, unless it has just hung. */
    private boolean isBypassed(URI proxy, NodeHttp http) {
        Fault fault = faultOf(proxy);
        if (fault == null || fault == Fault.OTHER_CLUSTER) {
            return false;
        } else if (fault == Fault.HUNG && hasLostTurn(proxy)) {
            return true;
        }
        try {
            http.anonymous().sendUnguarded(proxy, PROBE, false);
            return faultOf(proxy) == Fault.CANNOT_SERVE;
        } catch (IOException e) {
            // Another cluster has another certificate authority, so it fails before it can report its id.
            if (TlsFault.isRejection(e)) {
                return false;
            }
            onFailure(proxy, e instanceof SocketTimeoutException ? Fault.HUNG : Fault.UNREACHABLE);
            return true;
        }
    }

    /**
     * Returns the requests to the proxies whose nodes could not serve, after a member has refused the credentials. A
     * gateway may add others. Returns whether there is such a proxy.
     */
    boolean returnsToProxies(URI member) {
        return substitutes.contains(NodeHttp.origin(member))
                && memberEndpoints().isEmpty()
                && failures.entrySet()
                        .removeIf(each ->
                                configured.contains(each.getKey()) && each.getValue().fault == Fault.CANNOT_SERVE);
    }

    boolean hasLostTurn(URI address) {
        Failure failure = failures.get(NodeHttp.origin(address));
        return failure != null && failure.isRecent();
    }

    private @Nullable Fault faultOf(URI address) {
        Failure failure = failures.get(NodeHttp.origin(address));
        return failure == null ? null : failure.fault;
    }

    void onResponse(CliRequest request, CliResponse response) {
        URI address = response.baseUri();
        String origin = NodeHttp.origin(address);
        if (response.status() == NodeHttp.WRONG_CLUSTER) {
            onFailure(address, Fault.OTHER_CLUSTER);
        } else if (response.cannotServe() && !response.problemType().equals("starting")) {
            onCannotServe(address);
        } else if (endsFault(request, response)) {
            failures.remove(origin);
        }
        if (configured.contains(origin) && request.equals(CliRequest.get(CommandRegion.RING_PATH))) {
            onRing(response.jsonOrEmpty());
        }
    }

    /** Only a node that knows its cluster shows that a proxy has been switched back, and a probe, not that it serves. */
    private boolean endsFault(CliRequest request, CliResponse response) {
        Fault fault = faultOf(response.baseUri());
        boolean isFromMember = response.header(EPOCH_HEADER) != null;
        return fault == Fault.OTHER_CLUSTER
                ? isFromMember
                : !(fault == Fault.CANNOT_SERVE && request.equals(PROBE) && isFromMember);
    }

    private void onRing(JsonNode ring) {
        String id = ring.path("cluster").asText();
        cluster = cluster.isEmpty() ? id : cluster;
        if (id.equals(cluster)) {
            term.accumulateAndGet(termOf(ring.path("epoch").asText()), Math::max);
        }
    }

    /** An epoch is {@code TERM.NUMBER}, or {@code NUMBER} in the first term. */
    static long termOf(String epoch) {
        return epoch.matches("\\d{1,18}\\.\\d+") ? Long.parseLong(epoch.substring(0, epoch.indexOf('.'))) : 1;
    }

    void onCannotServe(URI address) {
        failures.put(NodeHttp.origin(address), new Failure(Fault.CANNOT_SERVE, System.nanoTime()));
    }

    void onNoResponse(URI address) {
        onFailure(address, Fault.NO_RESPONSE);
    }

    /** The address may have passed to another node, so it is checked again. */
    private void onFailure(URI address, Fault fault) {
        Fault kept = faultOf(address) == Fault.OTHER_CLUSTER ? Fault.OTHER_CLUSTER : fault;
        failures.put(NodeHttp.origin(address), new Failure(kept, System.nanoTime()));
        confirmed.remove(NodeHttp.origin(address));
    }
}
