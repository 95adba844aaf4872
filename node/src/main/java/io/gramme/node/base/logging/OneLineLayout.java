package io.gramme.node.base.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.LayoutBase;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * Formats each event as one line: UTC time, level, class, message, {@code key=value} pairs, and any exception with its
 * causes and innermost frames. Control characters are escaped, so client input cannot forge a line.
 */
final class OneLineLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final int MAX_FRAMES = 12;
    private static final int MAX_CAUSES = 4;

    @Override
    public String doLayout(ILoggingEvent event) {
        StringBuilder line = new StringBuilder(160);
        TIME_FORMAT.formatTo(Instant.ofEpochMilli(event.getTimeStamp()), line);
        line.append(' ').append(String.format(Locale.ROOT, "%-5s", event.getLevel()));
        String logger = event.getLoggerName();
        line.append(' ')
                .append(logger, logger.lastIndexOf('.') + 1, logger.length())
                .append(": ");
        escape(line, String.valueOf(event.getFormattedMessage()));
        appendPairs(line, event.getKeyValuePairs());
        IThrowableProxy throwable = event.getThrowableProxy();
        for (int depth = 0; throwable != null && depth < MAX_CAUSES; depth++) {
            line.append(depth == 0 ? " | " : " | caused by ");
            appendThrowable(line, throwable);
            throwable = throwable.getCause();
        }
        return line.append('\n').toString();
    }

    private static void appendPairs(StringBuilder line, @Nullable List<KeyValuePair> pairs) {
        if (pairs != null) {
            for (KeyValuePair pair : pairs) {
                line.append(' ').append(pair.key).append('=');
                escape(line, String.valueOf(pair.value));
            }
        }
    }

    private static void appendThrowable(StringBuilder line, IThrowableProxy throwable) {
        line.append(throwable.getClassName());
        if (throwable.getMessage() != null) {
            line.append(": ");
            escape(line, throwable.getMessage());
        }
        StackTraceElementProxy[] frames = throwable.getStackTraceElementProxyArray();
        for (int i = 0; frames != null && i < Math.min(frames.length, MAX_FRAMES); i++) {
            StackTraceElement frame = frames[i].getStackTraceElement();
            line.append(i == 0 ? " at " : " < ");
            line.append(frame.getClassName().substring(frame.getClassName().lastIndexOf('.') + 1));
            line.append('.').append(frame.getMethodName()).append(':').append(frame.getLineNumber());
        }
    }

    private static void escape(StringBuilder line, String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\n') {
                line.append("\\n");
            } else if (Character.isISOControl(c) || c == '\u2028' || c == '\u2029') {
                line.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                line.append(c);
            }
        }
    }
}
