package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that cannot access its files refuses to start, instead of overwriting them as a new node. */
class HiddenFilesSimTest {
    private static final List<Integer> SEED_PORTS = List.of(7072);

    @Test
    void noInaccessibleDataFileIsTreatedAsNeverWritten() throws Exception {
        SimCluster cluster = new SimCluster(71);
        Process node = cluster.start(new Spec("n1", 7072, SEED_PORTS));
        cluster.runUntil("serves", () -> node.node.isReady());
        String id = node.node.identity().current().node().toString();
        node.stop();
        List<String> metaFiles = node.spec.files.list(NodeDisk.META).stream()
                .filter(name -> !name.equals("LOCK"))
                .map(name -> NodeDisk.META + "/" + name)
                .toList();
        assertThat(metaFiles).contains("meta/identity", "meta/ring", "meta/register");

        SimFiles disk = node.spec.files;
        for (String metaFile : metaFiles) {
            assertThatThrownBy(() -> startWithHiddenPath(cluster, node.spec, disk, metaFile))
                    .as(metaFile)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(metaFile);
        }
        for (String hiddenPath : List.of("MANIFEST", "CLEAN", "RESTORED", "log")) {
            assertThatThrownBy(() -> startWithHiddenPath(cluster, node.spec, disk, hiddenPath))
                    .as(hiddenPath)
                    .isInstanceOf(IOException.class);
        }

        node.spec.files = disk;
        Process restarted = cluster.start(node.spec);
        cluster.runUntil("serves again", () -> restarted.node.isReady());
        assertThat(restarted.node.identity().current().node()).hasToString(id);
    }

    /** Each attempt is a new process on the original disk. */
    private static void startWithHiddenPath(SimCluster cluster, Spec spec, SimFiles disk, String hiddenPath)
            throws IOException {
        ScriptedFaults faults = new ScriptedFaults();
        faults.failLookups(hiddenPath);
        spec.files = disk.crashImage(new Crash.SyncedOnly());
        spec.files.inject(faults);
        cluster.start(spec);
    }
}
