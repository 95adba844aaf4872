package io.gramme.node.cluster.transport.kryo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.cluster.transport.GossipMessage.PushPull;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.MessageCodec.MalformedMessage;
import io.gramme.node.cluster.transport.PurgeMessage;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KryoCodecTest {
    private static final int MUTATIONS = 10_000;

    private final KryoCodec codec = new KryoCodec();

    @Test
    void aLargeMessageGetsABufferOfAboutItsSize() throws MalformedMessage {
        byte[] record = new byte[(4 << 20) + 1];
        record[record.length - 1] = 7;

        int length = codec.encodeToBuffer(new ReplicaMessage.ReadRecord(new int[0], record));

        byte[] buffer = codec.buffer();
        assertThat(buffer.length).isLessThan(record.length + 10_000);
        assertThat(codec.buffer().length).as("what the codec retains").isLessThan(10_000);
        assertThat(((ReplicaMessage.ReadRecord) codec.decode(buffer, 0, length)).record())
                .isEqualTo(record);
    }

    /** The golden bytes must never change, because nodes of different builds communicate. New messages add lines. */
    @Test
    void encodesEachMessageToItsGoldenBytes() throws IOException {
        TreeMap<String, String> golden = new TreeMap<>();
        String file;
        try (InputStream in = KryoCodecTest.class.getResourceAsStream("/transport/golden-messages.txt")) {
            file = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.US_ASCII);
        }
        for (String line : file.lines().filter(text -> !text.startsWith("#")).toList()) {
            golden.put(line.substring(0, line.indexOf(' ')), line.substring(line.indexOf(' ') + 1));
        }
        TreeMap<String, String> encoded = new TreeMap<>();
        for (Message message : MessageSamples.ALL) {
            encoded.put(message.getClass().getSimpleName(), hex(codec.encode(message)));
        }
        assertThat(encoded).isEqualTo(golden);
    }

    @Test
    void decodesWhatItEncodes() throws MalformedMessage {
        for (Message message : MessageSamples.ALL) {
            byte[] bytes = codec.encode(message);
            byte[] framed = new byte[bytes.length + 7];
            System.arraycopy(bytes, 0, framed, 3, bytes.length);
            Message decoded = codec.decode(framed, 3, bytes.length);
            assertThat(decoded).isInstanceOf(message.getClass());
            assertThat(hex(codec.encode(decoded))).isEqualTo(hex(bytes));
        }
    }

    @Test
    void carriesTheBallotAndRequestsOfAWrite() throws MalformedMessage {
        ReplicaSetVersion version = ReplicaSetVersion.exactly(new Epoch(1, 2));
        Key key = Key.of("b", "k");
        var read = new ReplicaMessage.ReplicaRead(
                7,
                version,
                ReplicaMessage.ReadMode.UNLESS_KNOWN,
                5,
                key,
                new ReplicaMessage.Preparation(9, List.of(-1L, 2L)));
        var write = new ReplicaMessage.ReplicaWrite(
                7, version, ReplicaMessage.WriteKind.FOREGROUND, new int[0], 0, true, key, ValueBytes.of("r"), 9);
        byte[] readBytes = codec.encode(read);
        byte[] writeBytes = codec.encode(write);

        assertThat(codec.decode(readBytes, 0, readBytes.length)).isEqualTo(read);
        assertThat(codec.decode(writeBytes, 0, writeBytes.length))
                .usingRecursiveComparison()
                .comparingOnlyFields("ballot", "targetMissed")
                .isEqualTo(write);
    }

    @Test
    void hasASampleAndAUniqueNumberForEachMessage() {
        Set<Class<?>> sampled = new HashSet<>();
        MessageSamples.ALL.forEach(message -> sampled.add(message.getClass()));
        Set<Integer> numbers = new HashSet<>();
        for (MessageRegistry.Entry<?> entry : MessageRegistry.ENTRIES) {
            assertThat(sampled).contains(entry.type());
            assertThat(numbers.add(entry.number())).isTrue();
        }
        assertThat(sampled).hasSameSizeAs(MessageRegistry.ENTRIES);
    }

    @Test
    void enumCodesMatchTheirOrdinals() {
        for (Refusal.Reason reason : Refusal.Reason.values()) {
            assertThat(reason.code()).isEqualTo(reason.ordinal());
        }
        for (ReplicaMessage.WriteKind kind : ReplicaMessage.WriteKind.values()) {
            assertThat(kind.code()).isEqualTo(kind.ordinal());
        }
        for (ReplicaMessage.WriteStatus status : ReplicaMessage.WriteStatus.values()) {
            assertThat(status.code()).isEqualTo(status.ordinal());
        }
        for (PurgeMessage.PurgeItemState state : PurgeMessage.PurgeItemState.values()) {
            assertThat(state.code()).isEqualTo(state.ordinal());
        }
        for (ReplicaMessage.ReadMode mode : ReplicaMessage.ReadMode.values()) {
            assertThat(mode.code()).isEqualTo(mode.ordinal());
        }
    }

    /** The golden line covers only a read without a digest, as all builds have sent it. */
    @Test
    void roundTripsAReadWithTheSendersDigest() throws MalformedMessage {
        var read = new ReplicaMessage.ReplicaRead(
                7,
                ReplicaSetVersion.exactly(new Epoch(2, 3)),
                ReplicaMessage.ReadMode.UNLESS_KNOWN,
                0x8123456789abcdefL,
                Key.of("b", "k"));
        byte[] bytes = codec.encode(read);
        assertThat(codec.decode(bytes, 0, bytes.length)).isEqualTo(read);
    }

    /** The golden lines cover only replica sets as old as the sender's ring, as all builds have sent them. */
    @Test
    void roundTripsTheReplicaSetVersion() throws MalformedMessage {
        ReplicaSetVersion setVersion = new ReplicaSetVersion(new Epoch(2, 300), new Epoch(2, 44));
        Key key = Key.of("b", "k");
        List<Message> messages = List.of(
                new ReplicaMessage.ReplicaRead(7, setVersion, ReplicaMessage.ReadMode.DIGEST, key),
                new ReplicaMessage.ReplicaRead(7, setVersion, ReplicaMessage.ReadMode.UNLESS_KNOWN, 5, key));
        for (Message message : messages) {
            byte[] bytes = codec.encode(message);
            assertThat(codec.decode(bytes, 0, bytes.length)).isEqualTo(message);
        }
        byte[] bytes = codec.encode(new ReplicaMessage.ReplicaWrite(
                7,
                setVersion,
                ReplicaMessage.WriteKind.FOREGROUND,
                new int[0],
                0,
                false,
                key,
                ValueBytes.of(new byte[] {1, 2})));
        Message decoded = codec.decode(bytes, 0, bytes.length);
        assertThat(decoded).isInstanceOfSatisfying(ReplicaMessage.ReplicaWrite.class, write -> {
            assertThat(write.replicaSetVersion()).isEqualTo(setVersion);
            assertThat(write.record().toByteArray()).containsExactly(1, 2);
        });
    }

    @Test
    void refusesAReplicaSetVersionOlderThanAnyRing() {
        ReplicaSetVersion setVersion = ReplicaSetVersion.exactly(new Epoch(1, 9));
        byte[] bytes = codec.encode(
                new ReplicaMessage.ReplicaRead(7, setVersion, ReplicaMessage.ReadMode.DIGEST, Key.of("b", "k")));
        for (byte age : new byte[] {0, 9, 127}) {
            byte[] older = Arrays.copyOf(bytes, bytes.length + 1);
            older[bytes.length] = age;
            assertThatThrownBy(() -> codec.decode(older, 0, older.length)).isInstanceOf(MalformedMessage.class);
        }
    }

    @Test
    void mutatedBytesAreRefusedOrDecodeToAnEncodableMessage() {
        Randomness random = new SeededRandomness(20_261_120);
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] bytes = codec.encode(MessageSamples.ALL.get(random.nextInt(MessageSamples.ALL.size())));
            byte[] mutated = random.nextInt(3) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length + 4)) : bytes;
            for (int flips = random.nextInt(4); flips >= 0 && mutated.length > 0; flips--) {
                mutated[random.nextInt(mutated.length)] = (byte) random.nextLong();
            }
            decodeOrRefuse(mutated);
        }
    }

    @Test
    void randomBytesAreRefusedOrDecodeToAnEncodableMessage() {
        Randomness random = new SeededRandomness(7);
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] noise = new byte[random.nextInt(200)];
            for (int index = 0; index < noise.length; index++) {
                noise[index] = (byte) random.nextLong();
            }
            if (noise.length > 0 && i % 2 == 0) {
                noise[0] = (byte) (16 + random.nextInt(100));
            }
            decodeOrRefuse(noise);
        }
    }

    private void decodeOrRefuse(byte[] bytes) {
        try {
            codec.encode(codec.decode(bytes, 0, bytes.length));
        } catch (MalformedMessage e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }

    @Test
    void refusesACountBeyondTheMessageWithoutAllocatingIt() {
        byte[] bytes = HexFormat.of().parseHex("60" + "ffffff07" + "00");
        assertThatThrownBy(() -> codec.decode(bytes, 0, bytes.length))
                .isInstanceOf(MalformedMessage.class)
                .hasRootCauseMessage("count 16777215 above 34603008 or beyond the message");
    }

    @Test
    void keepsWorkingAfterARefusal() throws MalformedMessage {
        assertThatThrownBy(() -> codec.decode(new byte[] {16, 1}, 0, 2)).isInstanceOf(MalformedMessage.class);
        byte[] valid = codec.encode(MessageSamples.ALL.get(0));
        assertThat(codec.decode(valid, 0, valid.length)).isInstanceOf(ReplicaMessage.ReplicaWrite.class);
    }

    @Test
    void carriesTheLargestBodyAndKeepsNoBufferForIt() throws MalformedMessage {
        byte[] body = new byte[WireLimits.MAX_BODY_BYTES];
        body[body.length - 1] = 9;
        byte[] bytes = codec.encode(new PushPull(body));
        assertThat(((PushPull) codec.decode(bytes, 0, bytes.length)).body()).isEqualTo(body);
        codec.encode(MessageSamples.ALL.get(1));
        assertThat(codec.buffer().length).isLessThan(1 << 20);
        assertThat(codec.encodeToBuffer(new PushPull(new byte[WireLimits.MAX_MESSAGE_BYTES])))
                .isEqualTo(MessageCodec.TOO_LARGE);
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
