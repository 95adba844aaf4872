package io.gramme.node.cluster.transport.vertx;

import io.gramme.node.base.tls.PeerCertificate;
import io.gramme.node.base.tls.TlsProvider;
import io.gramme.node.cluster.transport.PeerAddress;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

/** A man in the middle in front of a node, which forwards and records the traffic. */
final class ManInTheMiddle implements AutoCloseable {
    private final NetServer server;
    private final NetClient client;
    private final ByteArrayOutputStream traffic = new ByteArrayOutputStream();

    private ManInTheMiddle(
            Vertx vertx, PeerAddress target, NetServerOptions serverOptions, NetClientOptions clientOptions)
            throws Exception {
        client = vertx.createNetClient(clientOptions);
        server = vertx.createNetServer(serverOptions).connectHandler(accepted -> {
            accepted.pause();
            client.connect(target.port(), target.host())
                    .onFailure(failure -> accepted.close())
                    .onSuccess(dialed -> {
                        forward(accepted, dialed);
                        forward(dialed, accepted);
                        accepted.resume();
                    });
        });
        server.listen(0, TestNode.HOST)
                .toCompletionStage()
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }

    /** Forwards bytes unchanged, and sees what an eavesdropper sees. */
    static ManInTheMiddle eavesdropper(Vertx vertx, PeerAddress target) throws Exception {
        return new ManInTheMiddle(vertx, target, new NetServerOptions(), new NetClientOptions());
    }

    /** Terminates TLS on both sides with its own certificate, and sees the plaintext. */
    static ManInTheMiddle tlsTerminator(Vertx vertx, PeerAddress target) throws Exception {
        PeerCertificate peerCertificate = PeerCertificate.generate();
        PemKeyCertOptions certificate = new PemKeyCertOptions()
                .addKeyValue(pem("PRIVATE KEY", peerCertificate.key().getEncoded()))
                .addCertValue(pem("CERTIFICATE", encoded(peerCertificate)));
        return new ManInTheMiddle(
                vertx,
                target,
                new NetServerOptions()
                        .setSsl(true)
                        .setSslEngineOptions(TlsProvider.get().vertx())
                        .setKeyCertOptions(certificate),
                new NetClientOptions()
                        .setSsl(true)
                        .setSslEngineOptions(TlsProvider.get().vertx())
                        .setTrustAll(true)
                        .setHostnameVerificationAlgorithm(""));
    }

    private static byte[] encoded(PeerCertificate peerCertificate) throws GeneralSecurityException {
        return peerCertificate.certificate().getEncoded();
    }

    private static Buffer pem(String label, byte[] der) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return Buffer.buffer("-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
    }

    private void forward(NetSocket from, NetSocket to) {
        from.handler(bytes -> {
            synchronized (traffic) {
                traffic.writeBytes(bytes.getBytes());
            }
            to.write(bytes);
        });
        from.closeHandler(ignored -> to.close());
    }

    PeerAddress address() {
        return new PeerAddress(TestNode.HOST, server.actualPort());
    }

    /** The traffic so far in both directions, with one character per byte. */
    String traffic() {
        synchronized (traffic) {
            return traffic.toString(StandardCharsets.ISO_8859_1);
        }
    }

    @Override
    public void close() throws Exception {
        server.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
        client.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }
}
