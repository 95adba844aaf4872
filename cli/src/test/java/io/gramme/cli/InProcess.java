package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/** Runs the CLI in this process, as {@link Gramme#main} does, and captures its output. */
public final class InProcess {
    private InProcess() {}

    /** The exit code and the captured output. */
    public record Ran(int code, String out, String err) {}

    /** @param args the arguments, without the leading "gramme" */
    public static Ran run(List<String> args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] all = Gramme.rewriteHelp(args.toArray(String[]::new));
        CliContext tool = new CliContext(stream(out), stream(err));
        CommandLine line = Gramme.configure(Commands.forArguments(tool, all), tool);
        line.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        line.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        int code = line.execute(all);
        return new Ran(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static PrintStream stream(ByteArrayOutputStream to) {
        return new PrintStream(to, true, StandardCharsets.UTF_8);
    }
}
