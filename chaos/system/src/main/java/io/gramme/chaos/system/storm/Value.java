package io.gramme.chaos.system.storm;

import static io.gramme.chaos.system.storm.Request.text;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/** A JSON document of exactly this size. */
record Value(long stamp, int bytes) {
    private static final byte[] FILLER = filler();

    private static byte[] filler() {
        byte[] random = new byte[Mix.LARGEST / 4 * 3];
        new Random(1).nextBytes(random);
        return Base64.getEncoder().encode(random);
    }

    List<ByteBuffer> parts() {
        ByteBuffer head = text("{\"stamp\":" + stamp + ",\"group\":1,\"text\":\"");
        return List.of(head, ByteBuffer.wrap(FILLER, 0, bytes - head.remaining() - 2), text("\"}"));
    }
}
