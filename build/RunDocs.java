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
 *       directory. Commands run on the first machine. A block after {@code <!-- on each machine -->} runs on each
 *       machine in turn.
 *   <li>{@code --write} writes the actual output into the files instead of comparing it.
 * </ul>
 *
 * <p>The comparison ignores numbers, long tokens and column widths. A line {@code ...} matches any lines, and a block
 * after {@code <!-- output varies -->} is run but not compared. Commands must exit with 0, but {@code <!-- exit N -->}
 * before a block sets the exit code expected of its last command. A local cluster left running is stopped at the end.
 */
public final class RunDocs {
    private static final long PATIENCE_SECONDS = 120;
    private static final List<String> MACHINES = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:7([0-9])7([0-2])");

    private final Path folder;
    private final int base;
    private final boolean write;
    private boolean machines;
    private int commands;
    private final List<String> faults = new ArrayList<>();

    private RunDocs(int base, boolean write, Path gramme) throws IOException {
        this.base = base;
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
        String port = valued(rest, "--base-port", "");
        Path gramme = Path.of(valued(rest, "--gramme", "gramme"));
        RunDocs run = new RunDocs(port.isEmpty() ? freeBase() : Integer.parseInt(port), write, gramme);
        try {
            if (cluster) {
                Ran up = run.run("./gramme local up");
                if (up.code != 0) {
                    throw new IOException("could not start a cluster for the examples:\n" + up.text);
                }
            }
            if (machines) {
                run.joinMachines();
            }
            for (String file : rest) {
                run.file(Path.of(file));
            }
        } finally {
            run.end();
        }
        run.faults.forEach(System.err::println);
        System.out.println(
                run.commands + " commands in " + rest.size() + " documents run, " + run.faults.size() + " failures");
        System.exit(run.faults.isEmpty() ? 0 : 1);
    }

    /** Runs {@code gramme init} on the first machine, and the two join commands that it prints on the others. */
    private void joinMachines() throws IOException, InterruptedException {
        machines = true;
        Ran begun = run("gramme init " + String.join(" ", MACHINES) + " --base-port " + base + " 2>&1");
        List<String> joins = begun.text
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("gramme join "))
                .toList();
        if (begun.code != 0 || joins.size() != MACHINES.size() - 1) {
            throw new IOException("could not initialize the machines for the examples:\n" + begun.text);
        }
        // The cluster bootstraps only after the third machine has joined.
        for (int i = 1; i < MACHINES.size(); i++) {
            Ran joined = run(joins.get(i - 1), i);
            if (joined.code != 0) {
                throw new IOException("machine " + (i + 1) + " did not join:\n" + joined.text);
            }
        }
    }

    private static String valued(List<String> arguments, String option, String otherwise) {
        int at = arguments.indexOf(option);
        if (at < 0) {
            return otherwise;
        }
        arguments.remove(at);
        return arguments.remove(at);
    }

    private static int freeBase() {
        for (int base = 7070; base < 30_000; base += 1000) {
            boolean free = true;
            for (int port = base; port < base + 400; port += 100) {
                try (ServerSocket data = new ServerSocket(port);
                        ServerSocket admin = new ServerSocket(port + 1);
                        ServerSocket peers = new ServerSocket(port + 2)) {
                    free &= data.isBound() && admin.isBound() && peers.isBound();
                } catch (IOException taken) {
                    free = false;
                }
            }
            if (free) {
                return base;
            }
        }
        throw new IllegalStateException("no free block of ports");
    }

    private void file(Path file) throws Exception {
        List<String> lines = Files.readAllLines(file);
        List<String> made = new ArrayList<>();
        boolean varies = false;
        boolean each = false;
        int exit = 0;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            made.add(line);
            if (line.startsWith("<!-- output varies")) {
                varies = true;
            } else if (line.startsWith("<!-- on each machine")) {
                each = true;
            } else if (line.startsWith("<!-- exit ")) {
                exit = Integer.parseInt(line.replaceAll("[^0-9]", ""));
            } else if (line.equals("```console")) {
                int end = i + 1;
                while (!lines.get(end).equals("```")) {
                    end++;
                }
                String where = file + ":" + (i + 1);
                List<String> fence = lines.subList(i + 1, end);
                for (int machine = each ? 1 : 0; machine > 0; machine = (machine + 1) % MACHINES.size()) {
                    fence(where, fence, varies, new Terms(exit, machine));
                }
                made.addAll(fence(where, fence, varies, new Terms(exit, 0)));
                made.add("```");
                i = end;
                varies = false;
                each = false;
                exit = 0;
            }
        }
        if (write) {
            Files.write(file, made);
        }
    }

    /**
     * The options for running a code block.
     *
     * @param exit the expected exit code of the last command
     * @param machine the index of the machine, starting at 0
     */
    private record Terms(int exit, int machine) {}

    private List<String> fence(String where, List<String> lines, boolean varies, Terms terms) throws Exception {
        List<String> made = new ArrayList<>();
        int i = 0;
        while (i < lines.size()) {
            String command = lines.get(i++);
            List<String> expected = new ArrayList<>();
            while (i < lines.size() && !lines.get(i).startsWith("$ ")) {
                expected.add(lines.get(i++));
            }
            made.add(command);
            Ran ran = run(command.substring(2), terms.machine);
            commands++;
            boolean last = i >= lines.size();
            if (ran.code != (last ? terms.exit : 0)) {
                faults.add(where + ": '" + command + "' exited with " + ran.code + ":\n" + ran.text);
            }
            List<String> came = ran.text.lines().map(this::home).toList();
            if (write && !expected.contains("...")) {
                made.addAll(came);
            } else {
                made.addAll(expected);
            }
            if (!write && !varies && !fits(expected, came)) {
                faults.add(where + ": '" + command + "' printed\n  " + String.join("\n  ", came) + "\ninstead of\n  "
                        + String.join("\n  ", expected));
            }
        }
        return made;
    }

    /** Replaces the actual directory and ports with those that the documents show. */
    private String home(String line) {
        String text = line.replace(folder.toString(), "~");
        for (int node = 9; node >= 0; node--) {
            for (int port = 0; port < 3; port++) {
                text = text.replace("127.0.0.1:" + (base + 100 * node + port), "127.0.0.1:7" + node + "7" + port);
            }
        }
        return text;
    }

    private static boolean fits(List<String> expected, List<String> came) {
        List<String> shapes = came.stream().map(RunDocs::shape).toList();
        int at = 0;
        boolean any = false;
        for (String line : expected) {
            if (line.equals("...")) {
                any = true;
                continue;
            }
            String shape = shape(line);
            if (any) {
                while (at < shapes.size() && !shapes.get(at).equals(shape)) {
                    at++;
                }
                any = false;
            }
            if (at >= shapes.size() || !shapes.get(at).equals(shape)) {
                return false;
            }
            at++;
        }
        return any || at == shapes.size();
    }

    /** Normalizes a line for comparison by masking numbers, tokens and column widths. */
    private static String shape(String line) {
        return line.replaceAll("\\bA[A-Za-z0-9_-]{5,}", "@")
                .replaceAll("\\b[A-Za-z0-9_-]{16,}", "@")
                .replaceAll("[0-9]+", "#")
                .replaceAll("#(\\.#)+", "#")
                .replaceAll("\\s+", " ")
                .strip();
    }

    private record Ran(int code, String text) {}

    private Ran run(String command) throws IOException, InterruptedException {
        return run(command, 0);
    }

    private Ran run(String command, int machine) throws IOException, InterruptedException {
        Matcher address = ADDRESS.matcher(command);
        String here = address.replaceAll(found ->
                "127.0.0.1:" + (base + 100 * Integer.parseInt(found.group(1)) + Integer.parseInt(found.group(2))));
        Path output = Files.createTempFile(folder, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", here)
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
        builder.environment().put("GRAMME_BASE_PORT", Integer.toString(base));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().remove("GRAMME_ENDPOINTS");
        Process process = builder.start();
        if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            return new Ran(-1, "timed out after " + PATIENCE_SECONDS + " s");
        }
        String text = Files.readString(output, StandardCharsets.UTF_8);
        Files.delete(output);
        return new Ran(process.exitValue(), text);
    }

    private void end() throws IOException, InterruptedException {
        for (int machine = 0; machines && machine < MACHINES.size(); machine++) {
            run("gramme node stop", machine);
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
