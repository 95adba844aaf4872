package io.gramme.node.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogQueueTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final List<Long> dropped = new ArrayList<>();
    private final List<Runnable> writerTasks = new ArrayList<>();
    private final LogQueue queue = new LogQueue(out, writerTasks::add, 8, dropped::add);

    private void log(String line) {
        queue.write(line.getBytes(StandardCharsets.UTF_8), 0, line.length());
    }

    @Test
    void keepsTheNewestLinesWhileTheOutputIsBlockedAndReportsTheOthers() {
        List.of("one,", "two,", "six,", "ten,").forEach(this::log);
        assertThat(out.size()).isZero();

        assertThat(queue.written()).isNotDone();
        assertThat(writerTasks).hasSize(1);
        writerTasks.get(0).run();

        assertThat(queue.written()).isDone();
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("six,ten,");
        assertThat(dropped).containsExactly(2L);
    }

    @Test
    void keepsALastLineThatExceedsTheLimit() {
        log("stopping immediately");
        writerTasks.get(0).run();

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("stopping immediately");
    }
}
