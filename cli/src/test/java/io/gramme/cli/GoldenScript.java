package io.gramme.cli;

import io.gramme.cli.command.CliDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A golden script: a node's responses, commands, and their expected output. {@link #play} runs it and renders the
 * result in the same format, for comparison as text. A line such as {@code > GET /v1/buckets 200 Name: value | Name:
 * value} defines a response, and the following lines are its body. A line such as {@code $ gramme bucket list} is a
 * command, followed by its expected output and exit code. {@code 127.0.0.1:00000} stands for the node's address,
 * {@code {dir}} for the CLI's directory, and {@code {backup}} for the options that name a small backup.
 */
final class GoldenScript {
    static final String ADDRESS = "127.0.0.1:00000";
    private static final String DIRECTORY = "{dir}";
    private static final String BACKUP = " {backup}";

    private final StringBuilder transcript = new StringBuilder();
    private final List<String> commands = new ArrayList<>();

    private GoldenScript() {}

    static GoldenScript play(List<String> lines) throws IOException {
        GoldenScript script = new GoldenScript();
        try (FakeNode node = new FakeNode()) {
            int i = 0;
            while (i < lines.size()) {
                String line = lines.get(i++);
                if (line.startsWith("> ")) {
                    i = script.stubResponse(node, lines, i);
                } else if (line.startsWith("$ ")) {
                    script.run(node, line);
                    while (i < lines.size() && !startsEntry(lines.get(i))) {
                        i++;
                    }
                } else {
                    script.transcript.append(line).append('\n');
                }
            }
        }
        return script;
    }

    private static boolean startsEntry(String line) {
        return line.startsWith("> ") || line.startsWith("$ ");
    }

    private int stubResponse(FakeNode node, List<String> lines, int bodyStart) {
        String responseLine = lines.get(bodyStart - 1);
        transcript.append(responseLine).append('\n');
        StringBuilder body = new StringBuilder();
        int i = bodyStart;
        while (i < lines.size() && !startsEntry(lines.get(i))) {
            body.append(lines.get(i)).append('\n');
            transcript.append(lines.get(i)).append('\n');
            i++;
        }
        String[] parts = responseLine.substring(2).split(" ", 4);
        Map<String, String> headers = new TreeMap<>();
        if (parts.length > 3) {
            for (String header : parts[3].split(" \\| ", -1)) {
                headers.put(header.substring(0, header.indexOf(": ")), header.substring(header.indexOf(": ") + 2));
            }
        }
        int status = Integer.parseInt(parts[2]);
        String text = body.toString()
                .replace(ADDRESS, node.address())
                .replace(DIRECTORY, CliDirectory.directory().toString());
        String lineEnd = "application/x-ndjson".equals(headers.get("Content-Type")) ? "\n" : "";
        node.on(parts[0] + " " + parts[1], status, headers, status == 204 ? "" : text.stripTrailing() + lineEnd);
        return i;
    }

    private void run(FakeNode node, String line) throws IOException {
        String backup = line.contains(BACKUP) ? WrittenBackup.sample().options() : BACKUP;
        List<String> args = ShellWords.of(
                line.substring(2).replace(BACKUP, backup).replace("--admin " + ADDRESS, "--admin " + node.address()));
        args.remove(0);
        args.replaceAll(word -> word.replace(DIRECTORY, CliDirectory.directory().toString()));
        commands.add(String.join(" ", args));
        node.requests.clear();
        if (args.stream().noneMatch(word -> word.equals("-e"))) {
            args.addAll(args.contains("--") ? args.indexOf("--") : args.size(), List.of("-e", node.address()));
        }
        InProcessCli.Result result = InProcessCli.run(args);
        transcript.append(line).append('\n');
        recordStdout(node, maskDirectory(result.out().replace(backup, BACKUP)));
        // The SDK's requests vary with timing: they carry the remaining timeout, and slow ones are repeated.
        boolean usesSdk = line.startsWith("$ gramme lock run ");
        for (FakeNode.Request request : node.requests) {
            if (!usesSdk && !request.line().startsWith("GET ")) {
                transcript.append("sent: ").append(request.line());
                transcript
                        .append(request.body().isEmpty() ? "" : " " + maskDirectory(request.body()))
                        .append('\n');
            }
        }
        recordStderr(node, maskDirectory(result.err().replace(backup, BACKUP)));
        transcript.append("exit: ").append(result.code()).append("\n\n");
    }

    /** Also drops the random digits from the directory of the small backup. */
    private static String maskDirectory(String text) {
        return text.replaceAll(Pattern.quote(CliDirectory.directory() + "/") + "(backup[0-9]+/)?", DIRECTORY + "/");
    }

    private void recordStdout(FakeNode node, String out) {
        String text = out.replace(node.address(), ADDRESS);
        transcript.append(text).append(text.isEmpty() || text.endsWith("\n") ? "" : "\n");
    }

    private void recordStderr(FakeNode node, String err) {
        err.replace(node.address(), ADDRESS)
                .lines()
                .forEach(line -> transcript.append("stderr: ").append(line).append('\n'));
    }

    /** Returns the script with the output of this run. */
    String transcript() {
        return transcript.toString().stripTrailing() + "\n";
    }

    /** Returns the commands, without the leading "gramme". */
    List<String> commands() {
        return commands;
    }
}
