package io.gramme.testkit.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.client.transport.RawAnswer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Reads plain HTTP responses. A response that lacks the requested content causes an {@link AssertionError}. */
public final class Responses {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private Responses() {}

    public static String text(RawAnswer response) {
        return new String(response.body(), UTF_8);
    }

    /** Returns the status and the body. */
    public static String describe(RawAnswer response) {
        return response.status() + " " + text(response);
    }

    public static JsonNode json(RawAnswer response) {
        try {
            return JSON.readTree(response.body());
        } catch (IOException e) {
            throw new AssertionError("invalid JSON: " + describe(response), e);
        }
    }

    public static String header(RawAnswer response, String name) {
        String value = response.header(name);
        if (value == null) {
            throw new AssertionError("no " + name + " header in the response " + describe(response));
        }
        return value;
    }

    /** Returns the values that a read of a key has found, of which there are none if the key does not exist. */
    public static List<byte[]> values(RawAnswer response) {
        return switch (response.status()) {
            case 200 -> List.of(response.body());
            case 300 -> siblings(json(response));
            case 404 -> List.of();
            default -> throw new AssertionError("status " + describe(response));
        };
    }

    /** Returns the values in the {@code siblings} field of a response or of an entry in a list. */
    public static List<byte[]> siblings(JsonNode parent) {
        List<byte[]> values = new ArrayList<>();
        for (JsonNode sibling : parent.path("siblings")) {
            values.add(
                    sibling.has("base64")
                            ? Base64.getDecoder().decode(sibling.path("base64").asText())
                            : sibling.path("text").asText().getBytes(UTF_8));
        }
        return values;
    }

    public static List<String> texts(List<byte[]> values) {
        return values.stream().map(value -> new String(value, UTF_8)).toList();
    }
}
