package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp.ReadTimeouts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;

/** Runs the CLI in this process, as {@link Gramme#main} does, and captures its output. */
public final class InProcessCli {
    static final ReadTimeouts UNREACHABLE_TIMEOUTS = (baseUri, usual) -> Duration.ofMinutes(10);

    private InProcessCli() {}

    /** The exit code and the captured output. */
    public record Result(int code, String out, String err) {}

    /** @param args the arguments, without the leading "gramme" */
    public static Result run(List<String> args) {
        return run(args, ReadTimeouts.USUAL);
    }

    /** Never mistakes a stalled node for a hung one, however short {@code --timeout} is. */
    public static Result runWithoutReadTimeouts(List<String> args) {
        return run(args, UNREACHABLE_TIMEOUTS);
    }

    private static Result run(List<String> args, ReadTimeouts readTimeouts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] rewrittenArgs = Gramme.rewriteHelp(args.toArray(String[]::new));
        CliContext context = new CliContext(stream(out), stream(err), readTimeouts);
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
