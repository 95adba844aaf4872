package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.bytes.ByteSink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The wire format: frozen bytes, round trips and the rejection of invalid messages. */
@Tag("full")
class CodecTest {
    private static final int ROUNDS = Integer.getInteger("gramme.gossip.rounds", 20_000);

    private static final String GOLDEN_PING =
            "67010102030405060708090a0b0c0d0e0f108645803223986a25f2c2363a9dca4f3800000000000000070000000000000002"
                    + "0100000000000003e902ac02f0a20401ac020000000000000007000000000000000301030000000000000000070000000000"
                    + "0000040100000000000003eb05026e330831302e302e302e341b58001f90001f91017a640000000000000000000000000000"
                    + "0000000100010a6401000000000000000700000000000000030100000000000003ea00000000000000000700000000000000"
                    + "0203000000000000000700000000000000050100000000000003ec0101020903010203";
    private static final String GOLDEN_STATE =
            "73010102030405060708090a0b0c0d0e0f1035d1549dfc7f8083766e2270e9a2c80000000000000000070000000000000002"
                    + "0100000000000003e90102000000000000000700000000000000030100000000000003ea07036ec3a9033a3a3100010c6461"
                    + "74612e6578616d706c65000200000300000102fffffffffffffffdffffffffffffffff020000000100000000000000070000"
                    + "00000000000303010203011f0000";

    private final Envelope envelope = new Envelope(
            new ClusterId(0x0102030405060708L, 0x090a0b0c0d0e0f10L),
            new Secrets("0123456789abcdef".getBytes(java.nio.charset.StandardCharsets.US_ASCII)));

    private byte[] encodeSigned(Packet packet) {
        ByteSink out = envelope.begin(Envelope.MessageType.DATAGRAM, 64);
        PacketCodec.writeHeader(out, packet.sender(), packet.marks(), packet.message());
        out.varint(packet.deltas().size());
        packet.deltas().forEach(delta -> FieldCodec.write(out, delta));
        out.varint(packet.announcements().size());
        packet.announcements().forEach(announcement -> FieldCodec.write(out, announcement));
        return envelope.seal(out);
    }

    private byte[] encodeSigned(FullState state) {
        ByteSink out = envelope.begin(Envelope.MessageType.STATE, 64);
        StateCodec.write(out, state);
        return envelope.seal(out);
    }

    @Test
    void thePacketFormatIsFrozen() {
        Packet packet = new Packet(
                SingleNodeFixture.process(1),
                new DiskWatermarks(2, 300, 70_000),
                new Message.Ping(300, SingleNodeFixture.process(2).node(), 1),
                List.of(
                        SingleNodeFixture.alive(3, 5),
                        SingleNodeFixture.suspect(2, 0, 1),
                        Delta.accusation(
                                SingleNodeFixture.process(4),
                                1,
                                MemberState.LEFT,
                                SingleNodeFixture.process(4).node())),
                List.of(new Announcement(2, 9, new byte[] {1, 2, 3})));
        assertThat(HexFormat.of().formatHex(encodeSigned(packet))).isEqualTo(GOLDEN_PING);
        assertThat(PacketCodec.decode(HexFormat.of().parseHex(GOLDEN_PING))).isEqualTo(packet);
    }

    @Test
    void theStateFormatIsFrozen() {
        MemberMetadata meta = new MemberMetadata(
                "né",
                new Address("::1", 1),
                new Address("data.example", 2),
                new Address("::1", 3),
                "",
                0,
                new RingVersionId(1, 2, -3),
                -1,
                MemberFlag.DISK_FULL.mask());
        FullState state = new FullState(
                SingleNodeFixture.process(1),
                List.of(new FullState.Entry(
                        SingleNodeFixture.process(2),
                        7,
                        MemberState.DEAD,
                        new Delta.Profile(meta, DiskWatermarks.NONE))),
                List.of(new HighestWatermarks(SingleNodeFixture.process(2).node(), 3, new DiskWatermarks(1, 2, 3))),
                List.of(new Announcement(31, 0, new byte[0])));
        assertThat(HexFormat.of().formatHex(encodeSigned(state))).isEqualTo(GOLDEN_STATE);
        assertThat(StateCodec.decode(HexFormat.of().parseHex(GOLDEN_STATE))).isEqualTo(state);
    }

    @Test
    void roundTripsEveryPacket() {
        Random random = new Random(1);
        for (int round = 0; round < ROUNDS; round++) {
            Packet packet = randomPacket(random);
            byte[] bytes = encodeSigned(packet);
            assertThat(envelope.check(Envelope.MessageType.DATAGRAM, bytes)).isEqualTo(Envelope.CheckResult.VALID);
            assertThat(PacketCodec.decode(bytes)).isEqualTo(packet);
        }
    }

    /** The encoding is canonical: no two byte strings decode to the same packet. */
    @Test
    void damagedPacketsAreRejectedOrDecodedExactly() {
        Random random = new Random(2);
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bytes = encodeSigned(randomPacket(random));
            byte[] damaged = damage(bytes, random);
            Packet decoded = PacketCodec.decode(damaged);
            if (decoded != null) {
                byte[] reencoded = encodeSigned(decoded);
                assertThat(Arrays.copyOfRange(reencoded, Envelope.HEADER_BYTES, reencoded.length))
                        .as("round %d", round)
                        .isEqualTo(Arrays.copyOfRange(damaged, Envelope.HEADER_BYTES, damaged.length));
            }
            if (!Arrays.equals(bytes, damaged)) {
                assertThat(envelope.check(Envelope.MessageType.DATAGRAM, damaged))
                        .isNotEqualTo(Envelope.CheckResult.VALID);
            }
        }
    }

    @Test
    void damagedStatesAreRejectedOrDecodedExactly() {
        Random random = new Random(3);
        for (int round = 0; round < ROUNDS / 4; round++) {
            List<FullState.Entry> entries = new ArrayList<>();
            for (int entryCount = random.nextInt(4); entryCount > 0; entryCount--) {
                entries.add(new FullState.Entry(
                        randomProcess(random),
                        random.nextInt(200),
                        MemberState.values()[random.nextInt(4)],
                        randomProfile(random)));
            }
            FullState state = new FullState(
                    randomProcess(random),
                    entries,
                    List.of(new HighestWatermarks(
                            randomProcess(random).node(), 1 + random.nextInt(9), randomMarks(random))),
                    List.of());
            byte[] bytes = encodeSigned(state);
            assertThat(StateCodec.decode(bytes)).isEqualTo(state);
            byte[] damaged = damage(bytes, random);
            FullState decoded = StateCodec.decode(damaged);
            if (decoded != null) {
                byte[] reencoded = encodeSigned(decoded);
                assertThat(Arrays.copyOfRange(reencoded, Envelope.HEADER_BYTES, reencoded.length))
                        .isEqualTo(Arrays.copyOfRange(damaged, Envelope.HEADER_BYTES, damaged.length));
            }
        }
    }

    @Test
    void countsRandomBytesAsDroppedWithoutThrowing() {
        Random random = new Random(4);
        SingleNodeFixture fixture = new SingleNodeFixture();
        for (int round = 0; round < ROUNDS; round++) {
            byte[] noise = new byte[random.nextInt(200)];
            random.nextBytes(noise);
            fixture.recordStep(fixture.gossip.onDatagram(0, SingleNodeFixture.address(1), noise));
            fixture.recordStep(fixture.gossip.onStateRequested(0, noise));
        }
        Counters counters = fixture.gossip.counters();
        assertThat(counters.droppedMalformed() + counters.droppedOtherCluster() + counters.droppedUnsigned())
                .isEqualTo(2L * ROUNDS);
        assertThat(fixture.gossip.members()).hasSize(1);
    }

    @Test
    void aSignedStateIsNotAcceptedAsAPacket() {
        byte[] state = encodeSigned(new FullState(SingleNodeFixture.process(1), List.of(), List.of(), List.of()));
        assertThat(envelope.check(Envelope.MessageType.DATAGRAM, state)).isEqualTo(Envelope.CheckResult.MALFORMED);
        state[0] = 'g';
        assertThat(envelope.check(Envelope.MessageType.DATAGRAM, state)).isEqualTo(Envelope.CheckResult.UNSIGNED);
    }

    @Test
    void theLargestMemberFitsInADatagramAndNoDatagramExceedsTheLimit() {
        String host = "h".repeat(Bounds.MAX_HOST_BYTES - 1);
        MemberMetadata largestMeta = new MemberMetadata(
                "n".repeat(Bounds.MAX_NAME_BYTES),
                new Address(host + "a", 65_535),
                new Address(host + "b", 65_535),
                new Address(host + "c", 65_535),
                "z".repeat(Bounds.MAX_NAME_BYTES),
                Bounds.MAX_WEIGHT,
                new RingVersionId(Long.MAX_VALUE, Long.MAX_VALUE, -1),
                -1,
                Integer.MAX_VALUE);
        DiskWatermarks marks = new DiskWatermarks(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
        SingleNodeFixture fixture = new SingleNodeFixture();
        ProcessId process = new ProcessId(new NodeId(-1, -1), Long.MAX_VALUE, -1);
        fixture.recordStep(
                fixture.gossip.onMarks(0, new DiskWatermarks(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE)));
        fixture.receiveDeltas(1, SingleNodeFixture.alive(1, 0));
        fixture.clearRecorded();
        Delta delta = Delta.alive(process, Long.MAX_VALUE, new Delta.Profile(largestMeta, marks));
        byte[] datagram = fixture.bytes(process, new Message.Updates(), delta);
        assertThat(datagram.length).isLessThanOrEqualTo(Bounds.MAX_DATAGRAM_BYTES);
        fixture.recordStep(fixture.gossip.onDatagram(0, SingleNodeFixture.address(1), datagram));
        for (int number = 2; number < 60; number++) {
            fixture.receiveDeltas(1, SingleNodeFixture.alive(number, 0));
        }
        fixture.run(5_000);
        assertThat(fixture.countSentDeltas(process)).as("it is passed on").isPositive();
        assertThat(fixture.effects)
                .filteredOn(effect -> effect instanceof Effect.SendDatagram)
                .allSatisfy(effect -> assertThat(((Effect.SendDatagram) effect).bytes().length)
                        .isLessThanOrEqualTo(Bounds.MAX_DATAGRAM_BYTES));
    }

    private static byte[] damage(byte[] bytes, Random random) {
        byte[] damaged = bytes.clone();
        if (random.nextInt(4) == 0) {
            return Arrays.copyOf(damaged, random.nextInt(damaged.length + 8));
        }
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
            int offset = Envelope.HEADER_BYTES + random.nextInt(damaged.length - Envelope.HEADER_BYTES);
            damaged[offset] ^= (byte) (1 << random.nextInt(8));
        }
        return damaged;
    }

    private static Packet randomPacket(Random random) {
        List<Delta> deltas = new ArrayList<>();
        for (int deltaCount = random.nextInt(4); deltaCount > 0; deltaCount--) {
            deltas.add(randomDelta(random));
        }
        List<Announcement> announcements = new ArrayList<>();
        for (int announcementCount = random.nextInt(3); announcementCount > 0; announcementCount--) {
            byte[] payload = new byte[random.nextInt(65)];
            random.nextBytes(payload);
            announcements.add(new Announcement(random.nextInt(32), randomNumber(random), payload));
        }
        return new Packet(randomProcess(random), randomMarks(random), randomMessage(random), deltas, announcements);
    }

    private static Message randomMessage(Random random) {
        long sequence = randomNumber(random);
        return switch (random.nextInt(7)) {
            case 0 -> new Message.Updates();
            case 1 -> new Message.Ping(sequence, randomProcess(random).node(), 1 + random.nextInt(9));
            case 2 -> new Message.Ack(sequence);
            case 3 -> new Message.Nack(sequence);
            case 4 -> new Message.IndirectPing(sequence, randomProcess(random).node(), 1, randomAddress(random));
            case 5 -> new Message.IndirectAck(sequence, randomProcess(random));
            default ->
                new Message.Refusal(
                        randomProcess(random),
                        randomProcess(random),
                        random.nextBoolean() ? Effect.CloneVerdict.REFUSED : Effect.CloneVerdict.RESTORED);
        };
    }

    private static Delta randomDelta(Random random) {
        MemberState state = MemberState.values()[random.nextInt(4)];
        ProcessId process = randomProcess(random);
        return switch (state) {
            case ALIVE -> Delta.alive(process, randomNumber(random), randomProfile(random));
            case SUSPECT, DEAD ->
                Delta.accusation(
                        process,
                        randomNumber(random),
                        state,
                        randomProcess(random).node());
            case LEFT -> Delta.accusation(process, randomNumber(random), state, process.node());
        };
    }

    private static Delta.Profile randomProfile(Random random) {
        return new Delta.Profile(
                new MemberMetadata(
                        "n" + "ö".repeat(random.nextInt(9)),
                        randomAddress(random),
                        randomAddress(random),
                        randomAddress(random),
                        "z".repeat(random.nextInt(9)),
                        random.nextInt(Bounds.MAX_WEIGHT + 1),
                        new RingVersionId(randomNumber(random), randomNumber(random), random.nextLong()),
                        random.nextLong(),
                        random.nextInt(1 << 20)),
                randomMarks(random));
    }

    private static Address randomAddress(Random random) {
        return new Address("10.0.0." + random.nextInt(3), 1 + random.nextInt(65_535));
    }

    private static DiskWatermarks randomMarks(Random random) {
        return new DiskWatermarks(randomNumber(random), randomNumber(random), randomNumber(random));
    }

    private static ProcessId randomProcess(Random random) {
        return new ProcessId(
                new NodeId(random.nextLong(), random.nextLong() | 1),
                1 + (randomNumber(random) >>> 1),
                random.nextLong());
    }

    private static long randomNumber(Random random) {
        return random.nextLong() >>> (1 + random.nextInt(63));
    }
}
