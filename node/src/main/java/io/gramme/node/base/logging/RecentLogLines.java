package io.gramme.node.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Keeps the most recent log lines in memory, for operators without access to the process's output. Lines below info
 * level are excluded because they may contain client data. Thread-safe.
 */
final class RecentLogLines extends AppenderBase<ILoggingEvent> {
    /** About two days of output from an idle node, in a few hundred KB of heap. */
    static final int MAX_CHARS = 256 << 10;

    private final OneLineLayout layout = new OneLineLayout();
    private final Deque<String> lines = new ArrayDeque<>();
    private int chars;

    /** Attaches this appender to the context. Must be called again after the context is reset. */
    void attachTo(LoggerContext context) {
        setContext(context);
        setName("newest");
        start();
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(this);
    }

    /** The lines, oldest first and without line terminators. */
    List<String> lines() {
        synchronized (lines) {
            return List.copyOf(lines);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (!event.getLevel().isGreaterOrEqual(Level.INFO)) {
            return;
        }
        String line = layout.doLayout(event).stripTrailing();
        synchronized (lines) {
            lines.addLast(line);
            chars += line.length();
            while (chars > MAX_CHARS) {
                chars -= lines.removeFirst().length();
            }
        }
    }
}
