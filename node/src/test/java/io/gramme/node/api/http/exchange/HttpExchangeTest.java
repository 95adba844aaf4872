package io.gramme.node.api.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.nio.SystemClock;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HttpExchangeTest {
    private final Client client = new Client();
    private final List<Integer> observedStatuses = new ArrayList<>();
    private final HttpExchange exchange = new HttpExchange(client, "id", HttpMetrics.NONE, new SystemClock());

    /** A client that can disconnect. */
    private static final class Client implements Call {
        private Runnable disconnectHandler = () -> {};
        private int responseCount;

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
        public void forEachHeader(BiConsumer<String, String> reader) {}

        @Override
        public long bodyBytes() {
            return 0;
        }

        @Override
        public void readBody(BodyReader reader) {
            reader.onEnd();
        }

        @Override
        public void closeAfterLinger() {}

        @Override
        public void onDisconnect(Runnable handler) {
            disconnectHandler = handler;
        }

        @Override
        public boolean isFinished() {
            return responseCount > 0;
        }

        @Override
        public void setHeader(CharSequence name, CharSequence value) {}

        @Override
        public void respond(int status, @Nullable ResponseBody body, Supplier<BucketShare> share) {
            responseCount++;
        }

        @Override
        public void onInternalError(RuntimeException fault) {
            throw fault;
        }
    }

    /** A request is audited even if its client disconnects. */
    @Test
    void reportsTheOutcomeAfterTheClientDisconnects() {
        exchange.setObserver((status, problem) -> observedStatuses.add(status));
        client.disconnectHandler.run();
        exchange.empty(204);
        assertThat(observedStatuses).containsExactly(204);
        assertThat(client.responseCount).isZero();
    }

    @Test
    void reportsTheOutcomeOnce() {
        exchange.setObserver((status, problem) -> observedStatuses.add(status));
        exchange.empty(204);
        exchange.empty(500);
        assertThat(observedStatuses).containsExactly(204);
        assertThat(client.responseCount).isEqualTo(1);
    }
}
