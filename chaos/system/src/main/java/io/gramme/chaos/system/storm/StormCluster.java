package io.gramme.chaos.system.storm;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Responses;
import io.gramme.testkit.measure.CommandOptions;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Nodes with the JVM flags that the launcher chooses for a memory limit. */
final class StormCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int RETRY_MILLIS = 100;
    private static final String PASSWORD = "storm-test";
    /** The launcher's lines that turn {@code memory} into {@code _flags}. */
    private static final Pattern FLAG_LINES = Pattern.compile("(?s)rest=\\$\\(\\(memory.*?\\$_flags\"\n");

    final RealCluster nodes;
    final int heapMib;
    final Setup setup;
    private final Semaphore tlsPermits = new Semaphore(2);
    private Optional<SSLSocketFactory> tls = Optional.empty();

    record Setup(int nodes, int memoryMib, boolean hasTls) {
        /** The largest values need a heap of 512 MiB, which the launcher chooses from 1 GiB on. */
        int maxValueBytes() {
            return memoryMib >= 1024 ? Mix.LARGEST : 1 << 20;
        }

        @Override
        public String toString() {
            return nodes + " x " + memoryMib + " MiB" + (hasTls ? ", TLS" : "");
        }
    }

    /** @param build an unpacked distribution, or nothing for the classes of this source tree */
    StormCluster(Setup setup, Optional<Path> build, String jvmFlags) throws IOException, InterruptedException {
        String flags = flags(build.map(home -> home.resolve("bin/gramme")).orElseGet(StormCluster::launcher), setup);
        List<String> jvm = new ArrayList<>(List.of((flags + " " + jvmFlags).split(" +")));
        jvm.addAll(List.of(NodeUsage.GC_LOG_OPTION, "-XX:+StartAttachListener"));
        this.setup = setup;
        this.heapMib = Integer.parseInt(flags.replaceAll(".*-Xmx(\\d+)m.*", "$1"));
        this.nodes = RealCluster.builder()
                .nodes(setup.nodes)
                .jvm(jvm)
                .set("node.shards", "2")
                .set("storage.maxHeadroom", "1GiB")
                .set("limits.maxValue", setup.maxValueBytes() + "B")
                .create();
        build.ifPresent(home -> nodes.nodes().forEach(node -> node.release(home)));
    }

    /** Returns the distribution that the option {@code --build} names. */
    static Optional<Path> build(CommandOptions options) {
        return options.text("build").isEmpty() ? Optional.empty() : Optional.of(options.distribution("build"));
    }

    private static Path launcher() {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve("mvnw")) && root.getParent() != null) {
            root = root.getParent();
        }
        return root.resolve("dist/src/bin/gramme");
    }

    private static String flags(Path launcher, Setup setup) throws IOException, InterruptedException {
        String lines = FLAG_LINES
                .matcher(Files.readString(launcher))
                .results()
                .findFirst()
                .orElseThrow(() -> new IOException("cannot find the node's memory flags in " + launcher))
                .group();
        return NodeUsage.run(
                "sh", "-c", "GRAMME_NODE_OPTS= memory=" + setup.memoryMib + "\n" + lines + "echo \"$_flags\"");
    }

    void start() throws IOException, InterruptedException, GeneralSecurityException {
        if (setup.hasTls) {
            enableTls();
        }
        nodes.heal();
        nodes.enableStrongKeys();
    }

    /** The peers use TLS, and each client may choose. The checks keep using plain HTTP. */
    private void enableTls() throws IOException, InterruptedException, GeneralSecurityException {
        Path file = nodes.directory().resolve("node.p12");
        List<String> keytool = new ArrayList<>();
        keytool.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        keytool.addAll(List.of(
                "-genkeypair -alias node -keyalg RSA -keysize 2048 -dname CN=storm -ext san=ip:127.0.0.1".split(" ")));
        keytool.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-storepass", PASSWORD, "-keystore", file.toString()));
        NodeUsage.run(keytool.toArray(String[]::new));
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        Path pem = Files.writeString(
                nodes.directory().resolve("node.pem"),
                pem("CERTIFICATE", store.getCertificate("node").getEncoded())
                        + pem(
                                "PRIVATE KEY",
                                store.getKey("node", PASSWORD.toCharArray()).getEncoded()));
        for (RealNode node : nodes.nodes()) {
            node.set("tls.mode", "optional").set("tls.cert", pem.toString()).set("cluster.secret", PASSWORD.repeat(2));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        tls = Optional.of(context.getSocketFactory());
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }

    Socket newSocket(boolean hasTls) {
        return hasTls ? new TlsSocket(tlsPermits) : new Socket();
    }

    /** Returns the node with this number, or a client's node among {@link Mix#ALL_NODES}. */
    RealNode nodeOf(int number, int client) {
        return nodes.node(number == Mix.ALL_NODES ? 1 + client % setup.nodes : number);
    }

    Connection connect(Socket socket, URI address, Mix.Style style) throws IOException {
        socket.connect(new InetSocketAddress(address.getHost(), address.getPort()), socket.getSoTimeout());
        return socket instanceof TlsSocket secured
                ? secured.secure(tls.orElseThrow(), style)
                : new Connection(socket.getInputStream(), socket.getOutputStream(), style);
    }

    /** Asks for {@code /health/live} on a new connection, as an orchestrator does, and returns the failure. */
    Optional<String> probe(RealNode node, Duration timeout) {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout((int) timeout.toMillis());
            Connection connection = connect(socket, node.admin(), Mix.Style.PLAIN);
            connection.send(Request.get("/health/live", Map.of()));
            connection.flush();
            int status = connection.receive(false).status();
            return status == 200 ? Optional.empty() : Optional.of(node.name() + "'s /health/live returned " + status);
        } catch (IOException | InterruptedException e) {
            return Optional.of(node.name() + "'s /health/live failed with " + e);
        }
    }

    /** Waits until every node accepts a small put. */
    void awaitPuts() {
        RawRequest put = new RawRequest("PUT", "/v1/kv/sized/probe?timeout=1s", Map.of(), new byte[1]);
        nodes.nodes().forEach(node -> await(node, put, TIMEOUT, status -> status == 204));
    }

    RawAnswer require(String method, String target, List<ByteBuffer> body) {
        return await(method, target, body, status -> status / 100 == 2);
    }

    void delete(String path, String context) {
        RawRequest delete = RawRequest.of("DELETE", path, Map.of("Gramme-Context", context));
        await(nodes.node(1), delete, TIMEOUT, status -> status / 100 == 2);
    }

    RawAnswer await(String method, String target, List<ByteBuffer> body, IntPredicate isExpected) {
        Map<String, String> headers = body.isEmpty() ? Map.of() : Request.JSON;
        return await(nodes.node(1), new RawRequest(method, target, headers, Request.join(body)), TIMEOUT, isExpected);
    }

    /** Repeats a request until its status is the expected one. */
    RawAnswer await(RealNode node, RawRequest request, Duration timeout, IntPredicate isExpected) {
        AtomicReference<RawAnswer> last = new AtomicReference<>();
        Await.until(
                request.method() + " " + request.target() + " fails at " + node.name(), timeout, RETRY_MILLIS, () -> {
                    requireRunning(node);
                    try {
                        last.set(nodes.exchange(node, request));
                        return isExpected.test(last.get().status()) ? "" : Responses.describe(last.get());
                    } catch (CompletionException e) {
                        return e.toString();
                    }
                });
        return last.get();
    }

    void requireRunning() {
        nodes.nodes().forEach(StormCluster::requireRunning);
    }

    private static void requireRunning(RealNode node) {
        if (!node.isRunning()) {
            throw new AssertionError(node.name() + " exited");
        }
    }

    /** Returns the node's metrics, or nothing if it does not respond in time. */
    Optional<String> metrics(RealNode node) {
        return nodes.client()
                .exchange(node.admin(), RawRequest.of("GET", "/metrics", Map.of()), Duration.ofSeconds(2))
                .thenApply(response -> Optional.of(response).filter(found -> found.status() == 200))
                .exceptionally(failure -> Optional.empty())
                .join()
                .map(Responses::text);
    }

    /** Copies the logs, which would otherwise be deleted with the data. */
    Path keepLogs(String name) throws IOException {
        Path directory = Files.createTempDirectory(name);
        for (RealNode node : nodes.nodes()) {
            for (Path log : List.of(node.log(), node.log().resolveSibling(NodeUsage.GC_LOG))) {
                Files.copy(log, directory.resolve(node.name() + "-" + log.getFileName()));
            }
        }
        return directory;
    }

    @Override
    public void close() {
        nodes.close();
    }
}
