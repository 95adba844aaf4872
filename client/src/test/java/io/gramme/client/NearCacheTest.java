package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.metrics.DropwizardListener;
import io.gramme.client.metrics.MicrometerListener;
import io.gramme.client.transport.RawRequest;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A near cache with the client's real requests and feed, on virtual time. */
class NearCacheTest {
    private static final Context ANY_CONTEXT = new Context("c0");
    private static final Patch PATCH = Patch.inc("/n", 1);

    private final SimpleMeterRegistry micrometer = new SimpleMeterRegistry();
    private final MetricRegistry dropwizard = new MetricRegistry();
    private final FeedCluster cluster = new FeedCluster(builder -> builder.maxAttempts(1)
            .listener(new MicrometerListener(micrometer))
            .listener(new DropwizardListener(dropwizard, "app")));
    private final List<RawRequest> reads = new ArrayList<>();
    private final Map<String, String> headers = new HashMap<>(Map.of("gramme-ring-epoch", "1"));
    private int status = 200;
    private String storedValue = "old";
    private ScriptedResult writeResponse = ScriptedResult.response(
            1,
            200,
            Map.of("gramme-context", "mine"),
            "{\"complete\":true,\"results\":[{\"status\":204,\"context\":\"mine\"}]}");
    private NearCache<String, String> cache;

    @BeforeEach
    void open() {
        cluster.onRequest = request -> {
            if (!request.method().equals("GET")) {
                return writeResponse;
            }
            reads.add(request);
            return ScriptedResult.response(1, status, headers, storedValue);
        };
        cache = cluster.bucket.nearCache();
        cluster.advance(Duration.ofMillis(5));
        sendPage("", 0, 0);
    }

    private void sendPage(String events, long elapsedMillis, long behindMillis) {
        String members = "\"caughtUp\":true,\"elapsedMillis\":" + elapsedMillis + ",\"behindMillis\":" + behindMillis;
        cluster.lastResponse().send(events + FeedCluster.cursorLine("c", members));
    }

    private <T> T await(CompletableFuture<T> future) {
        return cluster.wire.run(future).join();
    }

    private String get() {
        return await(cache.async().get("a")).map(Versioned::value).orElse("absent");
    }

    /** Reads the key, and returns whether that needed no request. */
    private boolean isHit() {
        int readsBefore = reads.size();
        get();
        return reads.size() == readsBefore;
    }

    private RawRequest lastRead() {
        return reads.get(reads.size() - 1);
    }

    @Test
    void loadsOnceAtAMajorityAndAgainAfterAnEvent() {
        CompletableFuture<?> cancelled = cache.async().get("a");
        CompletableFuture<Siblings<String>> joined = cache.async().getAll("a");
        cancelled.cancel(false);
        assertThat(await(joined).all().get(0).value()).isEqualTo("old");
        storedValue = "new";
        assertThat(cache.get("a").orElseThrow().value()).isEqualTo("old");
        assertThat(reads).hasSize(1);
        assertThat(lastRead().target()).startsWith("/v1/kv/orders/a?pr=2&consistent=true&");
        assertThat(cluster.lastResponse().request.target()).endsWith("from=now&heartbeat=1250ms");

        sendPage(FeedCluster.valueLine("b", "x") + "{\"type\":\"deleted\",\"key\":\"a\",\"sort\":\"s\"}\n", 0, 0);
        assertThat(isHit()).isTrue();
        sendPage(FeedCluster.valueLine("a", "older than the stored value"), 0, 0);
        assertThat(get()).isEqualTo("new");
        assertThat(isHit()).isTrue();
    }

    @Test
    void cachesTheAbsenceOfAValueButNoFailure() {
        status = 403;
        assertThatThrownBy(this::get).hasCauseInstanceOf(AuthException.class);
        status = 404;
        storedValue = "";
        assertThat(get()).isEqualTo("absent");
        assertThat(isHit()).isTrue();
    }

    /** The other owners may have stored a version before the feed began, so that only this one would report it. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 6_000})
    void reloadsAnEntryThatIsOlderThanTheBoundWhileOneOwnersLogIsUnread(int slowestBehindMillis) {
        get();
        cluster.advance(Duration.ofSeconds(3));
        cluster.lastResponse()
                .send(FeedCluster.cursorLine(
                        "c", "\"caughtUp\":true,\"elapsedMillis\":3000,\"slowestBehindMillis\":3000"));
        assertThat(isHit()).isTrue();

        cluster.advance(Duration.ofSeconds(3));
        cluster.lastResponse()
                .send(FeedCluster.cursorLine(
                        "c",
                        "\"caughtUp\":true,\"elapsedMillis\":6000,\"slowestBehindMillis\":" + slowestBehindMillis));

        assertThat(isHit()).isFalse();
        assertThat(isHit()).isTrue();
    }

    @Test
    void doesNotStoreALoadFromAnotherRing() {
        headers.put("gramme-ring-epoch", "2");
        get();
        assertThat(isHit()).isFalse();
    }

    @Test
    void readsWithTheBucketsSettingsWhileTheFeedIsTooFarBehind() {
        get();
        for (int second = 1; second <= 5; second++) {
            assertThat(isHit()).isTrue();
            cluster.advance(Duration.ofSeconds(1));
            sendPage("", second * 1_000, second * 1_000);
        }
        assertThat(isHit()).isFalse();
        assertThat(lastRead().target()).startsWith("/v1/kv/orders/a?timeout=");
        assertThat(cache.stats().serving()).isFalse();
    }

    @Test
    void pagesThatWaitedDuringAPauseDoNotMakeTheCacheCurrent() {
        get();
        cluster.wire.jumpClock(Duration.ofSeconds(60));
        for (int second = 1; second < 55; second++) {
            sendPage("", second * 1_000, 0);
            assertThat(cache.stats().serving()).isFalse();
        }
        sendPage("", 59_000, 0);
        assertThat(isHit()).isTrue();
    }

    @Test
    void aNewConnectionMakesTheCacheCurrentOnlyOnceItHasCaughtUp() {
        get();
        cluster.advance(Duration.ofSeconds(6));
        assertThat(cluster.responses).hasSize(2);
        cluster.lastResponse().send(FeedCluster.cursorLine("c", "\"caughtUp\":false,\"behindMillis\":0"));
        assertThat(cache.stats().serving()).isFalse();
        sendPage("", 2_000, 0);
        assertThat(isHit()).isTrue();
    }

    @Test
    void emptiesItselfAndStartsAgainWhenItsCursorIsTooOld() {
        get();
        cluster.lastResponse()
                .send("{\"type\":\"error\",\"problem\":" + FeedCluster.problem(410, "cursor-too-old") + "}\n");
        assertThat(cache.stats().entries()).isZero();
        assertThat(cache.stats().serving()).isFalse();

        cluster.advance(Duration.ofMillis(250));
        assertThat(cluster.responses).hasSize(2);
        assertThat(cluster.lastResponse().request.target()).contains("from=now");
        sendPage("", 0, 0);
        assertThat(isHit()).isFalse();
        assertThat(isHit()).isTrue();
    }

    @Test
    void readsFromAnOlderClusterAndStartsCachingAfterItsUpgrade() {
        cache.close();
        cluster.onConnect = response -> response.reject(409, "older-members");
        cache = cluster.bucket.nearCache();
        cluster.advance(Duration.ofMinutes(5));
        assertThat(get()).isEqualTo("old");
        assertThat(isHit()).isFalse();
        assertThat(cluster.responses).hasSizeBetween(30, 100);

        cluster.onConnect = response -> sendPage("", 0, 0);
        for (int second = 0; second < 11 && !cache.stats().serving(); second++) {
            cluster.advance(Duration.ofSeconds(1));
        }
        get();
        assertThat(isHit()).isTrue();
    }

    private static Named<Function<GrammeClient, CompletableFuture<?>>> write(
            String name, Function<GrammeClient, CompletableFuture<?>> write) {
        return Named.of(name, write);
    }

    private static Bucket<String, String> bucket(GrammeClient client, String name) {
        return client.bucket(name, Codec.utf8(), Codec.utf8());
    }

    private static CompletableFuture<?> batched(GrammeClient client, Function<Batch, CompletableFuture<?>> operation) {
        Batch batch = client.batch();
        CompletableFuture<?> result = operation.apply(batch);
        batch.send();
        return result;
    }

    static Stream<Named<Function<GrammeClient, CompletableFuture<?>>>> writes() {
        return Stream.of(
                write("put", client -> bucket(client, "orders").async().put("a", "new", ANY_CONTEXT)),
                write("create", client -> bucket(client, "orders").async().create("a", "new")),
                write("delete", client -> bucket(client, "orders").async().delete("a", ANY_CONTEXT)),
                write("update", client -> bucket(client, "orders").async().update("a", () -> "", old -> "new")),
                write("patch", client -> client.documents("orders").async().patch("a", PATCH)),
                write(
                        "patchAndGet",
                        client -> client.documents("orders").async().patchAndGet("a", PATCH)),
                write(
                        "batch",
                        client -> batched(client, batch -> batch.put(bucket(client, "orders"), "a", "", ANY_CONTEXT))),
                write("batch patch", client -> batched(client, batch -> batch.add(client.counters("orders"), "a", 1))));
    }

    /** Reads in the first stage that depends on the write, which is the earliest that an application can. */
    private void assertReloadsAfter(Function<GrammeClient, CompletableFuture<?>> write) {
        get();
        CompletableFuture<Optional<Versioned<String>>> read = write.apply(cluster.client)
                .handle((result, failure) -> storedValue = "new")
                .thenCompose(ignored -> cache.async().get("a"));
        assertThat(await(read).orElseThrow().value()).isEqualTo("new");
    }

    @ParameterizedTest
    @MethodSource("writes")
    void seesAnOwnWriteAndRequiresItsContext(Function<GrammeClient, CompletableFuture<?>> write) {
        assertReloadsAfter(write);
        assertThat(lastRead().headers()).containsEntry("Gramme-Read-After", "mine");
    }

    @ParameterizedTest
    @MethodSource("writes")
    void reloadsAfterAnOwnWriteWithAnUnknownOutcome(Function<GrammeClient, CompletableFuture<?>> write) {
        writeResponse = ScriptedResult.reset(1);
        assertReloadsAfter(write);
    }

    @Test
    void seesAnOwnClear() {
        assertReloadsAfter(client -> cluster.bucket.async().clear(KeySelection.all()));
    }

    @Test
    void unrelatedRequestsDoNotInvalidateTheEntry() {
        get();
        await(bucket(cluster.client, "other").async().put("a", "new", ANY_CONTEXT));
        await(bucket(cluster.client, "other").async().clear(KeySelection.all()));
        await(cluster.bucket.async().items("a", Codec.utf8()).put("s", "new", ANY_CONTEXT));
        await(batched(cluster.client, batch -> batch.get(cluster.bucket, "a")));
        await(cluster.bucket.async().get("a"));
        assertThat(isHit()).isTrue();
    }

    private void assertExpiresAfterOneSecond() {
        get();
        cluster.advance(Duration.ofMillis(990));
        assertThat(isHit()).isTrue();
        cluster.advance(Duration.ofMillis(10));
        assertThat(isHit()).isFalse();
    }

    @Test
    void expiresByTheClientsClockIfTheNodeReportsNoTtl() {
        cluster.wire.wallMillis = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
        headers.put("gramme-expires", "2027-01-01T00:00:01Z");
        assertExpiresAfterOneSecond();
    }

    @Test
    void expiresWithTheFirstSiblingByTheNodesClock() {
        status = 300;
        storedValue = """
                {"siblings":[{"text":"x","expires":"2027-01-01T00:01:00Z"},
                             {"text":"y","expires":"2027-01-01T00:00:01Z"}]}""";
        headers.put("gramme-ttl", "60000ms");
        assertThatThrownBy(this::get).hasCauseInstanceOf(SiblingsException.class);

        cache = cluster.bucket.withResolver(values -> String.join("+", values)).nearCache();
        sendPage("", 0, 0);
        assertThat(get()).isEqualTo("x+y");
        assertExpiresAfterOneSecond();
    }

    @Test
    void aReaderCannotChangeTheCachedKeyOrValue() {
        NearCache<byte[], byte[]> bytesCache =
                cluster.client.bucket("orders", Codec.bytes(), Codec.bytes()).nearCache();
        sendPage("", 0, 0);
        byte[] key = {'a'};
        await(bytesCache.async().get(key)).orElseThrow().value()[0] = 'X';
        key[0] = 'b';
        Versioned<byte[]> reread =
                await(bytesCache.async().get(new byte[] {'a'})).orElseThrow();
        assertThat(reread.value()).asString().isEqualTo("old");
        assertThat(reads).hasSize(1);
    }

    @Test
    void sharedValuesAreDecodedOnce() {
        cache = cluster.bucket.nearCache(NearCacheOptions.defaults().withSharedValues());
        sendPage("", 0, 0);
        assertThat(get()).isSameAs(get());
    }

    @Test
    void closingEndsTheFeedAndFailsLaterReads() {
        get();
        cache.close();
        assertThat(cluster.lastResponse().closed).isTrue();
        assertThatThrownBy(() -> cache.get("a")).hasMessage("the near cache or its client is closed");

        NearCache<String, String> unclosed = cluster.bucket.nearCache();
        sendPage("", 0, 0);
        await(unclosed.async().get("a"));
        cluster.client.close();
        assertThatThrownBy(() -> unclosed.get("a")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void metricsCoverOpenAndClosedCachesOfABucket() {
        get();
        get();
        cache.close();
        cache = cluster.bucket.nearCache();
        sendPage("", 0, 1_500);
        get();
        get();
        get();

        assertThat(cache.stats()).isEqualTo(new NearCacheStats(2, 1, 0, 1, 4, Duration.ofMillis(1_501), true));
        Map.of("hits", 3.0, "misses", 2.0, "evictions", 0.0, "entries", 1.0, "bytes", 4.0, "staleness", 1.501)
                .forEach((name, expected) -> {
                    assertThat(micrometer
                                    .get("gramme.client.nearcache." + name)
                                    .tag("bucket", "orders")
                                    .meter()
                                    .measure())
                            .allMatch(measurement -> measurement.getValue() == expected);
                    Number gauge = (Number) dropwizard
                            .getGauges()
                            .get("app.nearcache.orders." + name)
                            .getValue();
                    assertThat(gauge.doubleValue()).isEqualTo(expected);
                });
    }

    @Test
    void rejectsInvalidOptionsAndSessions() {
        NearCacheOptions options = NearCacheOptions.defaults();
        assertThatThrownBy(() -> options.withMaxEntries(0)).hasMessage("maxEntries is 0: use 1 or more");
        assertThatThrownBy(() -> options.withMaxBytes(-1)).hasMessage("maxBytes is -1: use 1 or more");
        assertThatThrownBy(() -> options.withMaxStaleness(Duration.ofSeconds(1)))
                .hasMessageStartingWith("maxStaleness is PT1S: use 2 seconds to 1 day");
        assertThatThrownBy(() -> cluster.bucket.in(cluster.client.session()).nearCache())
                .hasMessageContaining("without in(session)");
        assertThatThrownBy(() -> bucket(cluster.client, "").nearCache()).hasMessageContaining("bucket of 0 bytes");
    }
}
