package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.CertificateKind;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.client.tls.ClientTls;
import io.gramme.common.pem.Pem;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ServerSocketFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Runs common commands so that the build can put the classes they load into a class data archive (docs/adr/0018).
 * Connects only to its own loopback sockets and prints nothing.
 */
@Command(
        name = "archive-training",
        hidden = true,
        description = "Loads the classes of common commands; used by the build.")
final class ArchiveTraining implements Runnable {
    private static final String STUB_RESPONSE = """
            {"bucket":"b","key":"k","context":"C","siblings":[{"tag":"T","size":1,"text":"v"}],"members":[],
             "partitions":{"ok":1},"owners":["n1"],"fallbacks":[],"buckets":[],"rows":[[0]]}""";

    @Override
    public void run() {
        try (ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String endpoint = startStubServer(listener);
            run("get", "b/k", "-e", endpoint);
            run("get", "b/k", "-e", endpoint, "-o", "json");
            run("get", "b/k", "-e", endpoint, "-o", "yaml");
            run("put", "b/k", "v", "-e", endpoint);
            run("locate", "b/k", "-e", endpoint);
            run("cluster", "status", "-e", endpoint, "--admin", endpoint);
            readFromClosedPort();
            run("--help");
            readOverTls();
        } catch (IOException e) {
            throw new CommandFailure(ExitCodes.ERROR, "cannot open a socket for the training run: " + e.getMessage());
        }
    }

    /** Runs a read that cannot connect. The port is bound but not listening, so no other program can have it. */
    private static void readFromClosedPort() throws IOException {
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            run("get", "b/k", "-e", "127.0.0.1:" + reserved.getLocalPort());
        }
    }

    /** Runs a read over TLS, to load the TLS classes. */
    private static void readOverTls() throws IOException {
        CertificateAuthority authority = CertificateAuthority.create("Training", 1, Instant.now());
        IssuedCertificate nodeCertificate = authority.issue(CertificateKind.NODE, List.of("127.0.0.1"), 1);
        Path file = Files.createTempFile("gramme-training", ".pem");
        try {
            PrivateFiles.write(file, Pem.format(nodeCertificate.certificate()) + Pem.format(nodeCertificate.key()));
            ServerSocketFactory socketFactory =
                    ClientTls.USUAL.showing(file, file).context().getServerSocketFactory();
            PrivateFiles.write(file, Pem.format(authority.root().certificate()));
            try (ServerSocket listener = socketFactory.createServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
                run("get", "b/k", "-e", "https://" + startStubServer(listener), "--ca", file.toString());
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available in this Java runtime", e);
        } finally {
            Files.delete(file);
        }
    }

    /** Starts a stub server on the listener and returns its address. */
    private static String startStubServer(ServerSocket listener) {
        Thread server = new Thread(() -> serve(listener), "training");
        server.setDaemon(true);
        server.start();
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private static void run(String... args) {
        PrintStream discard = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        List<String> argList = new ArrayList<>(Arrays.asList(args));
        CliContext cli = new CliContext(discard, discard);
        CommandLine commandLine = Gramme.configure(Commands.forArguments(cli, args), cli);
        commandLine.setOut(new PrintWriter(discard, false, StandardCharsets.UTF_8));
        commandLine.execute(argList.toArray(String[]::new));
    }

    private static void serve(ServerSocket listener) {
        byte[] body = STUB_RESPONSE.getBytes(StandardCharsets.UTF_8);
        String head = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: "
                + body.length + "\r\n\r\n";
        while (!listener.isClosed()) {
            try (Socket socket = listener.accept()) {
                byte[] request = new byte[1 << 12];
                if (socket.getInputStream().read(request) > 0) {
                    OutputStream out = socket.getOutputStream();
                    out.write(head.getBytes(StandardCharsets.ISO_8859_1));
                    out.write(body);
                    out.flush();
                }
            } catch (IOException e) {
                // Continue with the next request, unless training has ended and closed the listener.
            }
        }
    }
}
