package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.SmallVolume.Kind;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of metadata and renewals of locks on a full disk. */
@Tag("full")
class FullDiskRoutesTest {
    private final SmallVolume volume = new SmallVolume(Kind.STRONG, false, false);
    private final SimHttpClient client = volume.client();

    @Test
    void aChangeOfSettingsThatTakesEffectLaterHasAnUnknownOutcome() {
        volume.disk().setOtherUsageBytes(SmallVolume.CAPACITY_BYTES);

        assertUnknownOutcome(client.expect(507, "PATCH /v1/buckets/big {\"ttl\":\"1m\"}"));

        volume.disk().setOtherUsageBytes(0);
        volume.run(Duration.ofSeconds(5));
        assertThat(client.expect(200, "GET /v1/buckets/big").text()).contains("60000ms");
    }

    @Test
    void enablingBackupsHasAnUnknownOutcome() {
        volume.disk().setOtherUsageBytes(SmallVolume.CAPACITY_BYTES);

        assertUnknownOutcome(volume.admin().expect(507, "PUT /v1/admin/backup {\"location\":\"/b\"}"));
    }

    @Test
    void theDropOfABucketReportsTheDiskAndNotAConflict() {
        client.expect(201, "PATCH /v1/buckets/big {\"state\":\"closed\"}");
        volume.disk().setOtherUsageBytes(SmallVolume.CAPACITY_BYTES);
        client.expect(507, "PATCH /v1/buckets/other {\"ttl\":\"1m\"}");

        client.expect(507, "PATCH /v1/buckets/big {\"state\":\"dropped\"}");
    }

    /** The renewals write more than the free space, because each record carries the receipts of the earlier ones. */
    @Test
    void aHolderRenewsItsLockAboveTheWatermarkWithoutFillingTheDisk() {
        String token = acquire();
        volume.fill(1, 4 << 20, false);
        client.expect(507, "POST /v1/locks/jobs/b?ttl=60s&owner=w");

        for (int renewal = 0; renewal < 2_000; renewal++) {
            int status =
                    client.send("PUT /v1/locks/jobs/a?ttl=60s&token=" + token).status();
            assertThat(status)
                    .as("renewal %d, with %d bytes used", renewal, volume.usedBytes())
                    .isIn(200, 503);
            volume.run(Duration.ofMillis(50));
        }

        volume.run(Duration.ofSeconds(10));
        client.expect(204, "DELETE /v1/locks/jobs/a?token=" + token);
    }

    @Test
    void compactionReturnsTheSpaceOfDeletesAfterRenewalsHaveUsedItUp() {
        String token = acquire();
        volume.disk().setOtherUsageBytes(SmallVolume.CAPACITY_BYTES - volume.usedBytes() - (5 << 20));
        volume.run(Duration.ofSeconds(3));

        int status = 0;
        for (int renewal = 0; renewal < 2_000 && status != 507; renewal++) {
            status = client.send("PUT /v1/locks/jobs/a?ttl=60s&token=" + token).status();
        }
        assertThat(status).isEqualTo(507);

        volume.run(Duration.ofSeconds(20));
        client.expect(204, "DELETE /v1/locks/jobs/a?token=" + token);
    }

    private String acquire() {
        return client.expect(201, "POST /v1/locks/jobs/a?ttl=60s&owner=w")
                .json()
                .path("token")
                .asText();
    }

    private static void assertUnknownOutcome(Response response) {
        assertThat(response.json().path("outcome").asText()).isEqualTo("unknown");
    }
}
