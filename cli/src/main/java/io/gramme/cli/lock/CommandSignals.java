package io.gramme.cli.lock;

import io.gramme.cli.output.Console;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jline.utils.Signals;

/** Until it is closed, keeps the signals that are meant for the command from ending the CLI. */
final class CommandSignals implements AutoCloseable {
    private final Console console;
    private final Map<String, Object> previousHandlers = new HashMap<>();
    private final CompletableFuture<Process> command = new CompletableFuture<>();

    CommandSignals(Console console) {
        this.console = console;
        for (String signal : List.of("USR1", "USR2")) {
            handle(signal, () -> command.thenAccept(process -> send(signal, process)));
        }
        // A terminal sends Ctrl-C to the command as well, which decides whether to exit.
        if (Stream.of("gramme.inTerminal", "gramme.terminal", "gramme.errTerminal")
                .anyMatch(Boolean::getBoolean)) {
            handle("INT", () -> {});
        }
    }

    /** Also sends the signals that arrived while the command was starting. */
    void forwardTo(Process process) {
        command.complete(process);
    }

    private void handle(String signal, Runnable handler) {
        Object previous = Signals.register(signal, handler);
        if (previous != null) {
            previousHandlers.put(signal, previous);
        }
    }

    /** Java itself can send only SIGTERM and SIGKILL. */
    private void send(String signal, Process process) {
        try {
            if (process.isAlive()) {
                new ProcessBuilder("/bin/sh", "-c", "kill -s " + signal + " " + process.pid())
                        .redirectError(Redirect.INHERIT)
                        .start();
            }
        } catch (IOException e) {
            console.warn("could not forward SIG" + signal + " to the command: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        previousHandlers.forEach(Signals::unregister);
    }
}
