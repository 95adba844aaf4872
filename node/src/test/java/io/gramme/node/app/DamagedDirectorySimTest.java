package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.cluster.membership.ClusterEvents;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node reports when it starts on a data directory with an empty file. */
class DamagedDirectorySimTest {
    private final SimCluster cluster = new SimCluster(1);
    private final Spec spec = new Spec("n1", 7072, List.of(7072));

    @BeforeEach
    void runAndStop() throws IOException {
        Process first = cluster.start(spec);
        cluster.runUntil("the node is ready", first.node::isReady);
        first.stop();
        cluster.run(Duration.ofSeconds(5));
    }

    @Test
    void reportsARebuiltIndexOnceAndWithoutAnAlarm() throws IOException {
        spec.files.truncate("MANIFEST", 0);
        Process node = cluster.start(spec);
        cluster.runUntil("the node is ready", node.node::isReady);

        assertThat(node.alarms()).noneMatch(alarm -> alarm.contains("index"));
        assertThat(node.node.events().eventsAfter(0))
                .map(ClusterEvents.Event::text)
                .filteredOn(text -> text.contains("index"))
                .singleElement()
                .asString()
                .contains("rebuilt from the log", "MANIFEST");
    }

    @ParameterizedTest
    @ValueSource(strings = {"meta/identity", "meta/ring", "meta/keys"})
    void namesTheRemedyForADamagedMetadataFile(String file) throws IOException {
        spec.files.truncate(file, 0);

        assertThatThrownBy(() -> cluster.start(spec))
                .hasMessageContainingAll(file, "is damaged", "gramme plan replace", "restore a snapshot");
    }
}
