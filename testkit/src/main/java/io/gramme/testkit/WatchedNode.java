package io.gramme.testkit;

import io.gramme.node.app.Main;
import java.io.IOException;

/**
 * Runs a node's {@code Main} and halts it when the test ends. The test JVM holds the other end of this process's
 * standard input, which closes however that JVM exits. A node that is paused at that moment halts when it is resumed.
 */
final class WatchedNode {
    private static final int EXIT_ORPHANED = 3;

    private WatchedNode() {}

    public static void main(String[] arguments) throws InterruptedException {
        Thread watchdog = new Thread(WatchedNode::haltWhenStdinCloses, "testkit-parent-watch");
        watchdog.setDaemon(true);
        watchdog.start();
        Main.main(arguments);
    }

    private static void haltWhenStdinCloses() {
        try {
            while (System.in.read() >= 0) {
                // Nothing is ever written; only the end of the stream matters.
            }
        } catch (IOException e) {
            // Equivalent to the end of the stream.
        }
        Runtime.getRuntime().halt(EXIT_ORPHANED);
    }
}
