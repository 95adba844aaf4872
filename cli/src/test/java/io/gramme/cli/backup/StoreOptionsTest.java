package io.gramme.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class StoreOptionsTest {
    private static final Map<String, String> NONE = Map.of();
    private static final Map<String, String> BUCKET = Map.of("location", "s3://b/1");
    private static final Map<String, String> SAVED = Map.of(
            "location", "s3://b/1",
            "keep", "90d",
            "s3-endpoint", "https://a",
            "s3-credentials", "/a",
            "AWS_PROFILE", "prod",
            "AWS_REGION", "north");

    @Test
    void theSameServiceKeepsItsSettings() {
        assertThat(StoreOptions.merge(Map.of("s3-endpoint", "https://a"), SAVED, NONE))
                .isEqualTo(SAVED);
        assertThat(StoreOptions.merge(Map.of("location", "s3://b/2"), SAVED, NONE))
                .hasSameSizeAs(SAVED);
    }

    @Test
    void anotherStoreGetsNoSavedCredentials() {
        Map<String, String> other = Map.of("s3-endpoint", "https://b");
        assertThat(StoreOptions.merge(other, SAVED, NONE)).containsOnlyKeys("location", "keep", "s3-endpoint");
        assertThat(StoreOptions.merge(other, Map.of("location", "s3://b/1", "aws-roles", "true"), NONE))
                .containsOnlyKeys("location", "s3-endpoint");
        assertThat(StoreOptions.merge(Map.of("location", "/b"), SAVED, Map.of("AWS_REGION", "south")))
                .containsOnlyKeys("location", "keep");
    }

    @Test
    void theAwsProfileStaysWithItsCredentialsFile() {
        assertThat(StoreOptions.merge(Map.of("s3-credentials", "/a"), SAVED, NONE))
                .isEqualTo(SAVED);
        assertThat(StoreOptions.merge(NONE, SAVED, Map.of("AWS_PROFILE", "test")))
                .containsEntry("AWS_PROFILE", "test");
        assertThat(StoreOptions.merge(Map.of("s3-credentials", "/b"), SAVED, NONE))
                .doesNotContainKey("AWS_PROFILE");
    }

    @Test
    void theRegionOfTheEnvironmentStaysUntilAnotherIsChosen() {
        Map<String, String> saved = StoreOptions.merge(BUCKET, NONE, Map.of("AWS_REGION", "south"));
        assertThat(StoreOptions.merge(NONE, saved, NONE)).containsEntry("AWS_REGION", "south");
        assertThat(StoreOptions.merge(NONE, saved, Map.of("AWS_DEFAULT_REGION", "east")))
                .containsEntry("AWS_REGION", "east");
        assertThat(StoreOptions.merge(Map.of("s3-region", "west"), saved, Map.of("AWS_REGION", "east")))
                .containsOnlyKeys("location", "s3-region");
    }
}
