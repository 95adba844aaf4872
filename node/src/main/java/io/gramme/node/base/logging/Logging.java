package io.gramme.node.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import io.gramme.node.base.config.GrammeConfig.Log;
import io.gramme.node.base.config.GrammeConfig.LogFormat;
import io.gramme.node.base.config.GrammeConfig.LogLevel;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures logging for the process: everything goes to one stream, one line of text or JSON per event. */
public final class Logging {
    /** Marks a warning about the configuration or the machine, which holds until a restart and which doctor repeats. */
    public static final Marker SETUP = MarkerFactory.getMarker("setup");

    private static final String GRAMME_LOGGER = "io.gramme";
    private static final RecentLogLines RECENT_LINES = new RecentLogLines();

    private static final SetupWarnings SETUP_WARNINGS = new SetupWarnings();
    private static final String QUEUE = "gramme.queue";
    private static final int MAX_QUEUED_BYTES = 4 << 20;
    private static final long FLUSH_TIMEOUT_SECONDS = 2;

    private Logging() {}

    /**
     * Like {@link #install}, but the given thread writes to the stream. Call {@link #flush} before the process ends.
     */
    public static void installQueued(Log log, OutputStream out, Executor writer) {
        LogQueue queue = new LogQueue(out, writer, MAX_QUEUED_BYTES, Logging::reportDropped);
        install(log, queue);
        ((LoggerContext) LoggerFactory.getILoggerFactory()).putObject(QUEUE, queue);
    }

    /** Waits until the queued lines are written, but only briefly if the output is blocked. */
    public static void flush() {
        if (((LoggerContext) LoggerFactory.getILoggerFactory()).getObject(QUEUE) instanceof LogQueue queue) {
            try {
                queue.written().get(FLUSH_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException | ExecutionException | TimeoutException ignored) {
                // The process must end even if its log cannot be written.
            }
        }
    }

    private static void reportDropped(long lines) {
        LoggerFactory.getLogger(Logging.class)
                .error("dropped {} log lines, because the log's output was blocked or too slow", lines);
    }

    /** Takes over all logging in the process, including that of libraries. May be called again with other settings. */
    public static void install(Log log, OutputStream out) {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        configure(context, log, out);
        RECENT_LINES.attachTo(context);
        SETUP_WARNINGS.attachTo(context);
    }

    /** The warnings that were marked with {@link #SETUP}, oldest first. */
    public static List<String> setupWarnings() {
        return SETUP_WARNINGS.messages();
    }

    /** The most recent log lines at info level or above, oldest first. Always text, regardless of the log format. */
    public static List<String> recentLines() {
        return RECENT_LINES.lines();
    }

    /**
     * Changes a log level at runtime.
     *
     * @param logger the logger's name, {@code root} for all loggers, or empty for Gramme's own
     */
    public static void setLevel(String logger, LogLevel level) {
        String name = logger.isEmpty()
                ? GRAMME_LOGGER
                : logger.equalsIgnoreCase("root") ? org.slf4j.Logger.ROOT_LOGGER_NAME : logger;
        ((LoggerContext) LoggerFactory.getILoggerFactory())
                .getLogger(LoggerNames.translate(name))
                .setLevel(toLogback(level));
    }

    /** Libraries use the configured level too, but never below info, because their debug lines expose traffic. */
    static void configure(LoggerContext context, Log log, OutputStream out) {
        context.reset();
        OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
        appender.setContext(context);
        appender.setName(log.format().text());
        appender.setEncoder(encoder(context, log.format()));
        appender.setOutputStream(new NonClosingStream(out));
        appender.start();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        root.setLevel(toLogback(log.level().compareTo(LogLevel.INFO) > 0 ? LogLevel.INFO : log.level()));
        context.getLogger(GRAMME_LOGGER).setLevel(toLogback(log.level()));
    }

    /** Ignores close, so that the stream outlives its appender and can be reused after reconfiguration. */
    private static final class NonClosingStream extends FilterOutputStream {
        NonClosingStream(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
        }

        @Override
        public void close() throws IOException {
            flush();
        }
    }

    private static Encoder<ILoggingEvent> encoder(LoggerContext context, LogFormat format) {
        if (format == LogFormat.JSON) {
            JsonEncoder json = new JsonEncoder();
            json.setContext(context);
            json.setWithSequenceNumber(false);
            json.setWithContext(false);
            json.setWithNanoseconds(false);
            json.setWithMDC(false);
            json.setWithMarkers(false);
            json.setWithMessage(false);
            json.setWithArguments(false);
            json.setWithFormattedMessage(true);
            json.start();
            return json;
        }
        OneLineLayout layout = new OneLineLayout();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> text = new LayoutWrappingEncoder<>();
        text.setContext(context);
        text.setCharset(StandardCharsets.UTF_8);
        text.setLayout(layout);
        text.start();
        return text;
    }

    private static Level toLogback(LogLevel level) {
        return switch (level) {
            case ERROR -> Level.ERROR;
            case WARN -> Level.WARN;
            case INFO -> Level.INFO;
            case DEBUG -> Level.DEBUG;
            case TRACE -> Level.TRACE;
        };
    }
}
