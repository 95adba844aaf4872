package io.gramme.node.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CellWriterTest {
    private static final long VOLUME_BYTES = 64L << 20;

    private final SimFiles files = SimFiles.empty();
    private final Deque<Runnable> timers = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final CellWriter writer = new CellWriter(
                    new DurableCell(files, "", "cell"),
                    "the cell",
                    Runnable::run,
                    Runnable::run,
                    (message, cause) -> events.add("fatal: " + message))
            .waitingForSpace(files, (delay, task) -> {
                timers.add(task);
                return () -> {};
            });

    @BeforeEach
    void setCapacity() {
        files.setCapacity(VOLUME_BYTES);
    }

    private void write(String text) {
        writer.write(text.getBytes(StandardCharsets.UTF_8), () -> events.add(text));
    }

    private String durableText() throws IOException {
        return new DurableCell(files.crashImage(Crash.syncedOnly()), "", "cell")
                .read()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                .orElse("");
    }

    @Test
    void retriesWritesInOrderAfterAFullDisk() throws IOException {
        write("a");
        files.setOtherUsageBytes(VOLUME_BYTES);
        write("b");
        writer.afterWrites(() -> events.add("after b"));
        write("c");
        assertThat(events).containsExactly("a");
        writer.ifWaitingForSpace(() -> events.clear());
        assertThat(events).isEmpty();
        assertThat(durableText()).isEqualTo("a");
        assertThat(timers).as("one retry timer covers all pending writes").hasSize(1);

        timers.remove().run();
        assertThat(events).isEmpty();
        files.setOtherUsageBytes(0);
        timers.remove().run();
        writer.ifWaitingForSpace(() -> events.add("waits"));
        assertThat(events).containsExactly("b", "after b", "c");
        assertThat(durableText()).isEqualTo("c");
        assertThat(timers).isEmpty();
    }

    @Test
    void anyOtherFailureIsFatalAndStopsLaterWrites() throws IOException {
        write("a");
        ScriptedFaults faults = new ScriptedFaults();
        faults.failForceAfter(0);
        files.inject(faults);
        write("b");
        write("c");
        assertThat(events).containsExactly("a", "fatal: the cell could not be made durable");
        assertThat(durableText()).isEqualTo("a");
    }
}
