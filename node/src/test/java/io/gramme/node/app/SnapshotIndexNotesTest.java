package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.SimHttpCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SnapshotIndexNotesTest {
    @Test
    void anOfflineExportGivesTheCommandsThatCreateTheIndexes() throws IOException {
        SimHttpCluster cluster = SimHttpCluster.start(1, Map.of("replication.n", "1"));
        cluster.data(0).send("PUT", "/v1/indexes/my%20users/by-city", "{\"fields\":[\"/city\",\"/it's\"]}");
        cluster.data(0).send("PUT", "/v1/indexes/b/dropped", "{\"fields\":[\"/a\"]}");
        cluster.data(0).send("PUT", "/v1/indexes/b/mail", "{\"fields\":[\"/a\"],\"ignoreCase\":true}");
        cluster.data(0).send("DELETE", "/v1/indexes/b/dropped", "");
        assertThat(SnapshotCommand.indexNotes(List.of(cluster.nodes().snapshotPart(0))))
                .containsExactly(
                        "the export has no indexes; run: gramme index create --ignore-case -- b mail /a",
                        "the export has no indexes; run: gramme index create -- 'my users' by-city /city '/it'\\''s'");
    }
}
