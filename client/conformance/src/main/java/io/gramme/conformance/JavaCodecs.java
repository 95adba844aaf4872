package io.gramme.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gramme.client.Codec;
import java.util.Arrays;
import java.util.Map;

/** Converts the names and values of the drivers' protocol. */
final class JavaCodecs {
    /** One character for each byte. */
    static final Codec<String> BYTES = new Codec<>() {
        @Override
        public byte[] encode(String value) {
            return value.getBytes(ISO_8859_1);
        }

        @Override
        public String decode(byte[] bytes, String contentType) {
            return new String(bytes, ISO_8859_1);
        }

        @Override
        public String contentType() {
            return "application/octet-stream";
        }
    };

    private JavaCodecs() {}

    /** Returns a name from a list as text or, unless it is UTF-8, as tagged bytes. */
    static Object name(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), bytes) ? text : Map.of("$bytes", new String(bytes, ISO_8859_1));
    }
}
