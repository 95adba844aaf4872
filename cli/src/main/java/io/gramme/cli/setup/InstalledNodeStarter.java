package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.HandshakeFailure;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.Membership;
import io.gramme.cli.api.Metrics;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.ThisMachine;
import io.gramme.client.tls.TlsFault;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Starts this machine's node and waits for it to become ready. */
final class InstalledNodeStarter {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(90);
    /** The grace period for initial members that are starting concurrently on other machines. */
    private static final Duration PEER_GRACE_PERIOD = Duration.ofSeconds(10);

    private static final String REFUSED_HANDSHAKES = "gramme_peer_hellos_refused_total";

    private final CliContext cli;
    private final InstalledNode node;
    private final NodeHttp http;

    /** The readiness response that ended {@link #start}. */
    private @Nullable CliResponse firstResponse;

    /** The hosts of the ring's members once the node has listed them, and until then the configured ones. */
    private List<String> clusterHosts;

    /** Why the members refuse the node; empty if they do not. */
    private String refusal = "";

    private boolean hasRing;
    private boolean needsPlan;

    /**
     * The node's state when the wait ended.
     *
     * @param missingHosts the members that the node is waiting for; empty if it is serving
     * @param needsPlan whether the node is not a ring member yet
     */
    record StartupState(List<String> missingHosts, boolean hasRing, boolean needsPlan) {
        String waitingNote() {
            String hosts = String.join(" and ", missingHosts);
            boolean isSingular = missingHosts.size() == 1;
            return hasRing
                    ? "The node is not ready yet. Start the " + (isSingular ? "node" : "nodes") + " on " + hosts + "."
                    : "The cluster starts once " + hosts + (isSingular ? " has" : " have")
                            + " also joined: run the join command there.";
        }
    }

    InstalledNodeStarter(CliContext cli, InstalledNode node) throws IOException {
        node.requireOwnData();
        this.cli = cli;
        this.node = node;
        this.http = new NodeHttp(Duration.ofSeconds(2), node.credentials());
        this.clusterHosts = node.isInitialMember() ? node.seeds() : node.clusterHosts();
    }

    /** Starts the process, unless it is already running, and waits until the node responds. */
    void start() throws IOException {
        if (node.managedDirectory().process().isEmpty()) {
            requireFreeAdminPort();
            node.managedDirectory().start(Map.of());
        }
        Await.until(node.name() + " does not respond", ExitCodes.UNAVAILABLE, cli.timeoutOr(DEFAULT_TIMEOUT), () -> {
            requireRunning();
            try {
                // The admin port responds while the store is still opening, which may yet fail.
                CliResponse readiness = http.send(node.adminUri(), CliRequest.get("/health/ready"));
                firstResponse = readiness;
                return AdminClient.isWaitingFor(readiness, "starting")
                        ? "see " + node.managedDirectory().logFile()
                        : "";
            } catch (CommandFailure failure) {
                if (failure instanceof HandshakeFailure handshake && handshake.isCertificateRejection()) {
                    throw certificateFailure(handshake);
                }
                return failure.getMessage() + "; see " + node.managedDirectory().logFile();
            }
        });
    }

    /** Warns if the node runs but needs an operator, as it does when it has found its data directory empty. */
    void warnIfOutOfService() {
        CliResponse readiness = firstResponse;
        if (readiness != null && AdminClient.isOutOfService(readiness)) {
            cli.console().warn(node.name() + " is waiting for " + AdminClient.describeUnmetConditions(readiness));
        }
    }

    /** Returns the node's readiness, or {@code null} if it does not respond or is still starting. */
    @Nullable
    CliResponse readiness() {
        try {
            CliResponse readiness = http.send(node.adminUri(), CliRequest.get("/health/ready"));
            return AdminClient.isWaitingFor(readiness, "starting", "ring") ? null : readiness;
        } catch (CommandFailure unavailable) {
            return null;
        }
    }

    /** Fails if the node has lost its membership since it returned the given {@link #readiness}. */
    void requireMembershipKept(@Nullable CliResponse before) {
        CliResponse after = readiness();
        if (before != null && after != null && !isOutsideCluster(before) && isOutsideCluster(after)) {
            throw new CommandFailure(
                    ExitCodes.UNHEALTHY,
                    node.name() + " has restarted, but is no longer a member of its cluster",
                    "start it with its original data directory, or replace it; restart no other node until then");
        }
    }

    private static boolean isOutsideCluster(CliResponse readiness) {
        return AdminClient.isWaitingFor(readiness, "bootstrap", "replacement", "removed");
    }

    /** Otherwise the process that holds the port would respond in place of the node, which exits. */
    private void requireFreeAdminPort() {
        int port = node.adminUri().getPort();
        String host = node.listenHost("admin");
        boolean isLocal = host.equals("0.0.0.0") || ThisMachine.isLocalHost(host);
        if (isLocal && ThisMachine.firstUsedPort(host, port, 1) != 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "port " + port + ", which " + node.name() + " needs, is in use",
                    "stop the process that listens there (perhaps gramme local down, or sudo systemctl stop gramme)");
        }
    }

    private void requireRunning() {
        if (node.managedDirectory().process().isEmpty()) {
            throw node.managedDirectory().startupFailure(node.name());
        }
    }

    private CommandFailure certificateFailure(HandshakeFailure handshake) {
        Path caFile = node.managedDirectory().directory().resolve(CaFiles.CERTIFICATE_FILE);
        return new CommandFailure(
                handshake.exitCode(),
                node.name() + " is running with " + node.certificate() + ", but the CLI cannot connect to "
                        + handshake.getMessage(),
                handshake.fault() == TlsFault.UNKNOWN_AUTHORITY
                        ? "append the certificate of the issuing CA to " + caFile
                                + ", on every machine, and give it to the clients"
                        : handshake.nextStep());
    }

    /**
     * Waits until the node is serving, or until it is clear that it depends on nodes that are not running.
     *
     * @param duringSetup whether other machines are still being set up, in which case even a ring member stops waiting
     *     for them
     * @throws CommandFailure if the node exits, is rejected by its peers or is not ready in time
     */
    StartupState awaitCluster(boolean duringSetup) {
        long startNanos = System.nanoTime();
        Duration timeout = cli.timeoutOr(DEFAULT_TIMEOUT);
        Duration grace = Collections.min(List.of(PEER_GRACE_PERIOD, timeout.dividedBy(2)));
        List<String> missingHosts = new ArrayList<>();
        Await.until(node.name() + " is not ready", ExitCodes.UNHEALTHY, timeout, () -> {
            requireRunning();
            String condition = unmetConditions();
            if (!refusal.isEmpty()) {
                throw new CommandFailure(
                        ExitCodes.UNHEALTHY,
                        node.name() + " is running, but waiting for " + refusal,
                        "correct its configuration and restart it again; restart no other node until it is ready");
            }
            if (!condition.isEmpty() && System.nanoTime() - startNanos > grace.toNanos() && (duringSetup || !hasRing)) {
                missingHosts.addAll(findDownHosts());
            }
            return missingHosts.isEmpty() ? condition : "";
        });
        return new StartupState(missingHosts, hasRing, needsPlan);
    }

    /** Whether the cluster has the node's configured region; assumed if the node does not respond. */
    boolean ringHasRegion(String region) {
        try {
            JsonNode ring = http.send(node.dataUri(), CliRequest.get("/v1/ring"))
                    .orFail()
                    .json();
            return ring.path("region").asText(ClusterInventory.DEFAULT_REGION).equals(region);
        } catch (CommandFailure unavailable) {
            return true;
        }
    }

    /**
     * The unmet readiness conditions; empty once the node is serving. A node without partitions needs only the ring.
     */
    private String unmetConditions() {
        try {
            CliResponse members = http.send(node.adminUri(), CliRequest.get(Membership.ROUTE));
            CliResponse readiness = http.send(node.adminUri(), CliRequest.get("/health/ready"));
            hasRing = members.isSuccess();
            if (AdminClient.isWaitingFor(readiness, "refused")) {
                refusal = AdminClient.describeUnmetConditions(readiness);
            }
            if (AdminClient.isOutOfService(readiness)) {
                cli.console().note(node.name() + " is waiting for " + AdminClient.describeUnmetConditions(readiness));
                return "";
            }
            if (ExitCodes.ofStatus(members.status()) == ExitCodes.AUTH) {
                // The node's own certificate or token does not open its admin API. Readiness is public.
                needsPlan = !node.isInitialMember();
            } else if (hasRing) {
                List<Member> ring = Membership.of(members.json()).members();
                needsPlan = ring.stream().noneMatch(member -> member.name().equals(node.name()));
                clusterHosts = ring.stream()
                        .map(member -> InstalledNode.hostOf(member.dataAddress()))
                        .distinct()
                        .toList();
            } else {
                return readiness.isSuccess() ? "the member list" : AdminClient.describeUnmetConditions(readiness);
            }
            return readiness.isSuccess() || (hasRing && needsPlan)
                    ? ""
                    : AdminClient.describeUnmetConditions(readiness);
        } catch (CommandFailure failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    /** Returns the hosts whose nodes are not running, or throws if the node cannot join at all. */
    private List<String> findDownHosts() {
        if (!hasRing) {
            requireAcceptedByPeers();
        }
        List<String> downHosts = clusterHosts.stream()
                .filter(host -> !isListening(node.dataUriOf(host)))
                .toList();
        if (hasRing || node.isInitialMember()) {
            return downHosts;
        }
        if (!downHosts.isEmpty() && downHosts.size() == clusterHosts.size()) {
            throw new CommandFailure(
                    ExitCodes.UNAVAILABLE,
                    node.name() + " is running, but cannot reach the cluster at " + String.join(", ", downHosts),
                    "start the nodes there and check the firewall; " + node.name() + " keeps trying");
        }
        return List.of();
    }

    private void requireAcceptedByPeers() {
        Metrics metrics;
        try {
            byte[] text = http.send(node.adminUri(), CliRequest.get("/metrics"))
                    .orFail()
                    .body();
            metrics = Metrics.parse(new String(text, StandardCharsets.UTF_8));
        } catch (CommandFailure unavailable) {
            return;
        }
        if (metrics.sum(REFUSED_HANDSHAKES, "verdict=\"wrong_secret\"") > 0) {
            String dirOption =
                    NodeInstaller.directoryOption(node.managedDirectory().directory());
            throw new CommandFailure(
                    ExitCodes.UNHEALTHY,
                    node.name() + " is running, but its cluster secret differs from that of the other nodes",
                    "if its join code is older than the secret, get a new one on the first machine with gramme init"
                            + " --add " + node.dataUri().getHost() + ", then run gramme node stop" + dirOption
                            + " and gramme join --force" + dirOption + " CODE here");
        }
        if (metrics.sum(REFUSED_HANDSHAKES, "verdict=\"wrong_version\"") > 0) {
            throw new CommandFailure(
                    ExitCodes.UNHEALTHY,
                    node.name() + " is running, but its release is incompatible with that of the other nodes",
                    "install the same release on all machines; see "
                            + node.managedDirectory().logFile());
        }
    }

    /** Sends no token, because the address of a former member may have passed to a stranger. */
    private boolean isListening(URI data) {
        try {
            new NodeHttp(Duration.ofSeconds(2), node.credentials().withToken(null))
                    .send(data, CliRequest.get("/v1/ring"));
            return true;
        } catch (CommandFailure failure) {
            return failure instanceof HandshakeFailure;
        }
    }
}
