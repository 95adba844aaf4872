package io.gramme.node.cluster.register;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.cluster.register.Reply.Reason;
import io.gramme.node.cluster.register.Reply.Vote;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MessageCodecTest {
    private static final RegisterId ID = new RegisterId(1, 2, 3, 4);
    private static final Ballot BALLOT = new Ballot(5, 6, 7);
    private static final Decision DECISION = new Decision(ID, Value.of(new byte[] {8, 9}));
    private static final String ID_HEX = "0000000000000001000000000000000200000000000000030000000000000004";
    private static final String BALLOT_HEX = "0000000000000005000000060000000000000007";
    private static final String VALUE_HEX = "000000020809";

    @Test
    void requestsMatchTheGoldenBytes() {
        assertThat(hex(new Request.Prepare(ID, BALLOT))).isEqualTo("01" + ID_HEX + BALLOT_HEX);
        assertThat(hex(new Request.Accept(ID, BALLOT, DECISION.value())))
                .isEqualTo("02" + ID_HEX + BALLOT_HEX + VALUE_HEX);
        assertThat(hex(new Request.Learn(DECISION))).isEqualTo("03" + ID_HEX + VALUE_HEX);
    }

    @Test
    void repliesMatchTheGoldenBytes() {
        String prefix = ID_HEX + BALLOT_HEX;
        assertThat(hex(new Reply.Promised(ID, BALLOT, null))).isEqualTo("04" + prefix + "00");
        assertThat(hex(new Reply.Promised(ID, BALLOT, new Vote(BALLOT, DECISION.value()))))
                .isEqualTo("04" + prefix + "01" + BALLOT_HEX + VALUE_HEX);
        assertThat(hex(new Reply.Accepted(ID, BALLOT))).isEqualTo("05" + prefix);
        assertThat(hex(new Reply.Rejected(ID, BALLOT, BALLOT))).isEqualTo("06" + prefix + BALLOT_HEX);
        assertThat(hex(new Reply.AlreadyDecided(ID, BALLOT, DECISION))).isEqualTo("07" + prefix + ID_HEX + VALUE_HEX);
        assertThat(hex(new Reply.Abstained(ID, BALLOT, Reason.MAY_NOT_VOTE))).isEqualTo("08" + prefix + "00");
        assertThat(hex(new Reply.Abstained(ID, BALLOT, Reason.OTHER_CLUSTER))).isEqualTo("08" + prefix + "01");
        assertThat(hex(new Reply.Abstained(ID, BALLOT, Reason.TOO_MANY_OPEN))).isEqualTo("08" + prefix + "02");
    }

    @Test
    void refusesTruncatedMessagesAndTrailingBytes() {
        for (byte[] message : encodedSamples()) {
            for (int length = 0; length < message.length; length++) {
                byte[] truncated = Arrays.copyOf(message, length);
                assertThatThrownBy(() -> decode(truncated)).isInstanceOf(IllegalArgumentException.class);
            }
            assertThatThrownBy(() -> decode(Arrays.copyOf(message, message.length + 1)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void survivesRandomBytes() {
        int decodedCount = 0;
        for (long seed = 0; seed < 10_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<byte[]> samples = encodedSamples();
            byte[] bytes = samples.get(random.nextInt(samples.size()));
            for (int flips = random.nextInt(4); flips >= 0; flips--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                decode(bytes);
                decodedCount++;
            } catch (IllegalArgumentException expected) {
                assertThat(expected.getMessage()).isNotEmpty();
            }
        }
        assertThat(decodedCount).isBetween(1, 9_999);
    }

    @Test
    void theLongestMessageFitsItsBound() {
        Value longest = Value.of(new byte[Value.MAX_BYTES]);
        assertThat(MessageCodec.encode(new Reply.Promised(ID, BALLOT, new Vote(BALLOT, longest))))
                .hasSizeLessThanOrEqualTo(MessageCodec.MAX_BYTES);
        assertThat(MessageCodec.encode(new Reply.AlreadyDecided(ID, BALLOT, new Decision(ID, longest))))
                .hasSizeLessThanOrEqualTo(MessageCodec.MAX_BYTES);
    }

    private static List<byte[]> encodedSamples() {
        List<byte[]> samples = new ArrayList<>();
        samples.add(MessageCodec.encode(new Request.Prepare(ID, BALLOT)));
        samples.add(MessageCodec.encode(new Request.Accept(ID, BALLOT, DECISION.value())));
        samples.add(MessageCodec.encode(new Request.Learn(DECISION)));
        samples.add(MessageCodec.encode(new Reply.Promised(ID, BALLOT, new Vote(BALLOT, DECISION.value()))));
        samples.add(MessageCodec.encode(new Reply.AlreadyDecided(ID, BALLOT, DECISION)));
        samples.add(MessageCodec.encode(new Reply.Abstained(ID, BALLOT, Reason.OTHER_CLUSTER)));
        return samples;
    }

    private static void decode(byte[] bytes) {
        if (bytes.length > 0 && bytes[0] >= 4) {
            MessageCodec.decodeReply(bytes);
        } else {
            MessageCodec.decodeRequest(bytes);
        }
    }

    private static String hex(Request request) {
        byte[] bytes = MessageCodec.encode(request);
        assertThat(MessageCodec.decodeRequest(bytes)).isEqualTo(request);
        return HexFormat.of().formatHex(bytes);
    }

    private static String hex(Reply reply) {
        byte[] bytes = MessageCodec.encode(reply);
        assertThat(MessageCodec.decodeReply(bytes)).isEqualTo(reply);
        return HexFormat.of().formatHex(bytes);
    }
}
