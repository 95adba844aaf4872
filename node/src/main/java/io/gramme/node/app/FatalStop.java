package io.gramme.node.app;

import io.gramme.node.base.logging.Logging;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the process after a fatal error. Callable from any thread. */
final class FatalStop {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme");
    private static final int EXIT_FATAL = 1;

    private FatalStop() {}

    /** Halts even if the error cannot be logged for lack of memory or descriptors. */
    static void halt(String message, Throwable cause) {
        try {
            LOG.error("stopping immediately: {}", OpenFiles.current().explain(message), cause);
            Logging.flush();
        } finally {
            Runtime.getRuntime().halt(EXIT_FATAL);
        }
    }
}
