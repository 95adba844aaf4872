package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/** Runs the CLI in this process, as {@link Gramme#main} does, and captures its output. */
public final class InProcessCli {
    private InProcessCli() {}

    /** The exit code and the captured output. */
    public record Result(int code, String out, String err) {}

    /** @param args the arguments, without the leading "gramme" */
    public static Result run(List<String> args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] rewrittenArgs = Gramme.rewriteHelp(args.toArray(String[]::new));
        CliContext context = new CliContext(stream(out), stream(err));
        CommandLine commandLine = Gramme.configure(Commands.forArguments(context, rewrittenArgs), context);
        commandLine.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        commandLine.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        int code = commandLine.execute(rewrittenArgs);
        return new Result(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static PrintStream stream(ByteArrayOutputStream buffer) {
        return new PrintStream(buffer, true, StandardCharsets.UTF_8);
    }
}
