package io.gramme.node.base.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.Marker;

/** Retains the first warnings that are marked with {@link Logging#SETUP}. Thread-safe. */
final class SetupWarnings extends AppenderBase<ILoggingEvent> {
    static final int MAX_WARNINGS = 50;

    private final Set<String> messages = new LinkedHashSet<>();

    void attachTo(LoggerContext loggers) {
        setContext(loggers);
        start();
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(this);
    }

    @Override
    protected synchronized void append(ILoggingEvent event) {
        List<Marker> markers = event.getMarkerList();
        if (markers != null && markers.contains(Logging.SETUP) && messages.size() < MAX_WARNINGS) {
            messages.add(event.getFormattedMessage());
        }
    }

    synchronized List<String> messages() {
        return List.copyOf(messages);
    }
}
