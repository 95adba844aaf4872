package io.gramme.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.common.text.Redaction;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/** Writes a command's output: data to stdout in the selected format, and everything else to stderr. */
public final class Console {
    /** The output formats. */
    public enum Format {
        table,
        json,
        yaml,
        ndjson
    }

    /** The global options that affect output. */
    public record Options(Format format, boolean quiet, boolean verbose, boolean noColor) {}

    private final PrintStream out;
    private final PrintStream err;
    private final Supplier<Options> options;
    private boolean hasProgressLine;

    /** @param options a supplier, because the console exists before the command line has been parsed */
    public Console(PrintStream out, PrintStream err, Supplier<Options> options) {
        this.out = out;
        this.err = err;
        this.options = options;
    }

    public PrintStream out() {
        return out;
    }

    public PrintStream err() {
        return err;
    }

    public boolean isVerbose() {
        return options.get().verbose();
    }

    public boolean isTable() {
        return options.get().format() == Format.table;
    }

    /** Writes a document in the selected format; {@code text} supplies the table format. */
    public void document(JsonNode json, Supplier<String> text) {
        switch (options.get().format()) {
            case table -> out.print(text.get());
            case json -> out.println(Json.pretty(json));
            case yaml -> out.print(yaml(json));
            case ndjson -> rows(json).forEachRemaining(row -> out.println(Json.compact(row)));
        }
        out.flush();
    }

    private static String yaml(JsonNode json) {
        DumperOptions style = new DumperOptions();
        style.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        return new Yaml(style).dump(Json.toJavaValue(json));
    }

    /** Writes one document of a stream: a line of JSON, or a YAML document. */
    public void event(JsonNode json) {
        if (options.get().format() == Format.yaml) {
            out.print("---\n" + yaml(json));
        } else {
            out.println(Json.compact(json));
        }
        out.flush();
    }

    /** The NDJSON lines: the items of an array or of an object's only array, or else the document itself. */
    private static Iterator<JsonNode> rows(JsonNode json) {
        if (json.isArray()) {
            return json.elements();
        }
        List<JsonNode> arrays = new ArrayList<>();
        json.forEach(field -> {
            if (field.isArray()) {
                arrays.add(field);
            }
        });
        return arrays.size() == 1 ? arrays.get(0).elements() : List.of(json).iterator();
    }

    /** Writes bytes unchanged. On a terminal, adds a final newline if it is missing. */
    public void raw(byte[] bytes) {
        out.write(bytes, 0, bytes.length);
        boolean endsWithNewline = bytes.length > 0 && bytes[bytes.length - 1] == '\n';
        if (isTerminal() && !endsWithNewline) {
            out.println();
        }
        out.flush();
    }

    /** Writes a line of data to stdout. */
    public void line(String text) {
        out.println(text);
        out.flush();
    }

    /** Reports the success of a command that has no data: as a note in table format, otherwise as a document. */
    public void reportSuccess(String text) {
        if (isTable()) {
            note(text);
        } else {
            document(Json.object().put("done", text), () -> "");
        }
    }

    /** Writes an informational message, unless {@code --quiet} is set. */
    public void note(String text) {
        if (!options.get().quiet()) {
            printMessage(text);
        }
    }

    /** Writes a message to stderr unchanged, even with {@code --quiet}. */
    public void error(String text) {
        printMessage(text);
    }

    /** Writes a message only with {@code --verbose}. */
    public void detail(String text) {
        if (isVerbose()) {
            printMessage(text);
        }
    }

    /** Suggests the next step. */
    public void suggestNext(String text) {
        note(dim("next: " + text));
    }

    public void warn(String text) {
        printMessage(coloured(isErrColoured(), "33", "! ") + text);
    }

    /** Reports a failure. Prints nothing if the reader of stdout closed the pipe. */
    public void fail(CommandFailure failure) {
        if (failure.exitCode() == ExitCodes.BROKEN_PIPE) {
            return;
        }
        printMessage(
                coloured(isErrColoured(), "31", "gramme: ") + Redaction.redact(String.valueOf(failure.getMessage())));
        if (failure.nextStep() != null) {
            suggestNext(Redaction.redact(failure.nextStep()));
        }
    }

    private synchronized void printMessage(String text) {
        clearProgress();
        err.println(text);
    }

    /** Whether stderr is a terminal and {@code --quiet} is not set. */
    boolean drawsProgress() {
        return !options.get().quiet() && Boolean.getBoolean("gramme.errTerminal");
    }

    /** Replaces the last line of the terminal. Wrapping is off meanwhile, because a wrapped line cannot be replaced. */
    synchronized void drawProgress(String line) {
        hasProgressLine = true;
        err.print("\r\u001b[K\u001b[?7l" + line + "\u001b[?7h");
        err.flush();
    }

    synchronized void clearProgress() {
        if (hasProgressLine) {
            hasProgressLine = false;
            err.print("\r\u001b[K");
            err.flush();
        }
    }

    public String green(String text) {
        return coloured(isColoured(), "32", text);
    }

    public String bold(String text) {
        return coloured(isColoured(), "1", text);
    }

    private String dim(String text) {
        return coloured(isErrColoured(), "2", text);
    }

    /** Whether stdout is a terminal, as detected by the start script. */
    public static boolean isTerminal() {
        return Boolean.getBoolean("gramme.terminal");
    }

    /** False if {@code --no-color} or {@code NO_COLOR} is set. */
    private boolean isColourAllowed() {
        String noColor = System.getenv("NO_COLOR");
        return !options.get().noColor() && (noColor == null || noColor.isEmpty());
    }

    private boolean isColoured() {
        return isColourAllowed() && isTerminal();
    }

    private boolean isErrColoured() {
        return isColourAllowed() && Boolean.getBoolean("gramme.errTerminal");
    }

    private static String coloured(boolean enabled, String code, String text) {
        return enabled ? "\u001b[" + code + "m" + text + "\u001b[0m" : text;
    }
}
