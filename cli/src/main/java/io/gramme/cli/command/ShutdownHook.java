package io.gramme.cli.command;

/** Runs an action if the process is terminated, as by Ctrl-C, before this object is closed. */
public final class ShutdownHook implements AutoCloseable {
    private final Thread thread;

    public ShutdownHook(String name, Runnable action) {
        this.thread = new Thread(action, name);
        Runtime.getRuntime().addShutdownHook(thread);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException shuttingDown) {
            // The JVM is shutting down, so the action is already running.
        }
    }
}
