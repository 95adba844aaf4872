package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.Fate;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A watch reports when its listener may be missing changes, and recovers by itself. */
class WatchFailuresTest {
    private static final Fate EXPIRED = Fate.response(
            1,
            401,
            Map.of(),
            "{\"type\":\"https://gramme.io/problems/unauthorized\",\"detail\":\"the token has expired\"}");

    private Fate response = value("1");
    private final VirtualWire wire = new VirtualWire(sent -> {
        if (sent.request().target().startsWith("/v1/ring")) {
            return Fate.response(0, 503, Map.of(), "");
        }
        return response;
    });
    private final List<Integer> values = new ArrayList<>();
    private final List<RuntimeException> failures = new ArrayList<>();
    private final Watch watch = GrammeClient.builder()
            .endpoint("127.0.0.1:7070")
            .build(wire)
            .bucket("flags", Codec.utf8(), Codec.json(Integer.class))
            .watch("k", siblings -> values.add(siblings.all().get(0).value()), failures::add);

    private static Fate value(String text) {
        return Fate.response(100, 200, Map.of("etag", text), text);
    }

    private void respond(Fate outcome, int seconds) {
        response = outcome;
        CompletableFuture<Void> over = new CompletableFuture<>();
        wire.after(Duration.ofSeconds(seconds), () -> over.complete(null));
        wire.run(over);
    }

    @Test
    void reportsAnExpiredTokenOnceAndRetriesSlowly() {
        respond(EXPIRED, 60);
        assertThat(failures).singleElement().isInstanceOf(AuthException.class);
        assertThat(watch.failure().orElseThrow()).hasMessageContaining("the token has expired");
        assertThat(wire.data()).hasSizeBetween(20, 32);

        respond(value("2"), 5);
        assertThat(values).containsExactly(1, 2);
        assertThat(watch.failure()).isEmpty();
        respond(EXPIRED, 5);
        assertThat(failures).hasSize(2);
    }

    @Test
    void reportsAnOutageOnlyIfItOutlastsTheRequestTimeout() {
        respond(Fate.refused(), 1);
        respond(value("1"), 1);
        assertThat(failures).isEmpty();
        respond(Fate.refused(), 30);
        assertThat(failures).singleElement().isInstanceOf(TransportException.class);
        respond(EXPIRED, 5);
        assertThat(failures).hasSize(2).last().isInstanceOf(AuthException.class);
    }

    @Test
    void reportsAValueThatTheCodecCannotDecode() {
        respond(value("<html>"), 1);
        respond(value("3"), 1);
        assertThat(failures).singleElement().isInstanceOf(UncheckedIOException.class);
        assertThat(values).containsExactly(1, 3);
    }

    @Test
    void pollsOnceASecondIfTheNodeDoesNotWait() {
        respond(Fate.response(1, 304, Map.of("etag", "1"), ""), 10);
        assertThat(wire.data()).hasSizeBetween(10, 12);

        respond(value("2"), 2);
        assertThat(values).containsExactly(1, 2);
        assertThat(failures).isEmpty();
    }
}
