package io.gramme.common.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class FrameTest {
    private static final int MAX_BYTES = 1 << 20;

    /** One frame of each kind, by its name in {@code client-stream.txt}. */
    private static Map<String, Frame> samples() {
        Fields requestFields = new Fields().add("Accept", "*/*").add("Gramme-Meta-Note", "b\u00e9b\u00e9");
        Fields responseFields = new Fields().add("etag", "\"3f\"").add("gramme-ring-epoch", "7");
        Map<String, Frame> samples = new LinkedHashMap<>();
        samples.put("request", new Frame.Request(1, "PUT", "/v1/kv/cart/alice?w=2", requestFields, bytes("milk")));
        samples.put("answer", new Frame.Response(1, 204, responseFields, bytes("")));
        samples.put("answer-with-body", new Frame.Response(-2, 200, new Fields(), bytes("milk")));
        samples.put("cancel", new Frame.Cancel(2));
        samples.put("ping", new Frame.Ping(3));
        samples.put("pong", new Frame.Pong(3));
        samples.put("limits", new Frame.Limits(1024, 17 << 20));
        samples.put("ring-changed", new Frame.RingChanged("2.8"));
        samples.put("draining", new Frame.Draining());
        return samples;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] encode(Frame... frames) {
        FrameWriter writer = new FrameWriter();
        for (Frame frame : frames) {
            writer.write(frame);
        }
        return writer.drain();
    }

    /**
     * Frames are compared as text, because arrays compare by identity and well-known field names are decoded in lower
     * case.
     */
    private static String describe(Frame frame) {
        if (frame instanceof Frame.Request request) {
            return "request " + request.id() + request.method() + request.target()
                    + request.fields().toString().toLowerCase(java.util.Locale.ROOT) + Arrays.toString(request.body());
        }
        if (frame instanceof Frame.Response response) {
            return "answer " + response.id() + " " + response.status() + response.fields()
                    + Arrays.toString(response.body());
        }
        return frame.toString();
    }

    private static List<String> readInChunks(byte[] bytes, Random random) {
        FrameReader reader = new FrameReader(MAX_BYTES);
        List<String> decoded = new ArrayList<>();
        int offset = 0;
        while (offset < bytes.length) {
            int length = Math.min(bytes.length - offset, 1 + random.nextInt(1 + random.nextInt(200)));
            byte[] chunk = Arrays.copyOfRange(bytes, offset, offset + length + random.nextInt(3));
            reader.feed(chunk, length);
            for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                decoded.add(describe(frame));
            }
            Arrays.fill(chunk, (byte) 0x55); // the reader must not retain the chunk
            offset += length;
        }
        return decoded;
    }

    @Test
    void matchesTheGoldenBytesThatOtherClientsRelyOn() throws IOException {
        Map<String, String> golden = new LinkedHashMap<>();
        try (InputStream in = FrameTest.class.getResourceAsStream("/client-stream.txt")) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.US_ASCII).split("\n")) {
                golden.put(line.split(" ")[0], line.split(" ")[1]);
            }
        }
        Map<String, String> actual = new LinkedHashMap<>();
        samples().forEach((name, frame) -> actual.put(name, HexFormat.of().formatHex(encode(frame))));

        assertThat(actual).isEqualTo(golden);
    }

    @Test
    void readsAllFramesHoweverTheirBytesAreSplit() {
        Random random = new Random(23);
        for (int round = 0; round < 10_000; round++) {
            List<Frame> frames = new ArrayList<>();
            for (int i = random.nextInt(6); i >= 0; i--) {
                frames.add(new ArrayList<>(samples().values()).get(random.nextInt(9)));
                frames.add(new Frame.Response(i, 200, new Fields().add("x", "y"), new byte[random.nextInt(600)]));
            }
            byte[] bytes = encode(frames.toArray(new Frame[0]));

            assertThat(readInChunks(bytes, random))
                    .isEqualTo(frames.stream().map(FrameTest::describe).toList());
        }
    }

    @Test
    void corruptInputYieldsFramesAndAtMostOneFinalError() {
        Random random = new Random(24);
        int corruptRounds = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = encode(samples().values().toArray(new Frame[0]));
            for (int i = random.nextInt(4); i >= 0; i--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            List<String> decoded = readInChunks(bytes, random);
            long malformedFrames = decoded.stream()
                    .filter(text -> text.startsWith("Malformed"))
                    .count();
            assertThat(malformedFrames).isLessThan(2);
            assertThat(malformedFrames == 0 || decoded.get(decoded.size() - 1).startsWith("Malformed"))
                    .isTrue();
            corruptRounds += (int) malformedFrames;
        }
        assertThat(corruptRounds).isGreaterThan(1_000);
    }

    @Test
    void rejectsAnOversizedFrameBeforeItsBodyArrives() {
        FrameReader reader = new FrameReader(1_000);
        reader.feed(HexFormat.of().parseHex("000003e9"), 4);
        assertThat(reader.next()).isEqualTo(new Frame.Malformed("a frame of 1001 bytes, at most 1000"));
        reader.feed(encode(new Frame.Ping(1)), 9);
        assertThat(reader.next()).isNull();
    }

    @Test
    void readsAFrameOfAnUnknownKindAndContinues() {
        FrameReader reader = new FrameReader(1_000);
        reader.feed(HexFormat.of().parseHex("00000007630000000901020000000504000000ff"), 20);
        assertThat(reader.next()).isEqualTo(new Frame.Unknown(0x63, 9));
        assertThat(reader.next()).isEqualTo(new Frame.Ping(255));
    }

    @Test
    void writesNoFrameThatCannotBeReadBack() {
        FrameWriter writer = new FrameWriter();
        writer.write(new Frame.Ping(1));
        Fields noFields = new Fields();
        assertThatThrownBy(() -> writer.write(new Frame.Request(1, "TRACE", "/", noFields, new byte[0])))
                .hasMessageContaining("TRACE");
        assertThatThrownBy(() -> writer.write(new Frame.Request(1, "GET", "x".repeat(65_536), noFields, new byte[0])))
                .hasMessageContaining("65536");
        assertThatThrownBy(() -> writer.write(new Frame.Request(1, "GET", "/\u20ac", noFields, new byte[0])))
                .hasMessageContaining("\u20ac");
        Fields tooManyFields = new Fields();
        for (int i = 0; i < 256; i++) {
            tooManyFields.add("etag", "");
        }
        assertThatThrownBy(() -> writer.write(new Frame.Response(1, 200, tooManyFields, new byte[0])))
                .hasMessageContaining("256");
        assertThat(writer.drain()).isEqualTo(encode(new Frame.Ping(1)));
    }

    /** For example, when there is no memory for the body. A partial frame would be read together with the next one. */
    @Test
    void aFailedWriteLeavesNoPartialFrame() {
        FrameWriter writer = new FrameWriter();
        writer.write(new Frame.Ping(1));
        assertThatThrownBy(() -> writer.write(new Frame.Request(2, "PUT", "/a", new Fields(), null)))
                .isInstanceOf(NullPointerException.class);
        writer.write(new Frame.Ping(3));
        FrameReader reader = new FrameReader(100);
        byte[] encoded = writer.drain();
        reader.feed(encoded, encoded.length);
        assertThat(reader.next()).isEqualTo(new Frame.Ping(1));
        assertThat(reader.next()).isEqualTo(new Frame.Ping(3));
    }
}
