package io.gramme.examples.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.KeyQuery;
import io.gramme.spring.JavaCodec;
import io.gramme.spring.session.GrammeSession;
import io.gramme.spring.session.GrammeSessionRepository;
import java.io.File;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Runs the scenarios that the session stores of all clients share. Each begins with the attribute {@code user}. */
final class SessionScenario {
    private final Map<String, GrammeSession> requests = new HashMap<>();
    private final GrammeSessionRepository sessions;
    private final Bucket<String, byte[]> bucket;
    private final String id;

    private SessionScenario(GrammeClient client) {
        String name = UUID.randomUUID().toString();
        JavaCodec codec = new JavaCodec(getClass().getClassLoader());
        sessions = new GrammeSessionRepository(client, name, codec, Clock.systemUTC(), new SecureRandom());
        bucket = client.bucket(name, Codec.utf8(), Codec.bytes());
        GrammeSession session = sessions.createSession();
        session.setAttribute("user", "ann");
        sessions.save(session);
        id = session.getId();
    }

    static Stream<DynamicTest> all(GrammeClient client) throws IOException {
        JsonNode scenarios = new ObjectMapper().readTree(new File("../../client/conformance/sessions.json"));
        return scenarios.properties().stream()
                .map(scenario -> DynamicTest.dynamicTest(
                        scenario.getKey(), () -> scenario.getValue().forEach(new SessionScenario(client)::run)));
    }

    private void run(JsonNode step) {
        List<String> values = new ArrayList<>();
        step.forEach(value -> values.add(value.asText()));
        String action = values.remove(0);
        GrammeSession request = requests.get(step.path(1).asText());
        switch (action) {
            case "open" -> requests.put(values.get(0), sessions.findById(id));
            case "set" ->
                request.setAttribute(values.get(1), "x".repeat(step.path(3).asInt()));
            case "remove" -> request.removeAttribute(values.get(1));
            case "save" -> sessions.save(request);
            case "logout" -> sessions.deleteById(request.getId());
            case "saveAtOnce" -> saveAtOnce(values);
            case "expect" -> {
                GrammeSession stored = sessions.findById(id);
                assertThat(stored == null ? Set.<String>of() : stored.getAttributeNames())
                        .containsExactlyInAnyOrderElementsOf(values);
            }
            case "length" ->
                assertThat(sessions.findById(id).<String>getAttribute(values.get(0)))
                        .hasSize(step.path(2).asInt());
            case "copies" ->
                assertThat(bucket.allKeys(KeyQuery.all())
                                .flatMap(key -> bucket.getAll(key).all().stream())
                                .count())
                        .isEqualTo(step.path(1).asInt());
            default -> throw new IllegalArgumentException("unknown step " + step);
        }
    }

    private void saveAtOnce(List<String> names) {
        List<Runnable> saves = new ArrayList<>();
        for (String name : names) {
            GrammeSession session = sessions.findById(id);
            session.setAttribute(name, "x");
            saves.add(() -> sessions.save(session));
        }
        saves.stream()
                .map(save -> CompletableFuture.runAsync(save, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
