package io.gramme.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.S3Bucket.Request;
import io.gramme.backup.S3Bucket.Response;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.StoreRefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The S3 store's response to each single fault of a service or a network. */
@Timeout(120)
class S3FaultsIT {
    private static final byte[] CONTENT = "0123456789".getBytes(UTF_8);

    private final S3Bucket bucket = new S3Bucket(new TreeMap<>(Map.of("a", CONTENT)));
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private S3Proxy proxy;
    private ObjectStore store;

    @BeforeEach
    void open() throws IOException {
        proxy = new S3Proxy(this::respond);
        store = proxy.openStore(Stores.DEFAULT_TIMEOUT);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
        proxy.close();
    }

    private byte[] respond(Request request) {
        return bucket.handle(request).bytes();
    }

    /** Replaces the responses to the next requests. */
    private void fail(int count, Function<Request, byte[]> fault) {
        requests.clear();
        proxy.handler = request -> {
            requests.add(request);
            return requests.size() <= count ? fault.apply(request) : respond(request);
        };
    }

    private void addObjects(String directory, int count) {
        for (int i = 10; i < 10 + count; i++) {
            bucket.objects.put(directory + i, CONTENT);
        }
    }

    private void cutNextResponse(double share) {
        fail(1, request -> {
            byte[] bytes = respond(request);
            return Arrays.copyOf(bytes, (int) ((bytes.length - 1) * share));
        });
    }

    @Test
    void repeatsAReadWhoseResponseIsCutAnywhere() throws IOException {
        assertThat(store.get("a")).isEqualTo(CONTENT);
        for (int step = 0; step <= 12; step++) {
            cutNextResponse(step / 12.0);
            assertThat(store.get("a")).isEqualTo(CONTENT);
            cutNextResponse(step / 12.0);
            assertThat(store.get("a", 2, 7)).asString(UTF_8).isEqualTo("2345678");
            cutNextResponse(step / 12.0);
            assertThat(store.list("")).containsOnlyKeys("a");
        }
    }

    @Test
    void failsIfEveryDownloadIsCut() throws IOException {
        proxy.handler = request -> Arrays.copyOf(respond(request), respond(request).length - 4);
        try (ObjectStore impatient = proxy.openStore(Duration.ofSeconds(1))) {
            assertThatThrownBy(() -> impatient.get("a"))
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessageContaining("cannot read a in s3://acme");
        }
    }

    @Test
    void takesNeitherAWebPageNorAnotherRangeForTheObject() throws IOException {
        for (Response wrong : List.of(
                new Response(200, "Content-Type: text/html\r\n", "<html>Back soon</html>".getBytes(UTF_8)),
                new Response(404, "", "<html>No such site</html>".getBytes(UTF_8)),
                new Response(206, "Content-Range: bytes 2-3/10\r\n", "23".getBytes(UTF_8)),
                new Response(206, "Content-Range: bytes 0-2/10\r\n", "012".getBytes(UTF_8)),
                new Response(200, "", CONTENT))) {
            fail(1, request -> wrong.bytes());
            assertThat(store.get("a", 2, 3)).asString(UTF_8).isEqualTo("234");
        }
    }

    @Test
    void outlastsThrottlingAndKeepsThePagesThatItHas() throws IOException {
        addObjects("g/", 2 * S3Bucket.PAGE_NAMES);
        fail(
                6,
                request -> requests.size() == 1
                        ? respond(request)
                        : Response.error(503, "SlowDown").bytes());

        assertThat(store.list("g/")).hasSize(2 * S3Bucket.PAGE_NAMES);
        assertThat(requests).hasSize(7);
        assertThat(proxy.notices).first().asString().contains("SlowDown", "retrying for up to 5m");
    }

    @Test
    void outlastsAnOutageOnlyOfAServiceThatHasResponded() throws IOException {
        fail(Integer.MAX_VALUE, request -> new byte[0]);
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("check --s3-endpoint");
        fail(0, request -> new byte[0]);
        store.get("a");

        // The JDK itself repeats each request once.
        fail(8, request -> new byte[0]);
        assertThat(store.get("a")).isEqualTo(CONTENT);
    }

    @Test
    void refusesAListThatIsTruncatedWithoutANewToken() {
        for (int i = 0; i <= S3Bucket.PAGE_NAMES; i++) {
            addObjects(i + "/", S3Bucket.PAGE_NAMES + 1);
        }
        proxy.handler = request -> S3Faults.withoutToken(bucket.handle(request));
        assertThatThrownBy(() -> store.list("0/"))
                .isInstanceOf(StoreRefusedException.class)
                .hasMessageContaining("truncated the list");
        assertThatThrownBy(store::directories).hasMessageContaining("truncated the list");

        proxy.handler = request -> {
            requests.add(request);
            return respond(requests.get(0));
        };
        assertThatThrownBy(() -> store.list("0/")).hasMessageContaining("truncated the list");
    }

    @ParameterizedTest
    @CsvSource({"403, RetentionPolicyNotMet", "409, ObjectLockedByBucketPolicy"})
    void acceptsARefusedUploadOnlyIfItsBytesAreStored(int status, String code) throws IOException {
        bucket.lock = Response.error(status, code);
        fail(1, request -> Arrays.copyOf(respond(request), 0));

        store.put("b", CONTENT);

        assertThat(bucket.objects.get("b")).isEqualTo(CONTENT);
        assertThatThrownBy(() -> store.put("b", new byte[CONTENT.length]))
                .isInstanceOf(StoreRefusedException.class)
                .hasMessageContaining("retention policy");
    }

    @Test
    void takesAClosedConnectionForARefusalIfTheObjectExists() {
        proxy.handler = request -> request.method().equals("PUT") ? new byte[0] : respond(request);

        assertThatThrownBy(() -> store.put("a", new byte[1])).isInstanceOf(StoreRefusedException.class);
        assertThatThrownBy(() -> store.put("b", new byte[1])).isExactlyInstanceOf(IOException.class);
    }

    @Test
    void signsARequestAgainWithTheTimeOfTheService() throws IOException {
        byte[] error = Response.error(403, "RequestTimeTooSkewed").body();
        fail(1, request -> new Response(403, "Date: Mon, 01 Jan 2001 00:00:00 GMT\r\n", error).bytes());

        assertThat(store.get("a")).isEqualTo(CONTENT);
    }
}
