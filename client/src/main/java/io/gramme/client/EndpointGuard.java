package io.gramme.client;

import io.gramme.client.tls.TlsFault;
import io.gramme.client.transport.Authority;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.Wire;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives the configured endpoints the last word on whether discovered members may be used (rule 16 of
 * docs/reference/client-rules.md). An endpoint that is not a member is a proxy, and receives all requests while it
 * responds. Thread-safe; it sends nothing and calls no listener while it holds its lock.
 */
final class EndpointGuard {
    /** With these, a node of the client's own cluster refers it to the other members, even through a proxy. */
    private static final Set<String> REFERRALS = Set.of("draining", "region-not-serving", "not-enough-replicas");

    private final Wire wire;
    private final ClusterIdentity identity;
    private final Duration checkTimeout;
    private final Runnable onChange;
    private final Map<URI, Endpoint> endpoints = new HashMap<>();
    private final Map<String, List<String>> addressesByName = new ConcurrentHashMap<>();
    private volatile List<URI> members = List.of();

    /** Whether a ring has listed an endpoint or this machine, which shows that the client needs no tunnel. */
    private volatile boolean isAmongMembers;

    private enum State {
        RESPONDS,
        /** An attempt got no response, which may concern only its connection, so a new one is being tried. */
        CHECKING,
        /** That got no response either. */
        UNREACHABLE,
        /** The node behind the endpoint cannot serve. */
        REFERS,
        /** It leads to another cluster. */
        FOREIGN
    }

    private static final class Endpoint {
        volatile State state = State.RESPONDS;
        volatile boolean isMember;
        volatile boolean hasLeft;
        /** Its addresses when a ring last listed it. */
        volatile List<String> listedAt = List.of();

        boolean isBypassed() {
            State current = state;
            return !isMember && !hasLeft && (current == State.UNREACHABLE || current == State.REFERS);
        }
    }

    /** @param onChange called when the permitted members may have changed */
    EndpointGuard(ClientSettings settings, Wire wire, ClusterIdentity identity, Runnable onChange) {
        this.wire = wire;
        this.identity = identity;
        this.onChange = onChange;
        // A request that has already waited for one attempt must still have time for the members.
        this.checkTimeout = Collections.min(
                List.of(settings.attemptTimeout(), settings.requestTimeout().dividedBy(4)));
        for (URI endpoint : settings.endpoints()) {
            endpoints.put(endpoint, new Endpoint());
        }
    }

    /** Whether the members of a region with these endpoints may be used. */
    boolean permitsMembers(List<URI> regionEndpoints) {
        List<URI> proxies = proxies(regionEndpoints);
        if (proxies.isEmpty()) {
            return !leadsToAnotherCluster();
        }
        return proxies.stream().allMatch(this::isBypassed);
    }

    /** Returns the endpoints that decide whether members may be used. There are none while one of them is a member. */
    List<URI> proxies(List<URI> regionEndpoints) {
        List<URI> proxies = new ArrayList<>();
        for (Map.Entry<URI, Endpoint> entry : endpoints.entrySet()) {
            Endpoint endpoint = entry.getValue();
            if (regionEndpoints.contains(entry.getKey()) && !endpoint.hasLeft) {
                if (endpoint.isMember && endpoint.state != State.FOREIGN) {
                    return List.of();
                }
                proxies.add(entry.getKey());
            }
        }
        return proxies;
    }

    /** Returns the requests to a proxy that has referred them to the members. Returns whether the proxy responds. */
    boolean endReferral(URI proxy) {
        Endpoint endpoint = Objects.requireNonNull(endpoints.get(proxy));
        change(endpoint, State.REFERS, State.RESPONDS);
        return endpoint.state == State.RESPONDS;
    }

    /** Determines whether a proxy is unreachable, or leads to another cluster. The future does not fail. */
    CompletableFuture<?> check(URI proxy, Runnable onNoResponse) {
        Endpoint endpoint = Objects.requireNonNull(endpoints.get(proxy));
        State before = endpoint.state;
        return wire.exchange(proxy, identity.probe(), checkTimeout).handle((response, failure) -> {
            if (response == null) {
                onNoResponse.run();
                // Another cluster usually has other certificates, so it fails before it can report its id.
                return change(endpoint, before, TlsFault.isRejection(failure) ? State.FOREIGN : State.UNREACHABLE);
            }
            // The probe does not show that the node serves again.
            boolean stillRefers = before == State.REFERS && response.header("gramme-cluster") != null;
            return !stillRefers && change(endpoint, before, stateAfter(response, State.RESPONDS));
        });
    }

    Duration checkTimeout() {
        return checkTimeout;
    }

    /** Whether all endpoints do, except those that have left the ring. */
    boolean leadsToAnotherCluster() {
        List<Endpoint> current =
                endpoints.values().stream().filter(each -> !each.hasLeft).toList();
        return !current.isEmpty() && current.stream().allMatch(each -> each.state == State.FOREIGN);
    }

    /** A proxy on this machine may be a tunnel that encrypts, so nothing may then leave the machine in plain text. */
    boolean keepsEncryption(URI member) {
        return member.getScheme().equals("https")
                || isLoopback(member)
                || endpoints.keySet().stream().noneMatch(EndpointGuard::isLoopback)
                || isAmongMembers;
    }

    boolean isProxy(URI address) {
        Endpoint endpoint = endpoints.get(address);
        return endpoint != null && !endpoint.isMember && !endpoint.hasLeft;
    }

    boolean isBypassed(URI address) {
        Endpoint endpoint = endpoints.get(address);
        return endpoint != null && endpoint.isBypassed();
    }

    boolean isChecking() {
        return endpoints.values().stream().anyMatch(each -> each.state == State.CHECKING);
    }

    /** Records the result of any request. {@code response} is {@code null} if none has arrived in time. */
    void onResult(URI address, @Nullable RawAnswer response) {
        Endpoint endpoint = endpoints.get(address);
        if (endpoint == null) {
            return;
        }
        if (response != null) {
            State state = endpoint.state;
            if (change(endpoint, state, stateAfter(response, state)) && endpoint.isBypassed()) {
                // A load balancer chooses a node only once for each client stream.
                wire.reconnect(address);
            }
        } else if (isProxy(address)
                && !members.isEmpty()
                && (change(endpoint, State.RESPONDS, State.CHECKING)
                        || change(endpoint, State.REFERS, State.CHECKING))) {
            check(address, () -> {});
        }
    }

    private static State stateAfter(RawAnswer response, State state) {
        if (ErrorMapper.detectForeignResponse(response) != null) {
            return state == State.FOREIGN ? state : State.RESPONDS;
        }
        String type = ErrorMapper.isRetryable(response.status()) ? ErrorMapper.problemType(response) : "";
        return switch (type) {
            case "wrong-cluster" -> State.FOREIGN;
            // The node may not know its cluster yet.
            case "starting" -> state;
            default -> REFERRALS.contains(type) ? State.REFERS : State.RESPONDS;
        };
    }

    private boolean change(Endpoint endpoint, State from, State to) {
        if (from == to) {
            return false;
        }
        synchronized (this) {
            if (endpoint.state != from) {
                return false;
            }
            endpoint.state = to;
        }
        onChange.run();
        return true;
    }

    /** Determines which endpoints are members. Names that may mean the same node are resolved in the background. */
    void onRing(List<URI> listed) {
        members = listed;
        identify();
        List<URI> unlisted = endpoints.keySet().stream()
                .filter(each -> !listed.contains(each))
                .toList();
        if (!unlisted.isEmpty()) {
            CompletableFuture<?> lookups =
                    CompletableFuture.allOf(unlisted.stream().map(this::resolve).toArray(CompletableFuture<?>[]::new));
            for (URI member : listed) {
                if (unlisted.stream().anyMatch(endpoint -> haveSamePort(endpoint, member))) {
                    lookups = lookups.thenCompose(previous -> resolve(member));
                }
            }
            lookups.thenRun(this::identify);
        }
    }

    /** A failed lookup keeps the name's addresses. */
    private CompletableFuture<?> resolve(URI address) {
        return wire.resolve(host(address)).thenAccept(found -> {
            if (!found.isEmpty()) {
                addressesByName.put(host(address), found);
            }
        });
    }

    private void identify() {
        synchronized (this) {
            endpoints.forEach((address, endpoint) -> {
                List<String> addresses = addressesOf(address);
                endpoint.isMember = members.stream().anyMatch(member -> areSame(address, member));
                endpoint.listedAt = endpoint.isMember ? addresses : endpoint.listedAt;
                endpoint.hasLeft = !endpoint.isMember && !Collections.disjoint(addresses, endpoint.listedAt);
                isAmongMembers = isAmongMembers || endpoint.isMember || isBesideMember(address);
            });
        }
        onChange.run();
    }

    private boolean areSame(URI endpoint, URI member) {
        return haveSamePort(endpoint, member) && !Collections.disjoint(addressesOf(endpoint), addressesOf(member));
    }

    /** Such an endpoint is either that member, if it listens on all interfaces, or a proxy on its machine. */
    private boolean isBesideMember(URI endpoint) {
        return isLoopback(endpoint)
                && members.stream()
                        .filter(member -> haveSamePort(endpoint, member) && !isLoopback(member))
                        .anyMatch(member -> !Collections.disjoint(wire.ownAddresses(), addressesOf(member)));
    }

    private List<String> addressesOf(URI address) {
        return addressesByName.getOrDefault(host(address), List.of(host(address)));
    }

    private static String host(URI address) {
        return Authority.of(address).host();
    }

    private static boolean haveSamePort(URI first, URI second) {
        return Authority.of(first).port() == Authority.of(second).port();
    }

    private static boolean isLoopback(URI address) {
        return host(address).matches("localhost|127\\.[\\d.]+|\\[(::|(0:){7})1]");
    }
}
