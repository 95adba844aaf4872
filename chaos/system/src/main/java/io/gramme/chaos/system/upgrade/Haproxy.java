package io.gramme.chaos.system.upgrade;

import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** HAProxy in front of all nodes, configured as in docs/how-to/use-a-load-balancer.md. */
final class Haproxy implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/haproxy");

    private final Process process;
    private final URI address;

    private Haproxy(Process process, URI address) {
        this.process = process;
        this.address = address;
    }

    static Haproxy start(RealCluster cluster) {
        int port = cluster.freePort();
        Path file = cluster.directory().resolve("haproxy.cfg");
        try {
            Files.writeString(file, configuration(cluster.nodes(), port));
            Process process = new ProcessBuilder(PROGRAM.toString(), "-db", "-f", file.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(cluster.directory().resolve("haproxy.log").toFile())
                    .start();
            // Otherwise HAProxy would keep running after a signal ends this process.
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "haproxy"));
            return new Haproxy(process, URI.create("http://127.0.0.1:" + port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String configuration(List<RealNode> nodes, int port) {
        String servers = nodes.stream()
                .map(node -> "  server " + node.name() + " " + node.data().getAuthority() + " port "
                        + node.admin().getPort() + "\n")
                .collect(Collectors.joining());
        return """
                defaults
                  mode http
                  timeout connect 1s
                  timeout client 30s
                  timeout server 10s
                  option redispatch 1
                  retry-on conn-failure empty-response 503
                frontend clients
                  bind 127.0.0.1:%d
                  default_backend gramme
                backend gramme
                  balance leastconn
                  option httpchk GET /health/ready
                  option http-no-delay
                  http-request disable-l7-retry unless METH_GET
                  default-server check inter 1s fall 2 rise 1
                %s""".formatted(port, servers);
    }

    URI address() {
        return address;
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
