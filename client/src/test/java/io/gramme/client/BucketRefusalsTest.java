package io.gramme.client;

import static io.gramme.client.ScriptedCluster.blocking;
import static io.gramme.client.ScriptedCluster.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BucketRefusalsTest {
    @ParameterizedTest
    @CsvSource({"409, quota-exceeded", "403, bucket-closed", "403, bucket-protected", "410, bucket-dropped"})
    void aRefusalIsNeitherAConflictNorABadTokenNorAnOldCursor(int status, String type) {
        ScriptedCluster cluster = blocking(ScriptedResult.response(1, 404, Map.of(), ""), problem(status, type));

        assertThatThrownBy(() -> cluster.bucket.update("k", () -> "", value -> "v"))
                .isExactlyInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(type);
        assertThat(cluster.requests()).hasSize(2);
    }
}
