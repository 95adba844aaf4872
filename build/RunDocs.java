import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tests the examples in documents. Runs each line that starts with {@code $} in a {@code console} code block, in a
 * temporary directory, and compares its output with the lines that follow it.
 *
 * <pre>java build/RunDocs.java [--cluster | --machines] [--write] [--base-port 7070] [--gramme PATH] FILE.md ...</pre>
 *
 * <ul>
 *   <li>{@code --cluster} starts a local cluster before the first file.
 *   <li>{@code --machines} simulates a cluster of three machines on loopback addresses, each with its own home
 *       directory. Documents call them 10.0.0.1 and so on, and may add further ones. {@code gramme join AQSb...} stands
 *       for the join command that was printed last.
 *   <li>{@code --write} writes the actual output into the files instead of comparing it.
 * </ul>
 *
 * <p>The comparison ignores numbers and their units, long tokens and column widths. A line {@code ...} matches any
 * lines, and a final {@code ...} the rest of its line. Commands must exit with 0. Comments give further instructions:
 *
 * <ul>
 *   <li>{@code <!-- output varies -->}: the next block is run but not compared.
 *   <li>{@code <!-- exit N -->}: the last command of the next block must exit with N.
 *   <li>{@code <!-- on machine N -->}, {@code <!-- on each machine -->}: the next block runs there, instead of on the
 *       first machine. The former also applies to a hidden command.
 *   <li>{@code <!-- run: COMMAND -->} runs a command that readers do not see.
 *   <li>{@code <!-- await: COMMAND -->} repeats such a command until it succeeds.
 *   <li>{@code <!-- kill N -->} kills the node of a machine.
 * </ul>
 *
 * <p>Nodes and backup agents that are left running are stopped at the end.
 */
public final class RunDocs {
    private static final long COMMAND_TIMEOUT_SECONDS = 180;
    private static final List<String> MACHINES = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:7([0-9])7([0-2])");
    private static final Pattern HIDDEN_STEP = Pattern.compile("<!-- (run:|await:|kill) (.+) -->");
    private static final Pattern JOIN = Pattern.compile("gramme join [A-Za-z0-9_-]{100,}");
    private static final String DOCUMENTED_JOIN = "gramme join AQSb...";

    private final Path folder;
    private final int basePort;
    private final boolean write;
    private boolean machines;
    private String lastJoin = DOCUMENTED_JOIN;
    private int commandCount;
    private final List<String> failures = new ArrayList<>();

    private RunDocs(int basePort, boolean write, Path gramme) throws IOException {
        this.basePort = basePort;
        this.write = write;
        this.folder = Files.createTempDirectory("gramme-docs");
        Path launcher = folder.resolve("gramme");
        Files.writeString(launcher, "#!/bin/sh\nexec " + gramme.toAbsolutePath() + " \"$@\"\n");
        launcher.toFile().setExecutable(true);
    }

    public static void main(String[] arguments) throws Exception {
        List<String> rest = new ArrayList<>(List.of(arguments));
        boolean cluster = rest.remove("--cluster");
        boolean machines = rest.remove("--machines");
        boolean write = rest.remove("--write");
        String port = takeOption(rest, "--base-port", "");
        Path gramme = Path.of(takeOption(rest, "--gramme", "gramme"));
        RunDocs run = new RunDocs(port.isEmpty() ? findFreeBasePort() : Integer.parseInt(port), write, gramme);
        try {
            if (cluster) {
                CommandResult up = run.run("./gramme local up");
                if (up.code != 0) {
                    throw new IOException("could not start a cluster for the examples:\n" + up.text);
                }
            }
            if (machines) {
                run.joinMachines();
            }
            for (String file : rest) {
                run.runFile(Path.of(file));
            }
        } finally {
            run.cleanUp();
        }
        run.failures.forEach(System.err::println);
        System.out.println(run.commandCount + " commands in " + rest.size() + " documents run, "
                + run.failures.size() + " failures");
        System.exit(run.failures.isEmpty() ? 0 : 1);
    }

    /** Runs {@code gramme init} on the first machine, and the two join commands that it prints on the others. */
    private void joinMachines() throws IOException, InterruptedException {
        machines = true;
        CommandResult init = run("gramme init " + String.join(" ", MACHINES) + " --name shop --base-port " + basePort);
        List<String> joins = init.text
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("gramme join "))
                .toList();
        if (init.code != 0 || joins.size() != MACHINES.size() - 1) {
            throw new IOException("could not initialize the machines for the examples:\n" + init.text);
        }
        // The cluster bootstraps only after the third machine has joined.
        for (int i = 1; i < MACHINES.size(); i++) {
            CommandResult joined = run(joins.get(i - 1), i);
            if (joined.code != 0) {
                throw new IOException("machine " + (i + 1) + " did not join:\n" + joined.text);
            }
        }
    }

    private static String takeOption(List<String> arguments, String option, String defaultValue) {
        int at = arguments.indexOf(option);
        if (at < 0) {
            return defaultValue;
        }
        arguments.remove(at);
        return arguments.remove(at);
    }

    private static int findFreeBasePort() {
        for (int basePort = 7070; basePort < 30_000; basePort += 1000) {
            boolean free = true;
            for (int port = basePort; port < basePort + 400; port += 100) {
                try (ServerSocket data = new ServerSocket(port);
                        ServerSocket admin = new ServerSocket(port + 1);
                        ServerSocket peers = new ServerSocket(port + 2)) {
                    free &= data.isBound() && admin.isBound() && peers.isBound();
                } catch (IOException inUse) {
                    free = false;
                }
            }
            if (free) {
                return basePort;
            }
        }
        throw new IllegalStateException("no free block of ports");
    }

    private void runFile(Path file) throws Exception {
        List<String> lines = Files.readAllLines(file);
        List<String> rewritten = new ArrayList<>();
        boolean varies = false;
        List<Integer> targets = List.of(0);
        int exit = 0;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            rewritten.add(line);
            String where = file + ":" + (i + 1);
            Matcher hidden = HIDDEN_STEP.matcher(line);
            if (hidden.matches()) {
                runHidden(where, hidden.group(1), hidden.group(2), targets.get(0));
                targets = List.of(0);
            } else if (line.startsWith("<!-- output varies")) {
                varies = true;
            } else if (line.startsWith("<!-- on each machine")) {
                targets = List.of(1, 2, 0);
            } else if (line.startsWith("<!-- on machine ")) {
                targets = List.of(numberIn(line) - 1);
            } else if (line.startsWith("<!-- exit ")) {
                exit = numberIn(line);
            } else if (line.equals("```console")) {
                int end = i + 1;
                while (!lines.get(end).equals("```")) {
                    end++;
                }
                List<String> recorded = List.of();
                for (int machine : targets) {
                    recorded = runBlock(where, lines.subList(i + 1, end), varies, new BlockOptions(exit, machine));
                }
                rewritten.addAll(recorded);
                rewritten.add("```");
                i = end;
                varies = false;
                targets = List.of(0);
                exit = 0;
            }
        }
        if (write) {
            Files.write(file, rewritten);
        }
    }

    private static int numberIn(String line) {
        return Integer.parseInt(line.replaceAll("[^0-9]", ""));
    }

    private void runHidden(String where, String kind, String argument, int machine) throws Exception {
        CommandResult result = switch (kind) {
            case "kill" -> run("kill -KILL $(cut -d ' ' -f 1 ~/.gramme/node/pid)", numberIn(argument) - 1);
            case "await:" -> run("until " + argument + "; do sleep 1; done", machine);
            default -> run(argument, machine);
        };
        if (result.code != 0) {
            failures.add(where + ": '" + kind + " " + argument + "' exited with " + result.code + ":\n" + result.text);
        }
    }

    /**
     * The options for running a code block.
     *
     * @param exit the expected exit code of the last command
     * @param machine the index of the machine, starting at 0
     */
    private record BlockOptions(int exit, int machine) {}

    private List<String> runBlock(String where, List<String> lines, boolean varies, BlockOptions options)
            throws Exception {
        List<String> rewritten = new ArrayList<>();
        int i = 0;
        while (i < lines.size()) {
            String command = lines.get(i++);
            List<String> expected = new ArrayList<>();
            while (i < lines.size() && !lines.get(i).startsWith("$ ")) {
                expected.add(lines.get(i++));
            }
            rewritten.add(command);
            CommandResult result = run(command.substring(2), options.machine);
            commandCount++;
            boolean last = i >= lines.size();
            if (result.code != (last ? options.exit : 0)) {
                failures.add(where + ": '" + command + "' exited with " + result.code + ":\n" + result.text);
            }
            List<String> actual = result.text.lines().map(this::withDocumentedPaths).toList();
            if (write && expected.stream().noneMatch(line -> line.equals("...") || line.endsWith(" ..."))) {
                rewritten.addAll(actual);
            } else {
                rewritten.addAll(expected);
            }
            if (!write && !varies && !outputMatches(expected, actual)) {
                failures.add(where + ": '" + command + "' printed\n  " + String.join("\n  ", actual)
                        + "\ninstead of\n  " + String.join("\n  ", expected));
            }
        }
        return rewritten;
    }

    /** Replaces the actual directories, addresses and join codes with those that the documents show. */
    private String withDocumentedPaths(String line) {
        String text = line.replaceAll(Pattern.quote(folder.toString()) + "(/machine[0-9]+)?", "~");
        text = JOIN.matcher(text).replaceAll(DOCUMENTED_JOIN);
        if (machines) {
            for (int port = 0; port < 3; port++) {
                text = text.replace(":" + (basePort + port), ":707" + port);
            }
            return text.replace("127.0.0.", "10.0.0.");
        }
        for (int node = 9; node >= 0; node--) {
            for (int port = 0; port < 3; port++) {
                text = text.replace("127.0.0.1:" + (basePort + 100 * node + port), "127.0.0.1:7" + node + "7" + port);
            }
        }
        return text;
    }

    private static boolean outputMatches(List<String> expected, List<String> actual) {
        List<String> normalizedActual = actual.stream().map(RunDocs::normalize).toList();
        int at = 0;
        boolean skipping = false;
        for (String line : expected) {
            if (line.equals("...")) {
                skipping = true;
                continue;
            }
            String normalized = normalize(line);
            if (skipping) {
                while (at < normalizedActual.size() && !lineMatches(normalized, normalizedActual.get(at))) {
                    at++;
                }
                skipping = false;
            }
            if (at >= normalizedActual.size() || !lineMatches(normalized, normalizedActual.get(at))) {
                return false;
            }
            at++;
        }
        return skipping || at == normalizedActual.size();
    }

    private static boolean lineMatches(String expected, String actual) {
        return expected.endsWith(" ...")
                ? actual.startsWith(expected.substring(0, expected.length() - " ...".length()))
                : actual.equals(expected);
    }

    /** Normalizes a line for comparison by masking numbers, tokens and column widths. */
    private static String normalize(String line) {
        return line.replaceAll("\\bA[A-Za-z0-9_-]{5,}", "@")
                .replaceAll("\\b[A-Za-z0-9_-]{16,}", "@")
                .replaceAll("[0-9]+", "#")
                .replaceAll("#(\\.#)+", "#")
                .replaceAll("#(([KMG]i)?B|m?s|m)\\b", "#")
                .replaceAll("\\s+", " ")
                .strip();
    }

    private record CommandResult(int code, String text) {}

    private CommandResult run(String command) throws IOException, InterruptedException {
        return run(command, 0);
    }

    private CommandResult run(String command, int machine) throws IOException, InterruptedException {
        Matcher address = ADDRESS.matcher(command);
        String localCommand = address.replaceAll(found ->
                "127.0.0.1:" + (basePort + 100 * Integer.parseInt(found.group(1)) + Integer.parseInt(found.group(2))));
        if (machines) {
            localCommand = localCommand.replace("10.0.0.", "127.0.0.").replace(DOCUMENTED_JOIN, lastJoin);
        }
        Path output = Files.createTempFile(folder, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", localCommand)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        Path home = machines ? folder.resolve("machine" + (machine + 1)) : folder;
        Files.createDirectories(home);
        builder.environment().put("GRAMME_DIR", home.resolve(".gramme").toString());
        if (machines) {
            builder.environment().put("HOME", home.toString());
            builder.environment().merge("PATH", folder.toString(), (path, own) -> own + ":" + path);
        }
        builder.environment().put("GRAMME_BASE_PORT", Integer.toString(basePort));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().remove("GRAMME_ENDPOINTS");
        Process process = builder.start();
        if (!process.waitFor(COMMAND_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            return new CommandResult(-1, "timed out after " + COMMAND_TIMEOUT_SECONDS + " s");
        }
        String text = Files.readString(output, StandardCharsets.UTF_8);
        Files.delete(output);
        JOIN.matcher(text).results().forEach(join -> lastJoin = join.group());
        return new CommandResult(process.exitValue(), text);
    }

    private void cleanUp() throws IOException, InterruptedException {
        for (int machine = 0; Files.exists(folder.resolve("machine" + (machine + 1))); machine++) {
            run("kill -KILL $(cut -d ' ' -f 1 ~/.gramme/backup/*/pid); gramme node stop", machine);
        }
        if (Files.exists(folder.resolve(".gramme/local/cluster.properties"))) {
            run("./gramme local down --purge");
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
