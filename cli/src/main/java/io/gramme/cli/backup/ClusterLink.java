package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.agent.AgentPorts.FeedTarget;
import io.gramme.backup.agent.Home;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KnownMembers;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.Region;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The agent's way to the nodes of one cluster, whose addresses, token and certificates change while it runs. The first
 * response determines the cluster, and an address that leads to another one counts as failed. One thread calls
 * {@link #fetchSource}; the rest is thread-safe.
 */
final class ClusterLink {
    static final int POLLS_PER_RING = 5;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String RING = "/v1/ring";

    /** @param home the data addresses of the home region's live members */
    private record Addresses(List<URI> home, List<URI> data, List<URI> admin) {}

    private final TargetCluster target;
    private final KnownMembers known;
    private final @Nullable String tokenFile;
    private final Duration timeout;
    private final Executor probes;
    private final AtomicReference<Home> newest = new AtomicReference<>(Home.UNKNOWN);
    private @Nullable String token;
    private @Nullable URI lastRingAddress;
    private int pollsSinceRing;
    private int cutOffTurn;
    private volatile @Nullable URI lastAdminAddress;
    private volatile @Nullable String cluster;
    private volatile Addresses members = new Addresses(List.of(), List.of(), List.of());
    private volatile NodeHttp http;

    /**
     * Creates a link.
     *
     * @param tokenFile replaces the target's token, and is read again for each poll
     * @param stateDirectory keeps the members for the agent's next start
     */
    ClusterLink(TargetCluster target, @Nullable String tokenFile, Path stateDirectory) {
        this(target, tokenFile, stateDirectory, TIMEOUT, ClusterLink::startProbeThread);
    }

    ClusterLink(
            TargetCluster target, @Nullable String tokenFile, Path stateDirectory, Duration timeout, Executor probes) {
        this.timeout = timeout;
        this.probes = probes;
        this.target = target;
        this.tokenFile = tokenFile;
        this.token = tokenFile == null ? target.token() : TargetCluster.readValidToken(tokenFile);
        this.known = new KnownMembers(target.baseUris(), stateDirectory);
        this.http = NodeHttp.of(target, timeout).renew(token);
    }

    Duration maxFeedSilence() {
        return timeout.multipliedBy(5);
    }

    NodeHttp http() {
        return http;
    }

    /** From now on, a node that this ring outdates counts as failed. Returns the newest ring so far. */
    Home note(Home seen) {
        return newest.accumulateAndGet(seen, Home::orNewer);
    }

    /** Returns the source document of the first node that serves it. */
    JsonNode fetchSource() {
        renewToken();
        try {
            CommandFailure ringFailure = pollsSinceRing++ % POLLS_PER_RING == 0 ? refreshAddresses() : null;
            List<URI> configured = Stream.ofNullable(target.admin()).toList();
            if (ringFailure != null && configured.isEmpty() && members.admin.isEmpty()) {
                throw ringFailure;
            }
            CliResponse source = first(inOrder(lastAdminAddress, configured, members.admin), this::fetchSourceAt);
            lastAdminAddress = source.baseUri();
            return source.json();
        } catch (CommandFailure failure) {
            pollsSinceRing = 0;
            // A new client loads renewed certificates.
            http = http.renew(token);
            throw failure;
        }
    }

    private void renewToken() {
        try {
            String current = tokenFile == null ? token : TargetCluster.readValidToken(tokenFile);
            if (!Objects.equals(current, token)) {
                token = current;
                http = http.renew(token);
            }
        } catch (CommandFailure beingReplaced) {
            // The previous token may still be valid; if it is not, the nodes report that.
        }
    }

    private @Nullable CommandFailure refreshAddresses() {
        try {
            Set<URI> addresses = inOrder(lastRingAddress, known.remainingEndpoints(), members.data);
            addresses.addAll(known.candidates());
            CliResponse ring = first(addresses, this::fetchRingAt);
            known.onRing(ring);
            lastRingAddress = ring.baseUri();
            members = addressesOf(ring.json(), ring.baseUri());
            probeAcrossCuts(ring);
            return null;
        } catch (CommandFailure failure) {
            return failure;
        }
    }

    /**
     * A region that is cut off does not learn that it was dropped, so this asks one member behind each cut for its ring.
     * The polls must not wait for those members, because the backup is complete only while they succeed.
     */
    private void probeAcrossCuts(CliResponse ring) {
        Map<String, List<Member>> remoteRegions = new TreeMap<>();
        for (JsonNode entry : ring.json().path("remoteMembers")) {
            remoteRegions
                    .computeIfAbsent(entry.path("region").asText(), _ -> new ArrayList<>())
                    .add(Member.of(entry));
        }
        cutOffTurn++;
        for (List<Member> region : remoteRegions.values()) {
            if (region.stream().noneMatch(Member::isAlive)) {
                Member member = region.get(Math.floorMod(cutOffTurn, region.size()));
                probes.execute(() -> probe(member, ring));
            }
        }
    }

    static void startProbeThread(Runnable probe) {
        Thread thread = new Thread(probe, "backup-agent-probe");
        thread.setDaemon(true);
        thread.start();
    }

    private void probe(Member member, CliResponse known) {
        try {
            CliResponse ring = fetchRingAt(http.advertised(member.dataAddress(), known.baseUri()));
            if (homeOf(known.json()).isOutdatedBy(homeOf(ring.json()))) {
                members = addressesOf(ring.json(), ring.baseUri());
            }
        } catch (CommandFailure unreachable) {
            // The next refresh asks another member.
        }
    }

    /** The source document has fields for the home, and the ring has an epoch such as 2.14 or, in term 1, 13. */
    private static Home homeOf(JsonNode json) {
        if (json.has("term")) {
            return Home.parse(json);
        }
        String[] epoch = json.path("epoch").asText("0").split("\\.", -1);
        int home = 0;
        for (JsonNode region : json.path("regions")) {
            home = region.path("home").asBoolean() ? region.path("id").asInt() : home;
        }
        return new Home(
                epoch.length > 1 ? Integer.parseInt(epoch[0]) : 1, Long.parseLong(epoch[epoch.length - 1]), home);
    }

    private Addresses addressesOf(JsonNode ring, URI reachedAt) {
        String home = Json.list(ring.path("regions"), Region::of).stream()
                .filter(Region::home)
                .map(Region::name)
                .findFirst()
                .orElse("");
        List<Member> inHome = new ArrayList<>();
        List<Member> all = new ArrayList<>();
        for (String list : List.of("members", "remoteMembers")) {
            for (JsonNode entry : ring.path(list)) {
                Member member = Member.of(entry);
                all.add(member);
                String region = entry.path("region").asText(ring.path("region").asText());
                if (region.equals(home)) {
                    inHome.add(member);
                }
            }
        }
        // A node that is cut off from the home region considers all its members dead, but the agent may reach them.
        if (inHome.stream().anyMatch(Member::isAlive)) {
            inHome.removeIf(member -> !member.isAlive());
        }
        all.removeAll(inHome);
        all.addAll(0, inHome);
        Function<String, URI> parse = address -> http.advertised(address, reachedAt);
        return new Addresses(
                inHome.stream().map(Member::dataAddress).map(parse).toList(),
                all.stream().map(Member::dataAddress).map(parse).toList(),
                all.stream().map(Member::adminAddress).map(parse).toList());
    }

    private static Set<URI> inOrder(@Nullable URI last, List<URI> configured, List<URI> discovered) {
        Set<URI> addresses = new LinkedHashSet<>(Stream.ofNullable(last).toList());
        addresses.addAll(configured);
        addresses.addAll(discovered);
        return addresses;
    }

    /** If all addresses fail, a node's refusal explains more than a node that is down. */
    private static CliResponse first(Set<URI> addresses, Function<URI, CliResponse> fetch) {
        CommandFailure failure = null;
        for (URI address : addresses) {
            try {
                return fetch.apply(address);
            } catch (CommandFailure e) {
                failure = failure == null || (!e.isTransient() && failure.exitCode() != ExitCodes.AUTH) ? e : failure;
            }
        }
        throw failure == null ? new CommandFailure(ExitCodes.UNAVAILABLE, "the ring has no member") : failure;
    }

    /** Also fails if the address leads to another cluster or to an outdated node. */
    CliResponse fetchRingAt(URI address) {
        if (!members.data.contains(address) && !known.mayContact(address, http)) {
            throw new CommandFailure(ExitCodes.UNAVAILABLE, "no member of the cluster responded at " + address);
        }
        return requireCluster(http.send(address, CliRequest.get(RING)).orFail());
    }

    private CliResponse fetchSourceAt(URI address) {
        try {
            CliResponse source =
                    requireCluster(BackupRoutes.require(http.send(address, CliRequest.get(BackupRoutes.SOURCE))));
            if (source.json().path("homeUnreachable").asBoolean()) {
                throw new CommandFailure(
                        ExitCodes.UNAVAILABLE,
                        address + " is cut off from the home region, so its bucket settings, indexes and tokens may be"
                                + " outdated");
            }
            return source;
        } catch (NodeHttp.NoNodeReachable e) {
            throw new CommandFailure(
                    e.exitCode(),
                    e.getMessage() + " (if the nodes are up, pass a reachable admin address with --admin)");
        }
    }

    private CliResponse requireCluster(CliResponse response) {
        String actual = response.json().path("cluster").asText();
        if (cluster == null) {
            cluster = actual;
        } else if (!actual.equals(cluster)) {
            throw new CommandFailure(
                    ExitCodes.ERROR, response.baseUri() + " belongs to another cluster (" + actual + ")");
        }
        Home seen = homeOf(response.json());
        if (seen.isOutdatedBy(note(seen))) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    response.baseUri()
                            + " has an older ring than the backup; the agent needs a node of the current home"
                            + " region, or a new location if the whole cluster was restored from an older snapshot");
        }
        return response;
    }

    /** Sends a report to the node that served the last source document, and returns the backup's status. */
    JsonNode report(String route, JsonNode report) {
        return http.send(Objects.requireNonNull(lastAdminAddress), CliRequest.json("PUT", route, report))
                .orFail()
                .json();
    }

    /** A member of the home region, and then a configured endpoint, which may be the only way to reach any member. */
    List<URI> feedAddresses(FeedTarget feed) {
        int turn = feed.part() + feed.attempt();
        return Stream.of(members.home, known.remainingEndpoints())
                .filter(addresses -> !addresses.isEmpty())
                .map(addresses -> addresses.get(Math.floorMod(turn, addresses.size())))
                .distinct()
                .toList();
    }

    /** Words a failure for the agent's log and reports. */
    static String describe(CommandFailure failure) {
        if (failure.exitCode() == ExitCodes.AUTH) {
            return failure.getMessage()
                    + "; the agent needs a token with the backup permission: run gramme backup start"
                    + " again, or put the output of gramme token create NAME --allow backup into its --token-file";
        }
        boolean hasRemedy = failure.nextStep() != null && failure.exitCode() == ExitCodes.ERROR;
        return failure.getMessage() + (hasRemedy ? "; " + failure.nextStep() : "");
    }
}
