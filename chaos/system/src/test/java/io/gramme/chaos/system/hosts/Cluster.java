package io.gramme.chaos.system.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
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
import javax.net.ssl.SSLContext;

/** A node on each of some hosts, set up as people do it: {@code gramme init} on the first, the printed commands on the others. */
final class Cluster {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final String JVM = "GRAMME_NODE_OPTS=-Xms48m -Xmx320m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    /** The tool's exit code when a partition lacks a quorum. */
    private static final int UNHEALTHY = 10;

    private final List<Host> hosts;
    private final String gramme;
    private final String founding;
    private final Map<Host, HttpClient> clients = new HashMap<>();

    /**
     * Starts nothing yet.
     *
     * @param gramme the program of an unpacked distribution
     * @param founding names the folders: a cluster of its own for each
     */
    Cluster(List<Host> hosts, String gramme, String founding) {
        this.hosts = List.copyOf(hosts);
        this.gramme = gramme;
        this.founding = founding;
    }

    List<Host> hosts() {
        return hosts;
    }

    /**
     * From the first command to a cluster that serves at each node.
     *
     * @param secretsMade called when the secrets are made, and have not left the first host yet
     */
    Duration found(Runnable secretsMade) throws IOException {
        long begun = System.nanoTime();
        List<String> init = new ArrayList<>(List.of("init"));
        hosts.forEach(host -> init.add(host.name));
        init.addAll(List.of("-o", "json"));
        JsonNode invited = JSON.readTree(type(hosts.get(0), init)).path("machines");
        secretsMade.run();
        for (int i = 1; i < hosts.size(); i++) {
            type(hosts.get(i), List.of("join", invited.path(i - 1).path("code").asText()));
        }
        SSLContext tls = tls();
        hosts.forEach(host -> clients.put(host, host.client(tls)));
        hosts.forEach(this::awaitReady);
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    /** Types a command of the tool at a machine; what it says. */
    String type(Host host, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(gramme));
        command.addAll(arguments);
        return host.type(environment(host), command, Set.of(0));
    }

    private List<String> environment(Host host) {
        return List.of("GRAMME_DIR=" + home(host), JVM);
    }

    private Path home(Host host) {
        return host.directory().resolve(founding);
    }

    /** A file that {@code init} or {@code join} has written on a host. */
    Path file(Host host, String name) {
        return home(host).resolve("node").resolve(name);
    }

    private String read(Host host, String name) {
        try {
            return Files.readString(file(host, name)).strip();
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    String token() {
        return read(hosts.get(0), "admin.token");
    }

    String secret() {
        return read(hosts.get(0), "secret");
    }

    Path authority() {
        return file(hosts.get(0), "ca.crt");
    }

    SSLContext tls() {
        try {
            return ClientTls.USUAL.trusting(authority()).context();
        } catch (IOException | GeneralSecurityException fault) {
            throw new IllegalStateException("the authority's certificate cannot be used", fault);
        }
    }

    void start(Host host) {
        type(host, List.of("node", "start"));
        awaitReady(host);
    }

    void awaitReady(Host host) {
        Await.until(
                host + " is not ready",
                PATIENCE,
                100,
                () -> answer(host, "/health/ready")
                                .path("status")
                                .asText("silent")
                                .equals("ready")
                        ? ""
                        : "not yet");
    }

    /** Waits until no node finds anything wrong. */
    void awaitHealthy() {
        Await.until("the cluster is not healthy", PATIENCE, 250, () -> {
            for (Host host : hosts) {
                JsonNode health = answer(host, "/health/cluster");
                if (!health.path("status").asText().equals("healthy")) {
                    return host + " says " + health;
                }
            }
            return "";
        });
    }

    /** What {@code gramme cluster status} says at a machine; it may be that partitions lack a quorum. */
    String status(Host host) {
        return host.type(environment(host), List.of(gramme, "cluster", "status"), Set.of(0, UNHEALTHY));
    }

    /** SIGTERM: it drains and says good-bye. */
    void stop(Host host) {
        type(host, List.of("node", "stop"));
    }

    /** SIGKILL, at whatever it does; nothing when it does not run. */
    void kill(Host host) {
        if (Files.exists(file(host, "pid"))) {
            long pid = Long.parseLong(read(host, "pid").split(" ")[0]);
            ProcessHandle.of(pid).ifPresent(node -> {
                node.destroyForcibly();
                node.onExit().join();
            });
        }
    }

    void killAll() {
        hosts.forEach(this::kill);
    }

    static URI data(Host host) {
        return URI.create("https://" + host.name + ":7070");
    }

    /** What the admin port says to somebody at that machine; nothing when it does not answer. */
    JsonNode answer(Host host, String path) {
        try {
            return ask(host, path).join();
        } catch (CompletionException silent) {
            return JSON.missingNode();
        }
    }

    CompletableFuture<JsonNode> ask(Host host, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + host.name + ":7071" + path))
                .timeout(Duration.ofSeconds(10))
                .header("Authorization", "Bearer " + token())
                .build();
        HttpClient client = clients.get(host);
        return client.sendAsync(request, BodyHandlers.ofByteArray()).thenApply(answer -> {
            try {
                return JSON.readTree(answer.body());
            } catch (IOException broken) {
                throw new IllegalStateException("no JSON from " + host, broken);
            }
        });
    }
}
