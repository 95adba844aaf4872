package io.gramme.cli.cluster;

import io.gramme.cli.api.Member;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A user-supplied shell command that is run for each node, with placeholders for the node's details. */
record CommandTemplate(String text) {
    static final String PLACEHOLDERS = "{host}, {node}, {id}, {data}, {admin}";

    /** Matches a placeholder, but not a shell variable ({@code ${x}}) or a brace expansion ({@code {a,b}}). */
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\$)\\{([A-Za-z]+)}");

    /** @throws CommandFailure if the command is empty or has an unknown placeholder */
    CommandTemplate {
        if (text.isBlank()) {
            throw CommandFailure.usage("--command is empty; pass a command that restarts a node");
        }
        Matcher placeholders = PLACEHOLDER.matcher(text);
        while (placeholders.find()) {
            if (!PLACEHOLDERS.contains(placeholders.group())) {
                throw CommandFailure.usage("--command: unknown placeholder " + placeholders.group()
                        + "; available placeholders: " + PLACEHOLDERS);
            }
        }
    }

    /** Fills in the placeholders for a member. */
    String expand(Member member) {
        String data = member.dataAddress();
        Map<String, String> values = new LinkedHashMap<>();
        values.put("host", data.substring(0, Math.max(0, data.lastIndexOf(':'))).replaceAll("[\\[\\]]", ""));
        values.put("node", member.name());
        values.put("id", member.id());
        values.put("data", data);
        values.put("admin", member.adminAddress());
        return PLACEHOLDER
                .matcher(text)
                .replaceAll(placeholder -> Matcher.quoteReplacement(
                        ShellQuoting.quoteIfNeeded(values.getOrDefault(placeholder.group(1), ""))));
    }

    /**
     * Runs a command to completion, with an empty stdin.
     *
     * @param output receives each line of output
     * @return the exit code, or -1 if the command was terminated for exceeding {@code timeout}
     */
    static int run(String command, Duration timeout, Consumer<String> output) {
        try {
            Process process = new ProcessBuilder("sh", "-c", command)
                    .redirectErrorStream(true)
                    .start();
            process.getOutputStream().close();
            Thread reader = new Thread(() -> forwardOutput(process, output), "command");
            reader.setDaemon(true);
            reader.start();
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                // Killing only the shell could leave a hung ssh that restarts the node unexpectedly later.
                process.descendants().forEach(ProcessHandle::destroy);
                process.destroy();
                return -1;
            }
            // A background process of the command may keep the output open indefinitely.
            reader.join(TimeUnit.SECONDS.toMillis(1));
            return process.exitValue();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCodes.ERROR, "interrupted");
        }
    }

    private static void forwardOutput(Process process, Consumer<String> output) {
        try (BufferedReader reader =
                new BufferedReader(new InputStreamReader(process.getInputStream(), Charset.defaultCharset()))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                output.accept(line);
            }
        } catch (IOException e) {
            // The process was terminated.
        }
    }
}
