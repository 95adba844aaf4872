package io.gramme.node.cluster.transport.vertx;

import static io.gramme.node.cluster.transport.vertx.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The peer port closes connections that send invalid bytes, and keeps serving its peers. */
class HostileBytesIT {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int HANDSHAKE_TIMEOUT_MILLIS = 700;

    private Vertx vertx;
    private TestNode node;

    @BeforeEach
    void start() throws Exception {
        vertx = Vertx.vertx();
        listen(TestNode.CONFIG);
    }

    private void listen(TransportConfig config) throws Exception {
        TestNode.Spec spec = new TestNode.Spec(1);
        spec.config = config;
        node = new TestNode(vertx, spec)
                .on(Forward.class, (forward, shard) -> new ForwardReply(forward.body()))
                .start();
    }

    /** Only the tests of this timeout enable it. In the others it could be what closes the connection. */
    private void restartWithHandshakeTimeout() throws Exception {
        node.close();
        listen(TestNode.config(HANDSHAKE_TIMEOUT_MILLIS, TestNode.NEVER_MILLIS, 100));
    }

    @AfterEach
    void stop() throws Exception {
        TestNode peer = new TestNode(vertx, new TestNode.Spec(2)).start();
        peer.publishPeers(node);
        await().alias("the node still serves its peers")
                .until(() -> peer.request(node, new Forward(3, new byte[] {1}), TIMEOUT_MILLIS)
                                .get(60, TimeUnit.SECONDS)
                        instanceof ForwardReply);
        assertThat(node.failures).isEmpty();
        peer.close();
        node.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private Socket connect() throws IOException {
        Socket socket =
                new Socket(InetAddress.getByName(TestNode.HOST), node.address().port());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    /** Sends bytes and returns how many came back before the end of the stream. */
    private int sendAndCountReplyBytes(byte[] bytes) throws IOException {
        try (Socket socket = connect()) {
            OutputStream out = socket.getOutputStream();
            out.write(bytes);
            out.flush();
            return socket.getInputStream().readAllBytes().length;
        } catch (SocketException reset) {
            return 0;
        }
    }

    private static byte[] frame(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return ByteBuffer.allocate(8 + body.length)
                .putInt(body.length)
                .putInt((int) crc.getValue())
                .put(body)
                .array();
    }

    @Test
    void closesOnRandomBytes() throws IOException {
        Randomness random = new SeededRandomness(5);
        for (int i = 0; i < 100; i++) {
            byte[] garbage = new byte[8 + random.nextInt(2_000)];
            for (int offset = 0; offset < garbage.length; offset++) {
                garbage[offset] = (byte) random.nextLong();
            }
            garbage[0] |= 1;
            assertThat(sendAndCountReplyBytes(garbage)).isZero();
        }
        assertThat(node.counts.brokenStreams.get()).isEqualTo(100);
    }

    @Test
    void closesOnRandomFramesAndOnRequestsBeforeTheHello() throws IOException {
        Randomness random = new SeededRandomness(6);
        for (int i = 0; i < 100; i++) {
            byte[] body = new byte[1 + random.nextInt(300)];
            for (int offset = 0; offset < body.length; offset++) {
                body[offset] = (byte) random.nextLong();
            }
            body[0] = (byte) (i % 22);
            assertThat(sendAndCountReplyBytes(frame(body))).isZero();
        }
        assertThat(node.counts.brokenStreams.get()).isEqualTo(100);
    }

    @Test
    void sendsARefusalToAnotherProtocolVersion() throws IOException {
        byte[] body = ByteBuffer.allocate(40)
                .put((byte) 1)
                .putInt(0x47524d31)
                .put((byte) 9)
                .put((byte) 12)
                .array();
        assertThat(sendAndCountReplyBytes(frame(body))).isEqualTo(8 + 2);
        assertThat(node.counts.refusals).containsExactly("wrong_version");
    }

    @Test
    void closesASilentConnection() throws Exception {
        restartWithHandshakeTimeout();
        assertThat(sendAndCountReplyBytes(new byte[0])).isZero();
    }

    @Test
    void closesAConnectionThatStallsDuringTheTlsHandshake() throws Exception {
        restartWithHandshakeTimeout();
        long startNanos = System.nanoTime();
        assertThat(sendAndCountReplyBytes(new byte[] {22, 3, 1, 2, 0, 1, 0})).isZero();
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                .isGreaterThan(HANDSHAKE_TIMEOUT_MILLIS - 100);
    }

    @Test
    void closesAConnectionThatStallsAfterTheTlsHandshake() throws Exception {
        restartWithHandshakeTimeout();
        SSLContext trustAllContext = SSLContext.getInstance("TLS");
        trustAllContext.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        await().until(() -> {
            try (Socket socket = trustAllContext
                    .getSocketFactory()
                    .createSocket(TestNode.HOST, node.address().port())) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                try {
                    ((SSLSocket) socket).startHandshake();
                } catch (SSLException | SocketException timedOutDuringHandshake) {
                    return false;
                }
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
                return true;
            }
        });
    }

    @Test
    void closesOnMalformedTls() throws IOException {
        byte[] garbage = new byte[300];
        System.arraycopy(new byte[] {22, 3, 1, 0, 100, 77}, 0, garbage, 0, 6);
        sendAndCountReplyBytes(garbage);
        await().until(() -> node.counts.brokenStreams.get() == 1);
    }

    @Test
    void closesConnectionsBeyondTheLimit() throws IOException {
        Socket[] sockets = new Socket[2 * TestNode.CONFIG.maxConnections() + 1];
        for (int i = 0; i < sockets.length; i++) {
            sockets[i] = connect();
        }
        await().until(() -> Arrays.stream(sockets).anyMatch(HostileBytesIT::isClosedByNode));
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private static boolean isClosedByNode(Socket socket) {
        try {
            socket.setSoTimeout(1);
            return socket.getInputStream().read() < 0;
        } catch (IOException failure) {
            return !(failure instanceof SocketTimeoutException);
        }
    }

    @Test
    void dropsOversizedDatagramsAndDeliversTheOthers() throws IOException {
        int max = WireLimits.MAX_DATAGRAM_BYTES;
        java.util.Queue<Integer> lengths = new java.util.concurrent.ConcurrentLinkedQueue<>();
        node.transport.datagrams().onDatagram((from, packet) -> lengths.add(packet.length));
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int length : new int[] {max + 1, 0, 5_000, max, 1}) {
                InetAddress to = InetAddress.getByName(TestNode.HOST);
                socket.send(new DatagramPacket(
                        new byte[length], length, to, node.address().port()));
            }
        }
        await().until(() -> lengths.contains(1));
        assertThat(lengths).containsExactly(max, 1);
    }
}
