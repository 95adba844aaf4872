package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MoveProgressTest {
    private final MoveProgress progress = new MoveProgress();

    /** A node that has received one partition and is copying another. */
    private static JsonNode report(int copiedPercent, long etaSeconds) {
        ObjectNode json =
                Json.object().put("arrived", 1).put("arrivedBytes", 1L << 30).put("bytesPerSecond", 1 << 20);
        json.putArray("incoming").addObject().put("copiedPercent", copiedPercent);
        return etaSeconds < 0 ? json : json.put("etaSeconds", etaSeconds);
    }

    @Test
    void addsTheRatesAndReportsTheTimeOfTheSlowestNode() {
        assertThat(progress.describe(Map.of(3, report(80, 30), 4, report(20, 7_260))))
                .isEqualTo("75% copied (2GiB) at 2MiB/s, about 2h 1m left");
    }

    @Test
    void countsANodeThatHasFinishedAsComplete() {
        progress.describe(Map.of(3, report(80, 30), 4, report(20, 90)));
        assertThat(progress.describe(Map.of(4, report(20, 90)))).startsWith("80% copied");
    }

    @Test
    void omitsTheTimeWhileANodeHasNoEstimate() {
        assertThat(progress.describe(Map.of(3, report(80, 30), 4, report(0, -1))))
                .isEqualTo("70% copied (2GiB) at 2MiB/s");
    }

    @Test
    void reportsAPauseForAFullDisk() {
        JsonNode paused = report(20, 90);
        ((ObjectNode) paused.path("incoming").path(0)).put("state", "disk-full");
        assertThat(progress.describe(Map.of(3, paused))).startsWith("60% copied (1GiB), paused because");
    }

    @Test
    void reportsTheLastPhaseOnceEverythingIsCopied() {
        assertThat(progress.describe(Map.of(3, report(100, 0))))
                .isEqualTo("100% copied (1GiB), verifying and switching");
    }
}
