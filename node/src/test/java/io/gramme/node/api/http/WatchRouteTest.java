package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.data.Watches;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WatchRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    /** Starts a watch and checks that it is waiting. */
    private SimRequest startWatch(String key, String etag, int seconds) {
        Map<String, String> headers = Map.of("If-None-Match", etag, "Prefer", "wait=" + seconds);
        SimRequest watch = cluster.data(0).begin("GET", "/v1/kv/watched/" + key, headers, new byte[0]);
        cluster.run(Duration.ofMillis(500));
        assertThat(watch.isDone()).isFalse();
        return watch;
    }

    /** Returns the response of a watch, which must complete within five seconds. */
    private Response awaitResponse(SimRequest watch) {
        cluster.run(Duration.ofSeconds(5));
        assertThat(watch.isDone()).isTrue();
        return watch.response();
    }

    @Test
    void aChangeThroughAnotherNodeEndsTheWait() {
        Response first = cluster.data(0).send("PUT", "/v1/kv/watched/k", "one");
        SimRequest watch = startWatch("k", first.header("ETag"), 30);
        Map<String, String> context = Map.of("Gramme-Context", first.header("Gramme-Context"));
        cluster.data(1).request("PUT", "/v1/kv/watched/k", context, "two".getBytes());
        Response changed = awaitResponse(watch);
        assertThat(changed.status()).isEqualTo(200);
        assertThat(changed.text()).isEqualTo("two");
        assertThat(changed.header("Preference-Applied")).isEqualTo("wait=30");
    }

    @Test
    void withoutAChangeTheWaitEndsIn304() {
        Response first = cluster.data(0).send("PUT", "/v1/kv/watched/still", "one");
        Response timedOut = awaitResponse(startWatch("still", first.header("ETag"), 1));
        assertThat(timedOut.status()).isEqualTo(304);
        assertThat(timedOut.header("Preference-Applied")).isEqualTo("wait=1");
    }

    @Test
    void creationAndDeletionEndTheWait() {
        Response absent = cluster.data(0).get("/v1/kv/watched/later");
        assertThat(absent.status()).isEqualTo(404);
        SimRequest creationWatch = startWatch("later", absent.header("ETag"), 30);
        Response put = cluster.data(0).send("PUT", "/v1/kv/watched/later", "born");
        assertThat(awaitResponse(creationWatch).text()).isEqualTo("born");
        SimRequest deletionWatch = startWatch("later", put.header("ETag"), 30);
        cluster.data(0).send("DELETE", "/v1/kv/watched/later?force=true", "");
        assertThat(awaitResponse(deletionWatch).status()).isEqualTo(404);
    }

    @Test
    void doesNotWaitWithoutAnETag() {
        cluster.data(0).send("PUT", "/v1/kv/watched/now", "v");
        Map<String, String> prefer = Map.of("Prefer", "wait=30");
        Response response = cluster.data(0).request("GET", "/v1/kv/watched/now", prefer, new byte[0]);
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.header("Preference-Applied")).isNull();
        assertThat(Watches.parseWaitSeconds("respond-async, wait=7; foo")).isEqualTo(7);
        assertThat(Watches.parseWaitSeconds("Wait=\"9\"")).isEqualTo(9);
        assertThat(Watches.parseWaitSeconds("wait=999")).isEqualTo(Watches.MAX_WAIT_SECONDS);
        assertThat(Watches.parseWaitSeconds("wait=-1")).isZero();
        assertThat(Watches.parseWaitSeconds("wait")).isZero();
        assertThat(Watches.parseWaitSeconds(null)).isZero();
    }
}
