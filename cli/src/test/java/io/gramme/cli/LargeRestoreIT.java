package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restore that is large enough to write while it plans. */
class LargeRestoreIT extends FakeNodeRestore {
    private static final int KEYS = 10_000;
    private static final String FIRST_WRITE = "if the restore is interrupted";

    @BeforeEach
    void fill() throws IOException {
        backup.commit(
                BEFORE,
                IntStream.range(0, KEYS)
                        .mapToObj(i -> WrittenBackup.value("b", "k" + i, "v"))
                        .toArray(String[]::new));
        on("GET /v1/kv/c", "{'keys':[]}");
        on("GET /v1/buckets/c", "{}");
        on("POST /v1/batch", "{'results':[" + "{'status':204},".repeat(199) + "{'status':204}]}");
    }

    @Test
    void showsItsPlanAfterWritingEveryKeyOnce() throws IOException {
        Result result = restore("b --into c -y -o json --latest");

        assertThat(result.err()).containsSubsequence(FIRST_WRITE, "creates: " + KEYS);
        JsonNode report = Json.read(result.out());
        assertThat(List.of(
                        report.path("creates").asInt(), report.path("written").asInt()))
                .containsOnly(KEYS);
        List<String> keys = new ArrayList<>();
        for (String batch : bodies("POST /v1/batch")) {
            keys.addAll(Json.read(batch).findValuesAsText("key"));
        }
        assertThat(keys).hasSize(KEYS).doesNotHaveDuplicates();
    }

    @Test
    void writesNothingWithoutConfirmationInADryRunOrIfItsPlanIsRefused() throws IOException {
        assertThat(restore("b --into c --latest").code()).isNotZero();
        assertThat(restore("b --into c --latest -y --dry-run").out()).contains("creates: " + KEYS);

        backup.commit(ACCIDENT, WrittenBackup.value("b", "s", "v").replace("'key'", "'strong':true,'key'"));
        assertThat(restore("b --into c --latest -y").err())
                .contains("the backup has strong keys", "nothing was changed");

        assertThat(bodies("POST /v1/batch")).isEmpty();
    }
}
