package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** nginx or HAProxy on loopback. */
public final class ProxyProcess implements AutoCloseable {
    private static final Path MANUAL = Path.of("docs/how-to/use-a-load-balancer.md");

    private final Process process;
    private final int port;

    public enum Program {
        NGINX("/usr/sbin/nginx", "proxy_set_header Host"),
        HAPROXY("/usr/sbin/haproxy", "backend gramme");

        private final String path;
        private final String firstLineInManual;

        Program(String path, String firstLineInManual) {
            this.path = path;
            this.firstLineInManual = firstLineInManual;
        }

        boolean isInstalled() {
            return Files.isExecutable(Path.of(path));
        }

        /** Returns the manual's settings, without its servers. Tests run in their module's directory. */
        String recommendedSettings() throws IOException {
            String manual = Files.readString(
                    Files.exists(MANUAL) ? MANUAL : Path.of("..").resolve(MANUAL));
            int start = manual.indexOf("\n" + firstLineInManual);
            assertThat(start).isPositive();
            return manual.substring(start, manual.indexOf("```", start)).replaceAll("(?m)^ +server .*\n", "");
        }

        /** Returns settings that resend a change after a lost response. */
        String resendingSettings() {
            return this == NGINX
                    ? "location / { proxy_pass http://gramme; proxy_next_upstream error timeout http_503 non_idempotent; }"
                    : "backend gramme\n  option redispatch 1\n  retry-on conn-failure empty-response 503\n";
        }
    }

    /** Starts a proxy with two upstream servers. The second is used only after the first has failed. */
    ProxyProcess(RealCluster cluster, Program program, String settings, int firstPort, int secondPort)
            throws IOException {
        this(
                cluster,
                program,
                settings.replaceAll("(?m)^ +default-server .*\n", ""),
                twoServers(program, firstPort, secondPort));
    }

    private static String twoServers(Program program, int firstPort, int secondPort) {
        return program == Program.NGINX
                ? "server 127.0.0.1:%d; server 127.0.0.1:%d backup;".formatted(firstPort, secondPort)
                : """
                  # Only a request whose body has arrived before it is forwarded can be resent.
                  option http-buffer-request
                  balance roundrobin
                  server first 127.0.0.1:%d
                  server second 127.0.0.1:%d
                """.formatted(firstPort, secondPort);
    }

    /** Starts a proxy in front of all nodes, with the manual's settings. */
    public static ProxyProcess asRecommended(RealCluster cluster, Program program) throws IOException {
        String servers = cluster.nodes().stream()
                .map(node -> program == Program.NGINX
                        ? "server " + node.data().getAuthority() + " max_fails=10;"
                        : "  server " + node.name() + " " + node.data().getAuthority() + " port "
                                + node.admin().getPort())
                .collect(Collectors.joining("\n"));
        return new ProxyProcess(cluster, program, program.recommendedSettings(), servers);
    }

    private ProxyProcess(RealCluster cluster, Program program, String settings, String servers) throws IOException {
        this.port = cluster.freePort();
        Path directory = Files.createTempDirectory(cluster.directory(), "proxy");
        String text = program == Program.NGINX ? """
                daemon off; master_process off; pid pid; events {}
                http {
                  access_log off; proxy_http_version 1.1;
                  client_body_temp_path a; proxy_temp_path b; fastcgi_temp_path c; uwsgi_temp_path d; scgi_temp_path e;
                  upstream gramme { %3$s }
                  server { listen 127.0.0.1:%1$d; %2$s }
                }
                """ : """
                defaults
                  mode http
                  timeout connect 5s
                  timeout client 2m
                  timeout server 2m
                frontend clients
                  bind 127.0.0.1:%1$d
                  default_backend gramme
                %2$s
                %3$s
                """;
        Path file = Files.writeString(directory.resolve("conf"), text.formatted(port, settings, servers));
        List<String> command = program == Program.NGINX
                ? List.of(program.path, "-p", directory.toString(), "-c", file.toString(), "-e", "stderr")
                : List.of(program.path, "-db", "-f", file.toString());
        this.process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        // Otherwise the proxy would keep running after a signal ends this process.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "proxy"));
        Await.until(
                program + " to listen",
                Duration.ofSeconds(30),
                () -> !process.isAlive() || isListening() ? "" : "refused");
        assertThat(process.isAlive())
                .as(Files.readString(directory.resolve("log")))
                .isTrue();
    }

    private boolean isListening() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    public URI address() {
        return URI.create("http://127.0.0.1:" + port);
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
