package io.gramme.cli;

import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A script for real nodes in the format of {@link GoldenScript}, but {@link Masked}: {@code $ gramme ...}, its output
 * and its exit code. Documents are compared by their fields and types. After a line {@code % varies}, only the first
 * line of a table is compared, and a document is only checked for fields that the reference omits. {@code {dir}} stands
 * for a directory of the test, and {@code {base}} for the first port.
 */
final class RealScript {
    private static final String VARIES = "% varies";

    private final RealNodes nodes;
    private final StringBuilder played = new StringBuilder();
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
                List<String> before = new ArrayList<>();
                while (i + 1 < lines.size() && !isStart(lines.get(i + 1))) {
                    before.add(lines.get(++i));
                }
                script.run(line, before, varies);
            } else {
                script.played.append(line).append('\n');
            }
            varies = line.equals(VARIES);
        }
        return script;
    }

    private static boolean isStart(String line) {
        return line.startsWith("$ ") || line.startsWith("% ");
    }

    private void run(String line, List<String> before, boolean varies) throws IOException {
        String expanded = line.substring(2)
                .replace("{dir}", nodes.directory().toString())
                .replace("{base}", Integer.toString(nodes.basePort()));
        expanded = nodes.withActualPorts(expanded);
        List<String> args = ShellWords.of(expanded);
        args.remove(0);
        InProcess.Ran ran = InProcess.run(args);
        played.append(line).append('\n');
        collect(line, ran.out());
        String normalized = nodes.normalize(ran.out());
        String masked =
                normalized.startsWith("{") ? fitting(Masked.json(normalized), before, varies) : Masked.text(normalized);
        if (varies && !normalized.startsWith("{")) {
            masked = masked.lines().findFirst().orElse("") + "\n...\n";
        }
        played.append(masked).append(masked.isEmpty() || masked.endsWith("\n") ? "" : "\n");
        if (!varies) {
            Masked.text(nodes.normalize(ran.err()))
                    .lines()
                    // This note depends on the user who runs the test.
                    .filter(message -> !message.startsWith("user root"))
                    .forEach(
                            errLine -> played.append("stderr: ").append(errLine).append('\n'));
        }
        played.append("exit: ").append(ran.code()).append("\n\n");
    }

    private void collect(String line, String out) throws IOException {
        if (!line.contains(" -o json") || !out.startsWith("{")) {
            return;
        }
        Map<String, TreeSet<String>> known =
                shapes.computeIfAbsent(GoldenDocument.command(line), any -> new TreeMap<>());
        fields(out)
                .forEach((field, types) ->
                        known.computeIfAbsent(field, any -> new TreeSet<>()).addAll(types));
    }

    /** Returns the previous output if the new output adds no field or type, or is allowed to vary. */
    private static String fitting(String masked, List<String> before, boolean varies) throws IOException {
        String previous = String.join(
                "\n",
                before.stream()
                        .takeWhile(text -> !text.startsWith("exit: ") && !text.startsWith("stderr: "))
                        .toList());
        Map<String, TreeSet<String>> known = fields(previous);
        boolean fits = fields(masked).entrySet().stream()
                .allMatch(field ->
                        known.getOrDefault(field.getKey(), new TreeSet<>()).containsAll(field.getValue()));
        return fits || (varies && !known.isEmpty()) ? previous + "\n" : masked;
    }

    private static Map<String, TreeSet<String>> fields(String text) throws IOException {
        Map<String, TreeSet<String>> fields = new TreeMap<>();
        if (text.startsWith("{")) {
            for (String one : text.startsWith("{\"") ? text.lines().toList() : List.of(text)) {
                GoldenDocument.collect("", Json.read(one), fields);
            }
        }
        return fields;
    }

    /** Returns the script with the output of this run. */
    String text() {
        return played.toString().stripTrailing() + "\n";
    }

    /** Returns the fields of the documents that each command printed. */
    Map<String, Map<String, TreeSet<String>>> shapes() {
        return shapes;
    }
}
