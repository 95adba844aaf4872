package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.data.Watches;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WatchRouteTest {
    private final SimHttp cluster = SimHttp.start(3);

    /** Starts a watch and checks that it is waiting. */
    private SimRequest waiting(String key, String etag, int seconds) {
        Map<String, String> headers = Map.of("If-None-Match", etag, "Prefer", "wait=" + seconds);
        SimRequest watch = cluster.data(0).begin("GET", "/v1/kv/watched/" + key, headers, new byte[0]);
        cluster.run(Duration.ofMillis(500));
        assertThat(watch.isDone()).isFalse();
        return watch;
    }

    /** Returns the response of a watch, which must complete within five seconds. */
    private Response completed(SimRequest watch) {
        cluster.run(Duration.ofSeconds(5));
        assertThat(watch.isDone()).isTrue();
        return watch.response();
    }

    @Test
    void aChangeThroughAnotherNodeEndsTheWait() {
        Response first = cluster.data(0).send("PUT", "/v1/kv/watched/k", "one");
        SimRequest change = waiting("k", first.header("ETag"), 30);
        Map<String, String> context = Map.of("Gramme-Context", first.header("Gramme-Context"));
        cluster.data(1).request("PUT", "/v1/kv/watched/k", context, "two".getBytes());
        Response seen = completed(change);
        assertThat(seen.status()).isEqualTo(200);
        assertThat(seen.text()).isEqualTo("two");
        assertThat(seen.header("Preference-Applied")).isEqualTo("wait=30");
    }

    @Test
    void withoutAChangeTheWaitEndsIn304() {
        Response first = cluster.data(0).send("PUT", "/v1/kv/watched/still", "one");
        Response end = completed(waiting("still", first.header("ETag"), 1));
        assertThat(end.status()).isEqualTo(304);
        assertThat(end.header("Preference-Applied")).isEqualTo("wait=1");
    }

    @Test
    void creationAndDeletionEndTheWait() {
        Response absent = cluster.data(0).get("/v1/kv/watched/later");
        assertThat(absent.status()).isEqualTo(404);
        SimRequest birth = waiting("later", absent.header("ETag"), 30);
        Response put = cluster.data(0).send("PUT", "/v1/kv/watched/later", "born");
        assertThat(completed(birth).text()).isEqualTo("born");
        SimRequest death = waiting("later", put.header("ETag"), 30);
        cluster.data(0).send("DELETE", "/v1/kv/watched/later?force=true", "");
        assertThat(completed(death).status()).isEqualTo(404);
    }

    @Test
    void doesNotWaitWithoutAnETag() {
        cluster.data(0).send("PUT", "/v1/kv/watched/now", "v");
        Map<String, String> prefer = Map.of("Prefer", "wait=30");
        Response response = cluster.data(0).request("GET", "/v1/kv/watched/now", prefer, new byte[0]);
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.header("Preference-Applied")).isNull();
        assertThat(Watches.seconds("respond-async, wait=7; foo")).isEqualTo(7);
        assertThat(Watches.seconds("Wait=\"9\"")).isEqualTo(9);
        assertThat(Watches.seconds("wait=999")).isEqualTo(Watches.MAX_SECONDS);
        assertThat(Watches.seconds("wait=-1")).isZero();
        assertThat(Watches.seconds("wait")).isZero();
        assertThat(Watches.seconds(null)).isZero();
    }
}
