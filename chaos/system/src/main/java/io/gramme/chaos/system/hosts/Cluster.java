package io.gramme.chaos.system.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.client.GrammeClient;
import io.gramme.client.tls.ClientTls;
import io.gramme.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;

/**
 * One node per host, set up like a real deployment: {@code gramme init} on the first host and the printed join
 * commands on the others.
 */
final class Cluster {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final String NODE_JVM_OPTIONS =
            "GRAMME_NODE_OPTS=-Xms48m -Xmx320m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    /** The CLI's exit code when a partition lacks a quorum. */
    private static final int EXIT_UNHEALTHY = 10;

    private final List<Host> hosts;
    private final String executable;
    private final String directoryName;
    private final Map<Host, HttpClient> clients = new HashMap<>();

    /**
     * Creates the cluster without starting it.
     *
     * @param executable the executable of an unpacked distribution
     * @param directoryName the name of this cluster's directory on each host
     */
    Cluster(List<Host> hosts, String executable, String directoryName) {
        this.hosts = new ArrayList<>(hosts);
        this.executable = executable;
        this.directoryName = directoryName;
    }

    List<Host> hosts() {
        return List.copyOf(hosts);
    }

    /**
     * Bootstraps the cluster and returns the time until every node was ready.
     *
     * @param onSecretsCreated called after the secrets are generated and before they leave the first host
     */
    Duration bootstrap(Runnable onSecretsCreated) throws IOException {
        return bootstrap(List.of(), onSecretsCreated);
    }

    /** @param options further options of {@code gramme init} */
    Duration bootstrap(List<String> options, Runnable onSecretsCreated) throws IOException {
        long startNanos = System.nanoTime();
        List<String> init = new ArrayList<>(List.of("init"));
        hosts.forEach(host -> init.add(host.name));
        init.addAll(options);
        init.addAll(List.of("-o", "json"));
        JsonNode invitations = JSON.readTree(runCli(hosts.get(0), init)).path("machines");
        onSecretsCreated.run();
        for (int i = 1; i < hosts.size(); i++) {
            runCli(
                    hosts.get(i),
                    List.of("join", invitations.path(i - 1).path("code").asText()));
        }
        SSLContext tls = tls();
        hosts.forEach(host -> clients.put(host, host.client(tls)));
        hosts.forEach(this::awaitReady);
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Sets up and starts a node on another host. It owns no partitions until it {@linkplain #join joins}. */
    void add(Host host) throws IOException {
        add(host, List.of());
    }

    /** @param options further options of {@code gramme init --add} */
    void add(Host host, List<String> options) throws IOException {
        List<String> init = new ArrayList<>(List.of("init", "--add", host.name, "-o", "json"));
        init.addAll(options);
        JsonNode invitations = JSON.readTree(runCli(hosts.get(0), init));
        hosts.add(host);
        clients.put(host, host.client(tls()));
        runCli(
                host,
                List.of(
                        "join",
                        invitations.path("machines").path(0).path("code").asText()));
    }

    /** Stops using hosts whose nodes are gone for good. */
    void forget(List<Host> removed) {
        hosts.removeAll(removed);
    }

    /** Makes an added node a member, and waits until its partitions have moved. */
    void join(Host host) {
        Host first = hosts.get(0);
        runCli(first, List.of("plan", "join", host.name));
        runCli(first, List.of("plan", "commit", "--yes"));
        first.exec(
                environment(first),
                List.of(executable, "cluster", "wait", "--for", "no-transfers", "--timeout", "80s"),
                Set.of(0));
    }

    /** Runs a CLI command on a host and returns its output. */
    String runCli(Host host, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(executable));
        command.addAll(arguments);
        return host.exec(environment(host), command, Set.of(0));
    }

    private List<String> environment(Host host) {
        return List.of("GRAMME_DIR=" + homeDirectory(host), NODE_JVM_OPTIONS);
    }

    private Path homeDirectory(Host host) {
        return host.directory().resolve(directoryName);
    }

    /** A file that {@code init} or {@code join} has written on a host. */
    Path file(Host host, String name) {
        return homeDirectory(host).resolve("node").resolve(name);
    }

    private String readFile(Host host, String name) {
        try {
            return Files.readString(file(host, name)).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String token() {
        return readFile(hosts.get(0), "admin.token");
    }

    String secret() {
        return readFile(hosts.get(0), "secret");
    }

    Path caCertificate() {
        return file(hosts.get(0), "ca.crt");
    }

    SSLContext tls() {
        try {
            return ClientTls.USUAL.trusting(caCertificate()).context();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot load the CA certificate", e);
        }
    }

    /** Returns an SDK builder with the endpoints, the certificate authority and the admin token. */
    GrammeClient.Builder clientBuilder() {
        GrammeClient.Builder builder = GrammeClient.builder();
        hosts.forEach(host -> builder.endpoint(dataUri(host).toString()));
        return builder.trust(caCertificate()).token(token());
    }

    void start(Host host) {
        runCli(host, List.of("node", "start"));
        awaitReady(host);
    }

    void awaitReady(Host host) {
        Await.until(
                host + " is not ready",
                TIMEOUT,
                100,
                () -> query(host, "/health/ready")
                                .path("status")
                                .asText("silent")
                                .equals("ready")
                        ? ""
                        : "not yet");
    }

    /** Waits until every node reports a healthy cluster. */
    void awaitHealthy() {
        awaitHealth(health -> health.path("status").asText().equals("healthy"));
    }

    /** Waits until every node sees all owners up. After repeated faults, the cluster still reports a flapping node. */
    void awaitAllOwners() {
        awaitHealth(health -> health.at("/partitions/degraded").asInt(1) == 0
                && health.at("/partitions/withoutQuorum").asInt(1) == 0);
    }

    private void awaitHealth(Predicate<JsonNode> condition) {
        Await.until("the cluster is not healthy", TIMEOUT, 250, () -> {
            for (Host host : hosts) {
                JsonNode health = query(host, "/health/cluster");
                if (!condition.test(health)) {
                    return host + " reports " + health;
                }
            }
            return "";
        });
    }

    /** Returns the output of {@code gramme cluster status} on a host, even if partitions lack a quorum. */
    String status(Host host) {
        return host.exec(environment(host), List.of(executable, "cluster", "status"), Set.of(0, EXIT_UNHEALTHY));
    }

    /** Stops the node with SIGTERM, so that it drains and notifies its peers. */
    void stop(Host host) {
        runCli(host, List.of("node", "stop"));
    }

    /** Kills the node with SIGKILL if it is running. */
    void kill(Host host) {
        if (Files.exists(file(host, "pid"))) {
            ProcessHandle.of(pid(host)).ifPresent(node -> {
                node.destroyForcibly();
                node.onExit().join();
            });
        }
    }

    /** Sends a signal, such as {@code -STOP}, to the node's process. */
    void signal(Host host, String signal) {
        host.exec(List.of(), List.of("kill", signal, Long.toString(pid(host))), Set.of(0));
    }

    private long pid(Host host) {
        return Long.parseLong(readFile(host, "pid").split(" ", -1)[0]);
    }

    void killAll() {
        hosts.forEach(this::kill);
    }

    static URI dataUri(Host host) {
        return URI.create("https://" + host.name + ":7070");
    }

    /** Queries the admin port from the node's own host. Returns a missing JSON node if the request fails. */
    JsonNode query(Host host, String path) {
        try {
            return queryAsync(host, path).join();
        } catch (CompletionException e) {
            return JSON.missingNode();
        }
    }

    CompletableFuture<JsonNode> queryAsync(Host host, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + host.name + ":7071" + path))
                .timeout(Duration.ofSeconds(10))
                .header("Authorization", "Bearer " + token())
                .build();
        HttpClient client = clients.get(host);
        return client.sendAsync(request, BodyHandlers.ofByteArray()).thenApply(response -> {
            try {
                return JSON.readTree(response.body());
            } catch (IOException e) {
                throw new IllegalStateException("invalid JSON from " + host, e);
            }
        });
    }
}
