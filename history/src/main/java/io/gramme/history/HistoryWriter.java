package io.gramme.history;

import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes a history for outside checkers, one event per line, as JSON or as Jepsen's EDN. The format is documented in
 * {@code docs/how-to/verify-a-cluster.md}. Thread-safe. A failure to write is thrown by {@link #close}.
 *
 * <p>As Jepsen requires, a process has one operation in flight at most, and none after an unknown outcome. The writer
 * assigns the process numbers accordingly.
 */
public final class HistoryWriter implements Closeable {
    private final @Nullable Writer out;
    private final boolean edn;
    private final BitSet busyProcesses = new BitSet();
    private long index;
    private @Nullable IOException failure;

    /** How an operation ended: it took effect, it did not, or its outcome is unknown. */
    public enum CompletionType {
        OK,
        FAIL,
        INFO
    }

    /** A name from a fixed set: a keyword in EDN and a string in JSON. */
    public record Keyword(String name) {}

    /** A 64-bit number. JSON gets a string, because many parsers would round it. */
    public record ExactLong(long number) {}

    /** An operation in flight. */
    public record Invocation(int process, Map<String, Object> fields) {}

    HistoryWriter(@Nullable Writer out, boolean edn) {
        this.out = out;
        this.edn = edn;
    }

    /** Creates or replaces a file. It gets EDN if its name ends in {@code .edn}, and otherwise JSON lines. */
    public static HistoryWriter open(Path file) throws IOException {
        boolean edn = file.toString().toLowerCase(Locale.ROOT).endsWith(".edn");
        return new HistoryWriter(Files.newBufferedWriter(file), edn);
    }

    /** Returns a writer that discards all events. */
    public static HistoryWriter discarding() {
        return new HistoryWriter(null, false);
    }

    /**
     * Writes the start of an operation.
     *
     * @param details strings, numbers, lists, {@link Keyword} and {@link ExactLong} values, in a map with a fixed order
     */
    public synchronized Invocation invoke(
            String function, String key, String client, Map<String, Object> details, long time) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("client", client);
        fields.put("f", new Keyword(function));
        fields.put("key", key);
        fields.putAll(details);
        Invocation invocation = new Invocation(busyProcesses.nextClearBit(0), fields);
        busyProcesses.set(invocation.process());
        write("invoke", invocation, Map.of(), time);
        return invocation;
    }

    /** Writes the end of an operation, with the details of its start and those of its result. */
    public synchronized void complete(
            Invocation invocation, CompletionType type, Map<String, Object> result, long time) {
        busyProcesses.set(invocation.process(), type == CompletionType.INFO);
        write(type.name().toLowerCase(Locale.ROOT), invocation, result, time);
    }

    private void write(String type, Invocation invocation, Map<String, Object> result, long time) {
        if (out == null || failure != null) {
            return;
        }
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("index", index++);
        event.put("time", time);
        event.put("type", new Keyword(type));
        event.put("process", invocation.process());
        event.putAll(invocation.fields());
        event.putAll(result);
        StringJoiner line = new StringJoiner(edn ? ", " : ",", "{", "}\n");
        event.forEach((name, value) -> line.add((edn ? ":" + name + " " : quote(name) + ":") + format(value)));
        try {
            out.write(line.toString());
        } catch (IOException e) {
            failure = e;
        }
    }

    private String format(Object value) {
        if (value instanceof Keyword keyword) {
            return edn ? ":" + keyword.name() : quote(keyword.name());
        }
        if (value instanceof ExactLong exact) {
            return edn ? Long.toString(exact.number()) : quote(Long.toString(exact.number()));
        }
        if (value instanceof List<?> list) {
            return list.stream().map(this::format).collect(Collectors.joining(edn ? " " : ",", "[", "]"));
        }
        return value instanceof Number ? value.toString() : quote(value.toString());
    }

    /** Returns a string literal in ASCII that is valid in both formats and safe to print. */
    public static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~') {
                quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                quoted.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        return quoted.append('"').toString();
    }

    @Override
    public synchronized void close() throws IOException {
        if (out != null) {
            out.close();
        }
        if (failure != null) {
            throw failure;
        }
    }
}
