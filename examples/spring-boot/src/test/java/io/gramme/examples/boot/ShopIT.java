package io.gramme.examples.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.GrammeExtension;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.sdk.trace.ReadableSpan;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringApplication;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;

/** Runs two instances of the application against three nodes. examples/spring-boot-4 repeats this on Boot 4. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShopIT {
    @RegisterExtension
    static final GrammeExtension CLUSTER = LongTimeoutCluster.extension();

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<ConfigurableApplicationContext> SHOPS = new ArrayList<>();

    private final Browser browser = new Browser(SHOPS);

    /** Turns off Boot's configuration of Spring MVC, including the filter that exposes the current request. */
    @EnableWebMvc
    static class CustomMvcConfiguration {}

    /** Gives the tests access to session attributes, of which the shop itself sets too few. */
    @RestController
    static class Attributes {
        @PutMapping("/attributes/{name}")
        void put(@PathVariable String name, HttpSession session) {
            session.setAttribute("test." + name, name);
        }

        @PutMapping("/attributes/{name}/redirect")
        void putAndRedirect(@PathVariable String name, HttpSession session, HttpServletResponse response)
                throws IOException {
            put(name, session);
            response.sendRedirect("/attributes");
        }

        @GetMapping("/attributes")
        long count(HttpSession session) {
            return Collections.list(session.getAttributeNames()).stream()
                    .filter(name -> name.startsWith("test."))
                    .count();
        }
    }

    @BeforeAll
    static void start(RealCluster cluster) {
        cluster.enableDocuments("baskets");
        String endpoints =
                cluster.nodes().stream().map(node -> node.data().toString()).collect(Collectors.joining(","));
        for (Class<?> extraBean : List.of(SpanRecorder.class, CustomMvcConfiguration.class)) {
            SHOPS.add(SpringApplication.run(new Class<?>[] {Shop.class, Attributes.class, extraBean}, new String[] {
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

    /** Registers a customer whom no other test uses. */
    private static String newCustomer() {
        String name = UUID.randomUUID().toString();
        assertThat(new Browser(SHOPS).register(0, name, Browser.PASSWORD).join().statusCode())
                .isEqualTo(201);
        return name;
    }

    @Test
    void threeHundredLoginsWithARedirectLoseNone() {
        for (int login = 0; login < 300; login++) {
            browser.forgetCookies();
            assertThat(browser.exchange(0, "PUT", "/attributes/user/redirect").statusCode())
                    .isEqualTo(302);
            assertThat(browser.get(1, "/attributes")).isEqualTo("1");
        }
    }

    /** Runs last, so that neither the killed node nor the clients' record of its failure affects another test. */
    @Test
    @org.junit.jupiter.api.Order(Integer.MAX_VALUE)
    void basketAndSessionLoseNothingToConcurrentRequestsOrAKilledNode(RealCluster cluster) throws Exception {
        browser.send(0, "PUT", "/basket/apples/1");
        List<CompletableFuture<HttpResponse<String>>> puts = new ArrayList<>();
        for (int item = 0; item < 20; item++) {
            puts.add(browser.sendAsync(item % 2, "PUT", "/basket/item" + item + "/" + item));
            puts.add(browser.sendAsync(item % 2, "PUT", "/attributes/item" + item));
        }
        for (CompletableFuture<HttpResponse<String>> put : puts) {
            assertThat(put.join().statusCode()).isEqualTo(200);
        }
        assertThat(JSON.readTree(browser.get(0, "/basket"))).hasSize(21);
        assertThat(browser.get(0, "/attributes")).isEqualTo("20");

        RealNode killed = cluster.node(2);
        killed.kill();
        browser.send(1, "PUT", "/basket/pears/2");
        assertThat(JSON.readTree(browser.get(0, "/basket"))).hasSize(22);
        browser.send(1, "PUT", "/attributes/pears");
        assertThat(browser.get(0, "/attributes")).isEqualTo("21");
    }

    @Test
    @Tag("smoke")
    void aLoginChangesTheIdAndALogoutEndsItEverywhere() throws Exception {
        browser.send(0, "PUT", "/basket/apples/1");
        String before = browser.cookie();
        String after = browser.logIn(1, newCustomer()).cookie();
        assertThat(after).isNotEqualTo(before);
        assertThat(browser.isLoggedIn(0)).isTrue();

        assertThat(browser.basketWith(before)).isEqualTo("{}");
        assertThat(browser.basketWith(after)).isEqualTo("{\"apples\":1}");
        browser.send(1, "POST", "/logout");
        assertThat(browser.basketWith(after)).isEqualTo("{}");
    }

    @Test
    void aThirdLoginEndsTheLeastRecentlyUsedSession() throws Exception {
        String customer = newCustomer();
        Browser first = new Browser(SHOPS).logIn(0, customer);
        Browser second = new Browser(SHOPS).logIn(0, customer);
        Browser third = new Browser(SHOPS).logIn(1, customer);

        assertThat(first.isLoggedIn(0)).isFalse();
        assertThat(first.isLoggedIn(1)).isFalse();
        assertThat(second.isLoggedIn(1)).isTrue();
        assertThat(third.isLoggedIn(0)).isTrue();
    }

    @Test
    void loggingInAgainInTheSameSessionEndsNoOther() throws Exception {
        String customer = newCustomer();
        Browser other = new Browser(SHOPS).logIn(0, customer);
        browser.logIn(0, customer).logIn(0, customer).logIn(1, customer);

        assertThat(other.isLoggedIn(0)).isTrue();
        assertThat(browser.isLoggedIn(0)).isTrue();
    }

    @Test
    void loggingOutEverywhereEndsAllSessionsOfOnlyThatCustomer() throws Exception {
        String customer = newCustomer();
        Browser other = new Browser(SHOPS).logIn(0, customer);
        Browser otherCustomer = new Browser(SHOPS).logIn(0, newCustomer());
        browser.logIn(1, customer).send(1, "DELETE", "/sessions");

        assertThat(other.isLoggedIn(0)).isFalse();
        assertThat(browser.isLoggedIn(0)).isFalse();
        assertThat(otherCustomer.isLoggedIn(1)).isTrue();
    }

    @Test
    void aListedSessionIdEndsTheSessionButIsNotAValidCookie() throws Exception {
        String customer = newCustomer();
        Browser other = new Browser(SHOPS).logIn(1, customer);
        other.send(1, "PUT", "/basket/apples/1");
        JsonNode listed = JSON.readTree(browser.logIn(1, customer).get(0, "/sessions"));
        assertThat(listed).hasSize(1);
        String handle = listed.at("/0/id").asText();

        String cookie = Base64.getEncoder().encodeToString(handle.getBytes(StandardCharsets.US_ASCII));
        assertThat(browser.basketWith(cookie)).isEqualTo("{}");
        browser.send(1, "DELETE", "/sessions/" + handle);
        assertThat(other.isLoggedIn(0)).isFalse();
        assertThat(browser.isLoggedIn(0)).isTrue();
    }

    @Test
    void listsTheOrdersOfAllCustomersByStatus() throws Exception {
        Bucket<String, Order> orders = Order.bucket(SHOPS.get(0).getBean(GrammeClient.class));
        for (String field : List.of("status", "number")) {
            orders.index("by-" + field).create("/" + field);
            orders.index("by-" + field).awaitReady(Duration.ofMinutes(1));
        }
        String first = new Browser(SHOPS).logIn(0, newCustomer()).send(0, "POST", "/orders");
        String second = browser.logIn(1, newCustomer()).send(1, "POST", "/orders");
        assertThat(numbersWithStatus("open")).contains(first, second);

        browser.send(0, "POST", "/warehouse/shipped/" + second);
        assertThat(numbersWithStatus("open")).contains(first).doesNotContain(second);
        assertThat(numbersWithStatus("shipped")).containsExactly(second);
        assertThat(browser.get(1, "/orders")).contains("shipped").doesNotContain("open");
        assertThat(browser.exchange(0, "POST", "/warehouse/shipped/unknown").statusCode())
                .isEqualTo(404);
    }

    private List<String> numbersWithStatus(String status) throws Exception {
        List<String> numbers = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            JsonNode page = JSON.readTree(browser.get(1, "/warehouse/" + status + "?cursor=" + cursor));
            numbers.addAll(page.findValuesAsText("number"));
            cursor = page.get("next").textValue();
        }
        return numbers;
    }

    @Test
    void showsACustomersOrdersNewestFirstInPages() throws Exception {
        new Browser(SHOPS).logIn(0, newCustomer()).send(0, "POST", "/orders");
        browser.logIn(0, newCustomer());
        List<String> newestFirst = new ArrayList<>();
        for (int order = 0; order < 13; order++) {
            newestFirst.add(0, browser.send(order % 2, "POST", "/orders"));
        }

        List<String> listed = new ArrayList<>();
        String cursor = "";
        for (int shop = 0; cursor != null; shop = 1 - shop) {
            JsonNode page = JSON.readTree(browser.get(shop, "/orders?cursor=" + cursor));
            assertThat(page.get("orders")).hasSizeLessThanOrEqualTo(10);
            listed.addAll(page.findValuesAsText("number"));
            cursor = page.get("next").textValue();
        }
        assertThat(listed).isEqualTo(newestFirst);
        assertThat(browser.exchange(0, "GET", "/orders?cursor=damaged").statusCode())
                .isEqualTo(400);
    }

    @Test
    void exactlyOneConcurrentRegistrationOfANameSucceeds() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> registrations = IntStream.range(0, 8)
                .mapToObj(i -> browser.register(i % 2, i < 4 ? "bob" : "Bob", "secret" + i))
                .toList();

        List<Integer> statuses = statuses(registrations);
        assertThat(statuses).containsOnly(201, 409).containsOnlyOnce(201);
        int winner = statuses.indexOf(201);
        assertThat(browser.tryLogIn(0, "bob", "secret" + (winner + 1) % 8)).isEqualTo(401);
        assertThat(browser.tryLogIn(1, "BOB", "secret" + winner)).isEqualTo(200);
    }

    @Test
    void neverSellsMoreThanItsStock() throws Exception {
        browser.send(0, "POST", "/stock/bags/100");
        browser.send(1, "POST", "/stock/melons/11");
        browser.logIn(0, newCustomer());
        browser.send(0, "PUT", "/basket/bags/1");
        browser.send(0, "PUT", "/basket/melons/2");

        List<Integer> statuses = statuses(IntStream.range(0, 16)
                .mapToObj(i -> browser.sendAsync(i % 2, "POST", "/orders"))
                .toList());

        assertThat(statuses).containsOnly(200, 409);
        assertThat(Collections.frequency(statuses, 200)).isEqualTo(5);
        assertThat(JSON.readTree(browser.get(1, "/orders")).get("orders")).hasSize(5);
        assertThat(browser.get(0, "/stock/melons")).isEqualTo("1");
        assertThat(browser.get(1, "/stock/bags"))
                .as("rejected orders put their bags back")
                .isEqualTo("95");
        assertThat(browser.exchange(0, "POST", "/orders").body()).contains("only 1 of melons in stock");
    }

    @Test
    void rejectsInvalidNamesAndQuantities() throws Exception {
        assertThat(statuses(List.of(
                        browser.register(0, "a/b", "secret"),
                        browser.register(0, "carol", ""),
                        browser.sendAsync(0, "PUT", "/basket/melons/-1"),
                        browser.sendAsync(0, "POST", "/stock/melons/-1"))))
                .containsOnly(400);
        assertThat(browser.tryLogIn(0, "", "secret")).isEqualTo(401);
    }

    private static List<Integer> statuses(List<CompletableFuture<HttpResponse<String>>> requests) {
        return requests.stream().map(request -> request.join().statusCode()).toList();
    }

    private static int priceComputations() {
        return SHOPS.stream()
                .mapToInt(shop -> shop.getBean(Prices.class).asked())
                .sum();
    }

    @Test
    void computesEachPriceOnce() throws Exception {
        int before = priceComputations();
        for (int round = 0; round < 3; round++) {
            assertThat(browser.get(round % 2, "/prices/pears")).isEqualTo("{\"item\":\"pears\",\"cents\":500}");
            assertThat(browser.get(round % 2, "/prices/nothing")).isEmpty();
        }
        assertThat(priceComputations() - before).isEqualTo(2);
        browser.send(1, "DELETE", "/prices");
        browser.get(0, "/prices/pears");
        assertThat(priceComputations() - before).isEqualTo(3);
    }

    @Test
    void recomputesAPriceThatCannotBeDecoded(GrammeClient gramme) throws Exception {
        int before = priceComputations();
        gramme.bucket("cache.prices", Codec.utf8(), Codec.utf8()).put("plums", "an older Price", Context.none());
        assertThat(browser.get(0, "/prices/plums")).isEqualTo("{\"item\":\"plums\",\"cents\":500}");
        assertThat(browser.get(1, "/prices/plums")).isEqualTo("{\"item\":\"plums\",\"cents\":500}");
        assertThat(priceComputations() - before).isEqualTo(1);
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
        assertThat(browser.exchange(0, "PUT", "/basket/apples/1")
                        .headers()
                        .firstValue("Set-Cookie")
                        .orElseThrow())
                .startsWith("SHOP=")
                .contains("SameSite=Strict", "HttpOnly");
    }

    @Test
    void tracesRequestsAsPartOfTheHttpRequest() throws Exception {
        SpanRecorder spans = SHOPS.get(0).getBean(SpanRecorder.class);
        browser.logIn(0, newCustomer()).get(0, "/orders");
        ReadableSpan read = spans.last(span -> span.getName().equals("range orders"));
        // The direct parent is a span of Spring Security.
        ReadableSpan request = spans.last(span -> span.getKind() == SpanKind.SERVER);
        assertThat(read.getSpanContext().getTraceId())
                .isEqualTo(request.getSpanContext().getTraceId());
        assertThat(read.getParentSpanContext().isValid()).isTrue();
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
        browser.get(0, "/prices/figs");
        JsonNode health = JSON.readTree(browser.get(0, "/actuator/health")).at("/components/gramme");
        assertThat(health.at("/status").asText()).isEqualTo("UP");
        assertThat(health.at("/details/nodes").asInt()).isEqualTo(3);
        assertThat(JSON.readTree(browser.get(0, "/actuator/metrics/gramme.client.requests?tag=operation:get"))
                        .at("/measurements/0/value")
                        .asInt())
                .isPositive();
        assertThat(JSON.readTree(browser.get(0, "/actuator/metrics/cache.gets?tag=cache:prices&tag=result:miss"))
                        .at("/measurements/0/value")
                        .asInt())
                .isPositive();
    }
}
