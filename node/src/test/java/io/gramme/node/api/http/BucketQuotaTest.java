package io.gramme.node.api.http;

import static io.gramme.node.api.http.TenantFixture.VALUE_BYTES;
import static io.gramme.node.api.http.TenantFixture.assertAccepted;
import static io.gramme.node.api.http.TenantFixture.assertOverQuota;
import static io.gramme.node.api.http.TenantFixture.forEachKind;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.TenantFixture.Kind;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Quotas on whole nodes, for every kind of key. */
@Tag("full")
class BucketQuotaTest {
    private static final int QUOTA_BYTES = 10_000;

    private static TenantFixture withQuotas(String layout) {
        TenantFixture tenants = new TenantFixture(layout, Map.of());
        forEachKind(kind -> tenants.set(0, kind.bucket(), "{'quota':" + QUOTA_BYTES + "}"));
        return tenants;
    }

    @Test
    void aFullBucketIsRefusedWhileOthersWriteAndADeleteMakesRoom() {
        TenantFixture tenants = withQuotas("eu:3");
        forEachKind(kind -> {
            int refused = tenants.fill(0, kind, 0);

            assertThat(tenants.usage(1, kind.bucket()).path("used").asDouble())
                    .isBetween(1.0, 1 + 4.0 * VALUE_BYTES / QUOTA_BYTES);
            assertOverQuota(tenants.write(1, kind, refused, 1));
            assertOverQuota(tenants.overwrite(2, kind, 0, VALUE_BYTES + 1));
            tenants.client(0).expect(404, "GET " + kind.path(refused));
            tenants.client(0).expect(204, "PUT /v1/kv/other/" + kind + " v");
            IntStream.range(0, 4).forEach(key -> tenants.delete(key % 3, kind, key));
            assertAccepted(tenants.write(0, kind, refused, VALUE_BYTES));
        });
    }

    @Test
    void refusedStrongWritesDoNotKeepABucketFull() {
        TenantFixture tenants = withQuotas("eu:3");
        int keys = tenants.fill(0, Kind.STRONG, 0);

        List<Response> responses = IntStream.range(keys, keys + 400)
                .mapToObj(key -> tenants.write(key % 3, Kind.STRONG, key, 1, "Idempotency-Key", "id" + key))
                .toList();

        assertOverQuota(responses.get(0));
        // Without a receipt, another copy of the request may still succeed.
        responses
                .subList(397, 400)
                .forEach(last -> StatusTableTest.assertProblem(last, 409, "quota-exceeded", "unknown"));
        IntStream.range(0, keys).forEach(key -> tenants.delete(0, Kind.STRONG, key));
        assertAccepted(tenants.write(0, Kind.STRONG, 0, VALUE_BYTES));
    }

    @Test
    void theRetryOfAnAppliedWriteSucceedsInAFullBucket() {
        TenantFixture tenants = withQuotas("eu:3");
        forEachKind(kind -> {
            Response earlier = tenants.write(0, kind, 0, 1);
            String[] id = {"Idempotency-Key", "once"};
            boolean isStrong = kind == Kind.STRONG;
            String[] retry = isStrong ? SimHttpClient.retryAttempt("once", earlier) : id;
            assertAccepted(tenants.write(
                    0, kind, 1, VALUE_BYTES, isStrong ? SimHttpClient.firstAttempt("once", earlier) : id));
            // The retry would now enlarge the key.
            assertAccepted(tenants.overwrite(0, kind, 1, 1));
            tenants.fill(0, kind, 2);

            IntStream.range(0, 3).forEach(node -> assertAccepted(tenants.write(node, kind, 1, VALUE_BYTES, retry)));
            assertOverQuota(tenants.write(0, kind, 1, VALUE_BYTES));
        });
    }

    @Test
    void bothSidesOfACutFillTheQuotaAndHealingDeliversEverything() {
        TenantFixture tenants = withQuotas("eu:3,us:3");
        tenants.regions.cut("us");
        tenants.cluster.run(Duration.ofSeconds(10));
        Map<Kind, Integer> keys = new HashMap<>();
        // Only the home region serves strong keys.
        forEachKind(kind -> {
            int home = tenants.fill(0, kind, 0);
            keys.put(kind, kind == Kind.STRONG ? home : tenants.fill(3, kind, home));
        });

        tenants.regions.heal();

        for (Kind kind : Kind.values()) {
            for (int node : new int[] {0, 1, 2, 3, 4, 5}) {
                tenants.cluster.await(
                        "the node has the keys of both sides",
                        () -> tenants.usage(node, kind.bucket()),
                        usage -> usage.path("keys").asInt() == keys.get(kind));
            }
            assertThat(tenants.usage(0, kind.bucket()).path("used").asDouble())
                    .isGreaterThanOrEqualTo(kind == Kind.STRONG ? 1 : 2);
            assertOverQuota(tenants.write(0, kind, keys.get(kind), 1));
            assertAccepted(tenants.overwrite(3, kind, 0, VALUE_BYTES));
            tenants.delete(0, kind, keys.get(kind) - 1);
        }
    }

    @Test
    void anEvenBucketAtNineTenthsOfItsQuotaIsNotRefusedDuringAJoinOrALeave() {
        TenantFixture tenants = new TenantFixture("eu:3", Map.of("repair.throttle", "64KiB/s"));
        Partitions partitions = tenants.regions.ring(0).shape().partitions();
        Set<Integer> filled = new HashSet<>();
        for (int key = 0; filled.size() < partitions.count(); key++) {
            if (filled.add(partitions.of(Key.of("plain", "k" + key)))) {
                assertAccepted(tenants.write(0, Kind.PLAIN, key, 20_000));
            }
        }
        tenants.set(
                0,
                "plain",
                "{'quota':" + tenants.usage(0, "plain").path("bytes").asInt() * 10 / 9 + "}");
        Map<Kind, Integer> fullBuckets = new HashMap<>();
        for (Kind kind : List.of(Kind.ITEMS, Kind.DOCUMENTS, Kind.STRONG)) {
            tenants.set(0, kind.bucket(), "{'quota':" + QUOTA_BYTES + "}");
            fullBuckets.put(kind, tenants.fill(0, kind, 0));
        }
        int added = tenants.regions.startNode("eu");
        int key = 1_000;

        for (Edit edit : List.of(
                new Edit.Join(tenants.regions.joiningNode(added)), new Edit.Leave(tenants.regions.ringIndex(1)))) {
            tenants.regions.commit(0, edit);
            for (int round = 0; round < 20; round++) {
                assertAccepted(tenants.write(round % 2 == 0 ? 0 : 2, Kind.PLAIN, key++, 1));
                tenants.cluster.run(Duration.ofMillis(250));
            }
            tenants.regions.awaitBalanced();
        }

        assertThat(tenants.usage(added, "plain").path("keys").asInt()).isEqualTo(partitions.count() + 40);
        fullBuckets.forEach((kind, keys) -> assertThat(
                        tenants.usage(added, kind.bucket()).path("keys").asInt())
                .as("of the full bucket %s", kind)
                .isEqualTo(keys));
    }

    @Test
    void aQuotaBelowTheUsageDeletesNothingAndRefusesOnlyGrowth() {
        TenantFixture tenants = new TenantFixture("eu:3", Map.of());
        forEachKind(kind -> {
            tenants.writeKeys(0, kind, 0, 4);
            tenants.writeKeys(1, kind, 0, 1);

            tenants.set(0, kind.bucket(), "{'quota':1}");

            tenants.cluster.run(Duration.ofSeconds(5));
            assertThat(tenants.usage(2, kind.bucket()).path("keys").asInt()).isEqualTo(4);
            assertOverQuota(tenants.write(0, kind, 4, 1));
            boolean hasSiblings = kind == Kind.PLAIN || kind == Kind.ITEMS;
            tenants.client(0).expect(hasSiblings ? 300 : 200, "GET " + kind.path(0));
            assertAccepted(tenants.overwrite(0, kind, 0, hasSiblings ? 2 * VALUE_BYTES : VALUE_BYTES));
            assertAccepted(tenants.overwrite(1, kind, 1, 1));
            tenants.delete(2, kind, 2);
            tenants.client(0).expect(200, "GET " + kind.path(3));
        });
    }

    @Test
    void aFullBucketRenewsAndReleasesLocksButGrantsNoNewOne() {
        TenantFixture tenants = new TenantFixture("eu:3", Map.of());
        SimHttpClient client = tenants.client(0);
        String token = client.expect(201, "POST /v1/locks/jobs/held")
                .json()
                .path("token")
                .asText();

        tenants.set(0, "jobs", "{'quota':1}");

        assertOverQuota(client.send("POST /v1/locks/jobs/new"));
        client.expect(200, "PUT /v1/locks/jobs/held?token=" + token);
        client.expect(204, "DELETE /v1/locks/jobs/held?token=" + token);
    }

    @Test
    void aFullBucketGrantsAReleasedLockAgainButNotOneThatWasOnlyRefused() {
        TenantFixture tenants = new TenantFixture("eu:3", Map.of());
        SimHttpClient client = tenants.client(0);
        Response granted = client.expect(201, "POST /v1/locks/jobs/nightly");
        client.expect(204, "PUT /v1/kv/jobs/filler v");
        tenants.set(0, "jobs", "{'quota':1}");
        client.expect(
                204,
                "DELETE /v1/locks/jobs/nightly?token="
                        + granted.json().path("token").asText());

        client.expect(201, "POST /v1/locks/jobs/nightly");

        tenants.set(0, "jobs", "{'quota':200}");
        assertOverQuota(client.send("POST /v1/locks/jobs/new", "Idempotency-Key", "first"));
        assertThat(tenants.usage(0, "jobs").path("tombstones").asInt()).isOne();
        assertOverQuota(client.send("POST /v1/locks/jobs/new"));
    }

    @Test
    void theCountersOfAFullBucketGainDigitsButNoNewOneIsCreated() {
        TenantFixture tenants = new TenantFixture("eu:3", Map.of());
        DocumentClient documents = new DocumentClient(tenants.client(0));
        String path = Kind.DOCUMENTS.path(0);
        documents.patch(204, path, "{'inc':{'/views':9}}");
        tenants.set(0, "documents", "{'quota':1}");

        documents.patch(204, path, "{'inc':{'/views':1}}");
        documents.patch(204, path, "{'inc':{'/views':-1000}}");

        assertOverQuota(documents.send(path, "{'inc':{'/1':1}}"));
        assertOverQuota(documents.send(path, "{'inc':{'/views':1},'add':{'/ids':[1]}}"));
        assertOverQuota(documents.send(Kind.DOCUMENTS.path(1), "{'inc':{'/views':1}}"));
        assertOverQuota(documents.send(Kind.DOCUMENTS.path(1), "{'inc':{'':1}}"));
        assertThat(documents.read(path)).contains("-990");
    }

    @Test
    void deletesOfAbsentKeysDoNotFillABucket() {
        TenantFixture tenants = withQuotas("eu:3");

        IntStream.range(0, 300).forEach(key -> tenants.delete(0, Kind.PLAIN, key));

        assertThat(tenants.usage(0, "plain").path("tombstoneBytes").asInt()).isGreaterThan(2 * QUOTA_BYTES);
        tenants.writeKeys(0, Kind.PLAIN, 0, 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, VALUE_BYTES})
    void expiredKeysStopCountingWithinMinutes(int valueBytes) {
        TenantFixture tenants = withQuotas("eu:3");
        forEachKind(kind -> {
            assertAccepted(tenants.write(0, kind, 999, 1));
            tenants.set(0, kind.bucket(), "{'ttl':'5s'}");
            int key = 0;
            while (tenants.write(0, kind, key, valueBytes).status() == 204) {
                key++;
            }
            assertOverQuota(tenants.write(0, kind, key, 1));
        });
        tenants.set(0, "roomy", "{'quota':'1MiB','ttl':'5s'}");
        tenants.client(0).expect(204, "PUT /v1/kv/roomy/k v");

        tenants.cluster.run(Duration.ofMinutes(4));

        forEachKind(kind -> {
            assertThat(tenants.usage(1, kind.bucket()).path("used").asDouble())
                    .as("%s", kind)
                    .isLessThan(0.5);
            tenants.client(0).expect(200, "GET " + kind.path(999));
            tenants.writeKeys(0, kind, 1_000, 1_006);
        });
        assertThat(tenants.usage(1, "roomy").path("keys").asInt())
                .as("a bucket with room keeps the usual delay")
                .isOne();
    }

    @Test
    void anExpiredKeyThatNoLongerCountsStillRecognisesARetry() {
        TenantFixture tenants = withQuotas("eu:3");
        SimHttpClient client = tenants.client(0);
        Response first = client.send("PUT /v1/kv/plain/k first", "Idempotency-Key", "first");
        client.send("PUT /v1/kv/plain/k?ttl=1s second", "Gramme-Context", first.header("Gramme-Context"));
        int keys = tenants.fill(0, Kind.PLAIN, 0);
        tenants.cluster.run(Duration.ofMinutes(5));
        assertThat(tenants.usage(0, "plain").path("keys").asInt()).isEqualTo(keys);
        tenants.set(0, "plain", "{'quota':'1MiB'}");

        client.expect(204, "PUT /v1/kv/plain/k first", "Idempotency-Key", "first");

        client.expect(404, "GET /v1/kv/plain/k");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "DOCUMENTS"})
    void aJumpOfAllClocksPurgesNothingFromAFullBucket(Kind kind) {
        TenantFixture tenants = withQuotas("eu:3");
        tenants.set(0, kind.bucket(), "{'ttl':'1h'}");
        int keys = tenants.fill(0, kind, 0);

        IntStream.range(0, 3).forEach(node -> tenants.cluster.nodes().stepClock(node, Duration.ofHours(2)));
        tenants.cluster.run(Duration.ofMinutes(3));

        tenants.client(0).expect(404, "GET " + kind.path(0));
        assertThat(tenants.usage(0, kind.bucket()).path("keys").asInt()).isEqualTo(keys);
    }

    @Test
    void aFractionOfAByteIsNoQuota() {
        TenantFixture tenants = new TenantFixture("eu:1", Map.of());

        for (String quota : List.of("1.5", "'1.5'", "'1.5B'")) {
            Response response =
                    tenants.client(0).send("PATCH /v1/buckets/b " + DocumentClient.json("{'quota':" + quota + "}"));
            assertThat(response.status()).as("%s", response).isEqualTo(400);
            assertThat(response.text()).contains("10GiB");
        }
        tenants.set(0, "b", "{'quota':'1.5KiB'}");
    }
}
