package io.gramme.node.api.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.nio.SystemClock;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HttpExchangeTest {
    private final Client client = new Client();
    private final List<Integer> followed = new ArrayList<>();
    private final HttpExchange exchange = new HttpExchange(client, "id", HttpMetrics.NONE, new SystemClock());

    /** A client that can disconnect. */
    private static final class Client implements Call {
        private Runnable onGone = () -> {};
        private int responses;

        @Override
        public HttpMethod method() {
            return HttpMethod.POST;
        }

        @Override
        public String path() {
            return "/v1/admin/drain";
        }

        @Override
        public @Nullable String query() {
            return null;
        }

        @Override
        public @Nullable String header(CharSequence name) {
            return null;
        }

        @Override
        public void eachHeader(BiConsumer<String, String> reader) {}

        @Override
        public boolean waitsWithMoreThan(long bytes) {
            return false;
        }

        @Override
        public void read(BodyReader reader) {
            reader.onEnd();
        }

        @Override
        public void hangUp() {}

        @Override
        public void onDisconnect(Runnable gone) {
            onGone = gone;
        }

        @Override
        public boolean isOver() {
            return responses > 0;
        }

        @Override
        public void put(CharSequence name, CharSequence value) {}

        @Override
        public void respond(int status, byte @Nullable [] body) {
            responses++;
        }

        @Override
        public void broken(RuntimeException fault) {
            throw fault;
        }
    }

    /** A request is audited even if its client disconnects. */
    @Test
    void reportsTheOutcomeAfterTheClientDisconnects() {
        exchange.setObserver((status, problem) -> followed.add(status));
        client.onGone.run();
        exchange.empty(204);
        assertThat(followed).containsExactly(204);
        assertThat(client.responses).isZero();
    }

    @Test
    void reportsTheOutcomeOnce() {
        exchange.setObserver((status, problem) -> followed.add(status));
        exchange.empty(204);
        exchange.empty(500);
        assertThat(followed).containsExactly(204);
        assertThat(client.responses).isEqualTo(1);
    }
}
