package io.gramme.node.api.http;

import static io.gramme.node.api.http.SimHttpClient.firstAttempt;
import static io.gramme.node.api.http.SimHttpClient.retryAttempt;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** {@code /v1/locks/{bucket}/{name}}. */
class LockRouteTest {
    private static final String LOCK = "/v1/locks/jobs/a%2Fb";
    private static final String LOCK_KEY = "/v1/strong/jobs/a%2Fb";

    private final SimHttpCluster cluster = SimHttpCluster.start(3).withStrongKeys();
    private final SimHttpClient holder = new SimHttpClient(cluster.data(0));
    private final SimHttpClient contender = new SimHttpClient(cluster.data(1));

    private static long token(Response lease) {
        return Long.parseLong(lease.json().path("token").textValue());
    }

    @Test
    void acquiresRenewsAndReleases() {
        Response lease = holder.expect(201, "POST " + LOCK + "?owner=w%C3%B6rker%0D%0A%3Cb%3E");
        long token = token(lease);
        assertThat(lease.text())
                .isEqualTo("{\"bucket\":\"jobs\",\"name\":\"a/b\",\"owner\":\"wörker\\r\\n<b>\",\"token\":\"" + token
                        + "\",\"ttlMillis\":10000}");

        Response lockHeld = contender.expectRejected(409, "lock-held", "POST " + LOCK);
        assertThat(lockHeld.json().path("detail").asText()).contains("held by wörker");
        assertThat(lockHeld.header("ETag")).isEqualTo(lease.header("ETag"));
        for (int node = 0; node < 3; node++) {
            assertThat(cluster.data(node)
                            .send("PUT", LOCK + "?token=" + token, "")
                            .text())
                    .isEqualTo(lease.text());
        }
        contender.expectRejected(409, "lock-lost", "PUT " + LOCK + "?token=" + (token + 1));
        contender.expectRejected(409, "lock-lost", "DELETE " + LOCK + "?token=" + (token + 1));

        holder.expect(204, "DELETE " + LOCK + "?token=" + token);
        contender.expectRejected(404, "key-not-found", "GET " + LOCK);
        assertThat(token(contender.expect(201, "POST " + LOCK))).isGreaterThan(token);
    }

    @Test
    void rejectsATtlInTheBodyInsteadOfGrantingAShorterLease() {
        holder.expectRejected(400, "invalid-parameter", "POST " + LOCK + " ttl=5m");
        long token = token(holder.expect(201, "POST " + LOCK + " {}"));
        holder.expectRejected(400, "invalid-parameter", "PUT " + LOCK + "?token=" + token + " {\"ttl\":\"5m\"}");
    }

    @Test
    void aWatchEndsWhenTheLeaseExpires() {
        Instant before = Instant.ofEpochMilli(cluster.clock(0).wallMillis());
        Response lease = holder.expect(201, "POST " + LOCK + "?ttl=2s&owner=me");
        Response read = contender.expect(200, "GET " + LOCK);
        assertThat(token(read)).isEqualTo(token(lease));
        assertThat(read.json().path("owner").asText()).isEqualTo("me");
        assertThat(Instant.parse(read.json().path("expires").asText()))
                .isBetween(before.plusMillis(4_900), before.plusMillis(5_500));

        SimRequest watch = contender.watch(LOCK, read.header("ETag"));
        cluster.run(Duration.ofSeconds(4));
        assertThat(watch.isDone()).isFalse();
        cluster.runUntil("the watch ends", watch::isDone);

        assertThat(watch.response().status()).isEqualTo(404);
        holder.expectRejected(409, "lock-lost", "PUT " + LOCK + "?token=" + token(lease));
    }

    @Test
    void aRepeatedAcquireOrReleaseSucceedsAgain() {
        Response base = holder.expect(204, "PUT /v1/strong/jobs/other v");
        Response lease = holder.expect(201, "POST " + LOCK, firstAttempt("acquire", base));
        assertThat(contender
                        .expect(201, "POST " + LOCK, retryAttempt("acquire", base))
                        .text())
                .isEqualTo(lease.text());

        String release = "DELETE " + LOCK + "?token=" + token(lease);
        holder.expect(204, release, firstAttempt("release", lease));
        Response next = contender.expect(201, "POST " + LOCK);
        holder.expect(204, release, retryAttempt("release", lease));

        assertThat(token(holder.expect(200, "GET " + LOCK))).isEqualTo(token(next));
    }

    @Test
    void locksAndValuesExcludeEachOther() {
        holder.expect(201, "POST " + LOCK);
        contender.expectRejected(409, "conflict", "PUT " + LOCK_KEY + " v");
        contender.expectRejected(409, "conflict", "POST " + LOCK_KEY + "?add=1");

        contender.expect(204, "DELETE " + LOCK_KEY);
        contender.expect(204, "PUT " + LOCK_KEY + " v", "Gramme-Meta-Token", "5");

        holder.expectRejected(409, "conflict", "POST " + LOCK);
        holder.expectRejected(409, "lock-lost", "DELETE " + LOCK + "?token=5");
        assertThat(holder.expectRejected(404, "key-not-found", "GET " + LOCK).text())
                .contains("ordinary value");
    }

    @Test
    void rejectsInvalidInputAndNamesTheParameter() {
        Map<String, String> details = Map.of(
                "POST %s?ttl=999ms",
                "ttl=999ms",
                "POST %s?ttl=25h",
                "from 1s to 24h",
                "POST %s?ttl=10",
                "with a unit",
                "POST %s?owner=" + "%C3%A9".repeat(128),
                "owner has 256 bytes",
                "POST %s?token=1",
                "unknown parameter token",
                "PUT %s",
                "token is missing",
                "PUT %s?token=0",
                "token=0",
                "DELETE %s",
                "DELETE /v1/strong/",
                "GET %s?r=1",
                "unknown parameter r");
        details.forEach((line, detail) -> assertThat(
                        holder.expectRejected(400, "invalid-parameter", line.replace("%s", LOCK))
                                .text())
                .contains(detail));
        holder.expectRejected(400, "invalid-parameter", "POST " + LOCK, "If-None-Match", "*");
        holder.expectRejected(400, "invalid-parameter", "POST " + LOCK, "Gramme-Fence", "1");

        holder.expect(201, "POST " + LOCK + "?ttl=24h&owner=" + "x".repeat(255));
    }
}
