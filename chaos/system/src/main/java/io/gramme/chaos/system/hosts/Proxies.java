package io.gramme.chaos.system.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs nginx and HAProxy on their own host, in front of all nodes. HAProxy polls {@code /health/ready}. The free
 * edition of nginx has no active health checks, so it retries a failed request on the next node. Unlike the manual's
 * settings, these resend changes too, which tests that the nodes recognise the copies.
 *
 * <p>TCP repeats a lost SYN after a second. With shorter connect timeouts, or if one failure excluded a node, packet loss
 * would leave nginx without any node.
 */
final class Proxies {
    static final int NGINX_PORT = 8080;
    static final int HAPROXY_PORT = 8081;

    private final Host host;
    private final List<URI> addresses = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    Proxies(Host host) {
        this.host = host;
    }

    /** Returns the listen addresses of the proxies. */
    List<URI> addresses() {
        return List.copyOf(addresses);
    }

    /** Starts or restarts the proxies. They resolve node names only at startup, so call it after an address changes. */
    void start(Cluster cluster) {
        stop();
        addresses.clear();
        List<Host> nodes = cluster.hosts();
        cluster.runCli(
                nodes.get(0),
                List.of(
                        "cert",
                        "node",
                        host.name,
                        "--force",
                        "--to",
                        host.directory().toString()));
        Path nginx = write("nginx.conf", nginxConfig(nodes));
        processes.add(host.start("nginx.log", List.of(), List.of("nginx", "-c", nginx.toString(), "-e", "stderr")));
        addresses.add(URI.create("https://" + host.name + ':' + NGINX_PORT));
        Path haproxy = write("haproxy.cfg", haproxyConfig(nodes, cluster.caCertificate()));
        processes.add(host.start("haproxy.log", List.of(), List.of("haproxy", "-db", "-f", haproxy.toString())));
        addresses.add(URI.create("https://" + host.name + ':' + HAPROXY_PORT));
    }

    void stop() {
        processes.forEach(Process::destroy);
        processes.forEach(process -> process.onExit().join());
        processes.clear();
    }

    private Path write(String name, String text) {
        try {
            Files.createDirectories(host.directory());
            return Files.writeString(host.directory().resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String nginxConfig(List<Host> nodes) {
        String servers = nodes.stream()
                .map(node -> "    server " + node.name + ":7070 max_fails=10 fail_timeout=2s;\n")
                .collect(Collectors.joining());
        return """
                daemon off;
                user root;
                worker_processes 1;
                pid %1$s/nginx.pid;
                error_log stderr warn;
                events { worker_connections 1024; }
                http {
                  access_log off;
                  client_body_temp_path %1$s/body;
                  proxy_temp_path %1$s/proxy;
                  fastcgi_temp_path %1$s/fastcgi;
                  uwsgi_temp_path %1$s/uwsgi;
                  scgi_temp_path %1$s/scgi;
                  upstream gramme {
                %2$s    keepalive 32;
                  }
                  server {
                    listen %3$d ssl;
                    listen [::]:%3$d ssl;
                    ssl_certificate %4$s.crt;
                    ssl_certificate_key %4$s.key;
                    location / {
                      proxy_pass https://gramme;
                      proxy_http_version 1.1;
                      proxy_set_header Connection "";
                      proxy_connect_timeout 4s;
                      proxy_read_timeout 3s;
                      proxy_next_upstream error timeout http_503 http_504;
                    }
                  }
                }
                """.formatted(
                        host.directory(), servers, NGINX_PORT, host.directory().resolve(host.name));
    }

    private String haproxyConfig(List<Host> nodes, Path caCertificate) {
        String servers = nodes.stream()
                .map(node -> "  server %1$s %1$s:7070 ssl verify required ca-file %2$s verifyhost %1$s\n"
                        .formatted(node.name, caCertificate))
                .collect(Collectors.joining());
        return """
                defaults
                  mode http
                  timeout connect 4s
                  timeout client 30s
                  timeout server 3s
                  option redispatch 1
                  retries 2
                  retry-on all-retryable-errors
                frontend clients
                  bind :::%2$d v4v6 ssl crt %3$s
                  default_backend gramme
                backend gramme
                  balance leastconn
                  option httpchk GET /health/ready
                  option http-no-delay
                  http-check expect status 200
                  default-server check check-ssl port 7071 inter 1s fall 2 rise 1
                %1$s""".formatted(servers, HAPROXY_PORT, writeCombinedPem());
    }

    /** HAProxy requires the certificate and the key in one file. */
    private Path writeCombinedPem() {
        try {
            String certificate = Files.readString(host.directory().resolve(host.name + ".crt"));
            return write(
                    "pair.pem", certificate + Files.readString(host.directory().resolve(host.name + ".key")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
