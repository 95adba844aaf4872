package io.gramme.node.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncryptedDatagramsTest {
    private static final PeerAddress PEER = new PeerAddress("10.0.0.1", 7072);
    private static final int MAX_PAYLOAD_BYTES = WireLimits.MAX_DATAGRAM_BYTES - EncryptedDatagrams.OVERHEAD_BYTES;
    private static final String SECRET = "the secret of today";
    private static final String OLD_SECRET = "the secret of yesterday";

    private final Randomness random = new SeededRandomness(5);

    /** Fake sockets of one node, which record sent packets and deliver injected ones. */
    private static final class Wire implements Datagrams {
        final List<byte[]> sent = new ArrayList<>();
        Receiver receiver = (from, packet) -> {};

        @Override
        public void send(PeerAddress to, byte[] packet) {
            sent.add(packet);
        }

        @Override
        public void onDatagram(Receiver newReceiver) {
            receiver = newReceiver;
        }
    }

    private final class Node {
        final Wire socket = new Wire();
        final EncryptedDatagrams datagrams;
        final List<byte[]> received = new ArrayList<>();

        Node(ClusterSecret secret) {
            this(secret, () -> bytes(16));
        }

        Node(ClusterSecret secret, Supplier<byte[]> randomBytes) {
            datagrams = new EncryptedDatagrams(socket, secret, randomBytes);
            datagrams.onDatagram((from, packet) -> received.add(packet));
        }

        byte[] sendEncrypted(byte[] packet) {
            datagrams.enableEncryption();
            datagrams.send(PEER, packet);
            return socket.sent.get(socket.sent.size() - 1);
        }

        /** Delivers a packet, and returns the received payload or {@code null}. */
        byte @Nullable [] receive(byte[] packet) {
            received.clear();
            socket.receiver.onDatagram(PEER, packet.clone());
            return received.isEmpty() ? null : received.get(0);
        }
    }

    private Node node(String secret, @Nullable String previousSecret) {
        return new Node(ClusterSecret.of(secret, previousSecret));
    }

    private byte[] bytes(int count) {
        ByteBuffer bytes = ByteBuffer.allocate(count + 8);
        while (bytes.position() < count) {
            bytes.putLong(random.nextLong());
        }
        return Arrays.copyOf(bytes.array(), count);
    }

    private byte[] randomPacket(int length) {
        byte[] packet = bytes(length);
        packet[0] = 'g';
        return packet;
    }

    @Test
    void onlyTheClusterCanDecryptItsPackets() {
        Node sender = node(SECRET, null);
        Node peer = node(SECRET, null);
        Node outsider = node("another cluster's secret", null);
        for (int length = 1; length <= MAX_PAYLOAD_BYTES; length += 1 + random.nextInt(40)) {
            byte[] packet = randomPacket(length);
            byte[] encrypted = sender.sendEncrypted(packet);
            assertThat(encrypted).hasSize(length + EncryptedDatagrams.OVERHEAD_BYTES);
            assertThat(peer.receive(encrypted)).isEqualTo(packet);
            assertThat(outsider.receive(encrypted)).isNull();
        }
        assertThat(sender.sendEncrypted(randomPacket(MAX_PAYLOAD_BYTES))).hasSize(WireLimits.MAX_DATAGRAM_BYTES);
    }

    @Test
    void ciphertextsDifferEachTimeAndRevealNoPlaintext() {
        Node sender = node(SECRET, null);
        byte[] packet = "gossip: n1 is alive at 10.0.0.1:7072".getBytes(StandardCharsets.US_ASCII);
        byte[] first = sender.sendEncrypted(packet);
        byte[] second = sender.sendEncrypted(packet);
        assertThat(first).isNotEqualTo(second);
        assertThat(first[0]).isEqualTo(EncryptedDatagrams.ENCRYPTED_MARKER);
        assertThat(new String(first, StandardCharsets.ISO_8859_1)).doesNotContain("n1", "alive", "10.0");
    }

    @Test
    void damagedPacketsAreDropped() {
        byte[] encrypted = node(SECRET, null).sendEncrypted(randomPacket(100));
        Node peer = node(SECRET, null);
        for (int i = 0; i < encrypted.length; i++) {
            byte[] damaged = encrypted.clone();
            damaged[i] ^= (byte) (1 + random.nextInt(255));
            if (i > 0) {
                assertThat(peer.receive(damaged)).as("byte %s", i).isNull();
            }
            assertThat(peer.receive(Arrays.copyOf(encrypted, i)))
                    .as("%s bytes", i)
                    .isNull();
        }
    }

    @Test
    void bothSecretsDecryptDuringARotation() {
        byte[] packet = randomPacket(300);
        Node unrotated = node(OLD_SECRET, null);
        Node prepared = node(OLD_SECRET, SECRET);
        Node rotated = node(SECRET, OLD_SECRET);
        assertThat(rotated.receive(unrotated.sendEncrypted(packet))).isEqualTo(packet);
        assertThat(prepared.receive(rotated.sendEncrypted(packet))).isEqualTo(packet);
        assertThat(unrotated.receive(rotated.sendEncrypted(packet))).isNull();
    }

    @Test
    void plainPacketsAreSentUntilTheLevelRisesAndAlwaysAccepted() {
        Node node = node(SECRET, null);
        byte[] packet = randomPacket(50);
        node.datagrams.send(PEER, packet);
        assertThat(node.socket.sent).containsExactly(packet);
        assertThat(node.receive(packet)).isEqualTo(packet);
        byte[] encrypted = node.sendEncrypted(packet);
        assertThat(node.receive(packet)).isEqualTo(packet);
        assertThat(node(SECRET, null).receive(encrypted))
                .as("received by a node that does not encrypt yet")
                .isEqualTo(packet);
    }

    @Test
    void withoutASecretNothingIsEncrypted() {
        Node node = new Node(ClusterSecret.none());
        byte[] packet = randomPacket(50);
        assertThat(node.sendEncrypted(packet)).isEqualTo(packet);
        assertThat(node.receive(node(SECRET, null).sendEncrypted(packet))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0123456789abcdef01234567", "00000000ffffffffffffff00", "ffffffffffffffffffffff00"})
    void noncesCountUpFromOneRandomStart(String start) {
        Node sender =
                new Node(ClusterSecret.of(SECRET, null), () -> HexFormat.of().parseHex(start));
        BigInteger first = new BigInteger(start, 16);
        for (int sent = 1; sent <= 600; sent++) {
            BigInteger nonce = new BigInteger(1, sender.sendEncrypted(randomPacket(20)), 1, 12);
            assertThat(nonce).isEqualTo(first.add(BigInteger.valueOf(sent)).mod(BigInteger.TWO.pow(96)));
        }
    }

    @Test
    void eachProcessHasItsOwnInitialNonce() {
        byte[] packet = randomPacket(20);
        assertThat(node(SECRET, null).sendEncrypted(packet))
                .isNotEqualTo(node(SECRET, null).sendEncrypted(packet));
    }
}
