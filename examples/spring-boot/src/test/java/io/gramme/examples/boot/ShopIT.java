package io.gramme.examples.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.GrammeExtension;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.sdk.trace.ReadableSpan;
import java.io.IOException;
import java.net.CookieManager;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringApplication;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs two instances of the application against three nodes. examples/spring-boot-4 repeats this on Boot 4. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShopIT {
    @RegisterExtension
    static final GrammeExtension CLUSTER = PatientCluster.extension();

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<ConfigurableApplicationContext> SHOPS = new ArrayList<>();

    private final CookieManager cookies = new CookieManager();
    private final HttpClient browser =
            HttpClient.newBuilder().cookieHandler(cookies).build();

    @BeforeAll
    static void start(RealCluster cluster) {
        String endpoints =
                cluster.nodes().stream().map(node -> node.data().toString()).collect(Collectors.joining(","));
        for (int shop = 0; shop < 2; shop++) {
            SHOPS.add(SpringApplication.run(new Class<?>[] {Shop.class, SpanRecorder.class}, new String[] {
                "--server.port=0",
                "--server.servlet.session.cookie.name=SHOP",
                "--server.servlet.session.cookie.same-site=strict",
                "--management.tracing.sampling.probability=1",
                "--gramme.endpoints=" + endpoints,
                // Long enough for a machine that is busy with other work.
                "--gramme.request-timeout=30s"
            }));
        }
    }

    @AfterAll
    static void stop() {
        SHOPS.forEach(ConfigurableApplicationContext::close);
    }

    private static URI address(int shop, String path) {
        return URI.create(
                "http://127.0.0.1:" + SHOPS.get(shop).getEnvironment().getProperty("local.server.port") + path);
    }

    private HttpResponse<String> ask(int shop, String method, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address(shop, path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return browser.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private String get(int shop, String path) throws IOException, InterruptedException {
        HttpResponse<String> answer = ask(shop, "GET", path);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    private void send(int shop, String method, String path) throws IOException, InterruptedException {
        HttpResponse<String> answer = ask(shop, method, path);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    /** Runs last, so that no other test meets the killed node or the clients' memory of it. */
    @Test
    @org.junit.jupiter.api.Order(Integer.MAX_VALUE)
    void aBasketLosesNothingToConcurrentRequestsOrAKilledNode(RealCluster cluster) throws Exception {
        send(0, "PUT", "/basket/apples/1");
        List<CompletableFuture<HttpResponse<Void>>> puts = new ArrayList<>();
        for (int item = 0; item < 20; item++) {
            HttpRequest put = HttpRequest.newBuilder(address(item % 2, "/basket/item" + item + "/" + item))
                    .PUT(HttpRequest.BodyPublishers.noBody())
                    .build();
            puts.add(browser.sendAsync(put, HttpResponse.BodyHandlers.discarding()));
        }
        for (CompletableFuture<HttpResponse<Void>> put : puts) {
            assertThat(put.join().statusCode()).isEqualTo(200);
        }
        assertThat(JSON.readTree(get(0, "/basket"))).hasSize(21);

        RealNode dead = cluster.node(2);
        dead.kill();
        send(1, "PUT", "/basket/pears/2");
        assertThat(JSON.readTree(get(0, "/basket"))).hasSize(22);
    }

    @Test
    void aLoginChangesTheIdAndALogoutEndsItEverywhere() throws Exception {
        send(0, "PUT", "/basket/apples/1");
        HttpCookie before = cookies.getCookieStore().getCookies().get(0);
        send(1, "POST", "/login/alice");
        HttpCookie after = cookies.getCookieStore().getCookies().get(0);
        assertThat(after.getValue()).isNotEqualTo(before.getValue());
        String order = ask(0, "POST", "/orders").body();
        assertThat(get(1, "/orders/" + order)).isEqualTo("{\"customer\":\"alice\",\"items\":{\"apples\":1}}");

        assertThat(basketOf(before)).isEqualTo("{}");
        assertThat(basketOf(after)).isEqualTo("{\"apples\":1}");
        send(1, "POST", "/logout");
        assertThat(basketOf(after)).isEqualTo("{}");
    }

    private static String basketOf(HttpCookie cookie) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address(0, "/basket"))
                .header("Cookie", cookie.getName() + "=" + cookie.getValue())
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static int asked() {
        return SHOPS.stream()
                .mapToInt(shop -> shop.getBean(Prices.class).asked())
                .sum();
    }

    @Test
    void computesEachPriceOnce() throws Exception {
        int before = asked();
        for (int time = 0; time < 3; time++) {
            assertThat(get(time % 2, "/prices/pears")).isEqualTo("{\"item\":\"pears\",\"cents\":500}");
            assertThat(get(time % 2, "/prices/nothing")).isEmpty();
        }
        assertThat(asked() - before).isEqualTo(2);
        send(1, "DELETE", "/prices");
        get(0, "/prices/pears");
        assertThat(asked() - before).isEqualTo(3);
    }

    @Test
    void recomputesAPriceThatCannotBeDecoded(GrammeClient gramme) throws Exception {
        int before = asked();
        gramme.bucket("cache.prices", Codec.utf8(), Codec.utf8()).put("plums", "an older Price", Context.none());
        assertThat(get(0, "/prices/plums")).isEqualTo("{\"item\":\"plums\",\"cents\":500}");
        assertThat(get(1, "/prices/plums")).isEqualTo("{\"item\":\"plums\",\"cents\":500}");
        assertThat(asked() - before).isEqualTo(1);
    }

    @Test
    void putsAPriceOnlyIfAbsent() {
        CacheManager caches = SHOPS.get(0).getBean(CacheManager.class);
        Cache prices = caches.getCache("prices");
        assertThat(prices).isNotNull();
        assertThat(prices.putIfAbsent("kiwis", new Price("kiwis", 1))).isNull();
        assertThat(prices.putIfAbsent("kiwis", new Price("kiwis", 2)).get()).isEqualTo(new Price("kiwis", 1));
        assertThat(prices.evictIfPresent("kiwis")).isTrue();
        assertThat(prices.evictIfPresent("kiwis")).isFalse();
    }

    @Test
    void appliesTheCookieSettings() throws Exception {
        assertThat(ask(0, "PUT", "/basket/apples/1")
                        .headers()
                        .firstValue("Set-Cookie")
                        .orElseThrow())
                .startsWith("SHOP=")
                .contains("SameSite=Strict", "HttpOnly");
    }

    @Test
    void tracesRequestsAsChildrenOfTheHttpRequest() throws Exception {
        SpanRecorder spans = SHOPS.get(0).getBean(SpanRecorder.class);
        get(0, "/orders/unknown");
        ReadableSpan read = spans.last(span -> span.getName().equals("get orders"));
        ReadableSpan parent = spans.last(span -> span.getSpanContext().equals(read.getParentSpanContext()));
        assertThat(parent.getKind()).isEqualTo(SpanKind.SERVER);
    }

    /** Boot 4 has only Jackson 3, so the starter must bring the module that Jackson 2 needs for these types. */
    @Test
    void storesJavaTimeAsJson() {
        Codec<Instant> codec = Codec.json(Instant.class);
        assertThat(codec.decode(codec.encode(Instant.EPOCH), codec.contentType()))
                .isEqualTo(Instant.EPOCH);
    }

    @Test
    void reportsHealthAndMetrics() throws Exception {
        get(0, "/prices/figs");
        JsonNode health = JSON.readTree(get(0, "/actuator/health")).at("/components/gramme");
        assertThat(health.at("/status").asText()).isEqualTo("UP");
        assertThat(health.at("/details/nodes").asInt()).isEqualTo(3);
        assertThat(JSON.readTree(get(0, "/actuator/metrics/gramme.client.requests?tag=operation:get"))
                        .at("/measurements/0/value")
                        .asInt())
                .isPositive();
        assertThat(JSON.readTree(get(0, "/actuator/metrics/cache.gets?tag=cache:prices&tag=result:miss"))
                        .at("/measurements/0/value")
                        .asInt())
                .isPositive();
    }
}
