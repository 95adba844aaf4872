package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A watch reports when its listener may be missing changes, and recovers by itself. */
class WatchFailuresTest {
    private static final ScriptedResult TOKEN_EXPIRED = ScriptedResult.response(
            1,
            401,
            Map.of(),
            "{\"type\":\"https://gramme.io/problems/unauthorized\",\"detail\":\"the token has expired\"}");

    private ScriptedResult response = value("1");
    private final VirtualWire wire = new VirtualWire(sent -> {
        if (sent.request().target().startsWith("/v1/ring")) {
            return ScriptedResult.response(0, 503, Map.of(), "");
        }
        return response;
    });
    private final List<Integer> values = new ArrayList<>();
    private final List<RuntimeException> failures = new ArrayList<>();
    private final Watch watch = GrammeClient.builder()
            .endpoint("127.0.0.1:7070")
            .build(wire)
            .bucket("flags", Codec.utf8(), Codec.json(Integer.class))
            .watch("k", siblings -> siblings.all().forEach(sibling -> values.add(sibling.value())), failures::add);

    private static ScriptedResult value(String text) {
        return ScriptedResult.response(100, 200, Map.of("etag", text), text);
    }

    private void respondFor(ScriptedResult outcome, int seconds) {
        response = outcome;
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        wire.after(Duration.ofSeconds(seconds), () -> elapsed.complete(null));
        wire.run(elapsed);
    }

    @Test
    void reportsAnExpiredTokenOnceAndRetriesSlowly() {
        respondFor(TOKEN_EXPIRED, 60);
        assertThat(failures).singleElement().isInstanceOf(AuthException.class);
        assertThat(watch.failure().orElseThrow()).hasMessageContaining("the token has expired");
        assertThat(wire.dataRequests()).hasSizeBetween(20, 32);

        respondFor(value("2"), 5);
        assertThat(values).containsExactly(1, 2);
        assertThat(watch.failure()).isEmpty();
        respondFor(TOKEN_EXPIRED, 5);
        assertThat(failures).hasSize(2);
    }

    @Test
    void reportsAnOutageOnlyIfItOutlastsTheRequestTimeout() {
        respondFor(ScriptedResult.refused(), 1);
        respondFor(value("1"), 1);
        assertThat(failures).isEmpty();
        respondFor(ScriptedResult.refused(), 30);
        assertThat(failures).singleElement().isInstanceOf(TransportException.class);
        respondFor(TOKEN_EXPIRED, 5);
        assertThat(failures).hasSize(2).last().isInstanceOf(AuthException.class);
    }

    @Test
    void reportsAValueThatTheCodecCannotDecode() {
        respondFor(value("<html>"), 1);
        respondFor(value("3"), 1);
        assertThat(failures).singleElement().isInstanceOf(UncheckedIOException.class);
        assertThat(values).containsExactly(1, 3);
    }

    @Test
    void pollsAnAbsentKeyOnceASecondIfTheNodeDoesNotWait() {
        String notFound = StrongResponses.problem("key-not-found", "none");
        respondFor(ScriptedResult.response(1, 404, Map.of("etag", "absent"), notFound), 10);
        assertThat(wire.dataRequests()).hasSizeBetween(10, 13);
        assertThat(values).containsExactly(1);
        assertThat(failures).isEmpty();
    }

    @Test
    void pollsOnceASecondIfTheNodeDoesNotWait() {
        respondFor(ScriptedResult.response(1, 304, Map.of("etag", "1"), ""), 10);
        assertThat(wire.dataRequests()).hasSizeBetween(10, 12);

        respondFor(value("2"), 2);
        assertThat(values).containsExactly(1, 2);
        assertThat(failures).isEmpty();
    }
}
