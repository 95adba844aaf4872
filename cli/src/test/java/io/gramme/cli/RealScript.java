package io.gramme.cli;

import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A script for real nodes in the format of {@link GoldenScript}, but {@link OutputMasking}: {@code $ gramme ...}, its
 * output and its exit code. Documents are compared by their fields and types. After a line {@code % varies}, only the
 * first line of a table is compared, and a document is only checked for fields that the reference omits. {@code {dir}}
 * stands for a directory of the test, and {@code {base}} for the first port.
 */
final class RealScript {
    private static final String VARIES = "% varies";

    private final RealNodes nodes;
    private final StringBuilder transcript = new StringBuilder();
    private final Map<String, Map<String, TreeSet<String>>> shapes = new TreeMap<>();

    private RealScript(RealNodes nodes) {
        this.nodes = nodes;
    }

    static RealScript play(RealNodes nodes, List<String> lines) throws IOException {
        RealScript script = new RealScript(nodes);
        boolean varies = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith("$ ")) {
                List<String> previousLines = new ArrayList<>();
                while (i + 1 < lines.size() && !startsEntry(lines.get(i + 1))) {
                    previousLines.add(lines.get(++i));
                }
                script.run(line, previousLines, varies);
            } else {
                script.transcript.append(line).append('\n');
            }
            varies = line.equals(VARIES);
        }
        return script;
    }

    private static boolean startsEntry(String line) {
        return line.startsWith("$ ") || line.startsWith("% ");
    }

    private void run(String line, List<String> previousLines, boolean varies) throws IOException {
        String expanded = line.substring(2)
                .replace("{dir}", nodes.directory().toString())
                .replace("{base}", Integer.toString(nodes.basePort()));
        expanded = nodes.withActualPorts(expanded);
        List<String> args = ShellWords.of(expanded);
        args.remove(0);
        InProcessCli.Result result = InProcessCli.run(args);
        transcript.append(line).append('\n');
        recordFields(line, result.out());
        String normalized = nodes.normalize(result.out());
        String masked = normalized.startsWith("{")
                ? previousIfCompatible(OutputMasking.json(normalized), previousLines, varies)
                : OutputMasking.text(normalized);
        if (varies && !normalized.startsWith("{")) {
            masked = masked.lines().findFirst().orElse("") + "\n...\n";
        }
        transcript.append(masked).append(masked.isEmpty() || masked.endsWith("\n") ? "" : "\n");
        if (!varies) {
            OutputMasking.text(nodes.normalize(result.err()))
                    .lines()
                    // This note depends on the user who runs the test.
                    .filter(message -> !message.startsWith("user root"))
                    .forEach(errLine ->
                            transcript.append("stderr: ").append(errLine).append('\n'));
        }
        transcript.append("exit: ").append(result.code()).append("\n\n");
    }

    private void recordFields(String line, String out) throws IOException {
        if (!line.contains(" -o json") || !out.startsWith("{")) {
            return;
        }
        Map<String, TreeSet<String>> knownFields =
                shapes.computeIfAbsent(GoldenDocument.commandName(line), any -> new TreeMap<>());
        fields(out)
                .forEach((field, types) -> knownFields
                        .computeIfAbsent(field, any -> new TreeSet<>())
                        .addAll(types));
    }

    /** Returns the previous output if the new output adds no field or type, or is allowed to vary. */
    private static String previousIfCompatible(String masked, List<String> previousLines, boolean varies)
            throws IOException {
        String previous = String.join(
                "\n",
                previousLines.stream()
                        .takeWhile(text -> !text.startsWith("exit: ") && !text.startsWith("stderr: "))
                        .toList());
        Map<String, TreeSet<String>> knownFields = fields(previous);
        boolean compatible = fields(masked).entrySet().stream()
                .allMatch(field -> knownFields
                        .getOrDefault(field.getKey(), new TreeSet<>())
                        .containsAll(field.getValue()));
        return compatible || (varies && !knownFields.isEmpty()) ? previous + "\n" : masked;
    }

    private static Map<String, TreeSet<String>> fields(String text) throws IOException {
        Map<String, TreeSet<String>> fields = new TreeMap<>();
        if (text.startsWith("{")) {
            for (String document : text.startsWith("{\"") ? text.lines().toList() : List.of(text)) {
                GoldenDocument.collectFields("", Json.read(document), fields);
            }
        }
        return fields;
    }

    /** Returns the script with the output of this run. */
    String text() {
        return transcript.toString().stripTrailing() + "\n";
    }

    /** Returns the fields of the documents that each command printed. */
    Map<String, Map<String, TreeSet<String>>> shapes() {
        return shapes;
    }
}
