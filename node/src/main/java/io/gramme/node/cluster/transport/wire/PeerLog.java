package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.transport.Message;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs problems with peers, each kind at most once every ten seconds. Confined to one event loop. */
final class PeerLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.transport");
    private static final long WARNING_INTERVAL_MILLIS = 10_000;

    /** The kinds of problems. The set is closed, which bounds the map. */
    enum Problem {
        BROKEN_STREAM,
        HELLO_REFUSED,
        PLAIN,
        MALFORMED_MESSAGE,
        TOO_LARGE,
        IDLE,
        NOT_READING,
        TOO_MANY_CONNECTIONS
    }

    private record LastWarning(long atMillis, int suppressed) {}

    private final Clock clock;
    private final Map<Problem, LastWarning> lastWarnings = new HashMap<>();

    PeerLog(Clock clock) {
        this.clock = clock;
    }

    void warnTooLarge(String remote, Message message, int limitBytes, boolean isOlderRelease) {
        Key key = message.key();
        warn(
                Problem.TOO_LARGE,
                remote,
                "a message" + (key == null ? "" : " for key " + key.toString().replaceAll("\\p{Cntrl}", "?"))
                        + " was not sent, because it exceeds the peer's limit of " + limitBytes + " bytes; "
                        + (isOlderRelease ? "upgrade the peer, or " : "") + "resolve the key's siblings");
    }

    void warn(Problem problem, String remote, String message) {
        long now = clock.monotonicMillis();
        LastWarning last = lastWarnings.get(problem);
        if (last != null && now - last.atMillis < WARNING_INTERVAL_MILLIS) {
            lastWarnings.put(problem, new LastWarning(last.atMillis, last.suppressed + 1));
            return;
        }
        lastWarnings.put(problem, new LastWarning(now, 0));
        String suffix =
                last != null && last.suppressed > 0 ? " (" + last.suppressed + " similar messages suppressed)" : "";
        LOG.warn("peer {}: {}{}", remote, message, suffix);
    }
}
