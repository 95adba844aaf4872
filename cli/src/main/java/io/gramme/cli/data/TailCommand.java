package io.gramme.cli.data;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.api.Sdk;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.command.ShutdownHook;
import io.gramme.cli.command.UnexpectedErrors;
import io.gramme.client.ChangeOptions;
import io.gramme.client.ChangePage;
import io.gramme.client.Changes;
import io.gramme.client.Codec;
import io.gramme.client.From;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the change feed of a bucket. The SDK reads the feed and reconnects. */
@Command(
        name = "tail",
        description = {
            "Prints the changes of a bucket, until interrupted or until --timeout has passed.",
            "Each event is the state of a key, item or document after a change. Changes"
                    + " in quick succession may be shown as one, and events may repeat. With -o json, each event is one"
                    + " line. If a node fails, the command continues at another one."
        })
public final class TailCommand implements Runnable {
    private static final Pattern PART_PATTERN = Pattern.compile("(\\d{1,9})/(\\d{1,9})");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration FOREVER = Duration.ofDays(36_500);
    private static final String UPGRADE_ADVICE = "upgrade all nodes, then run gramme cluster upgrade";

    /** The values of {@code --from}. */
    enum Start {
        now,
        start
    }

    private final CliContext cli;

    @Parameters(paramLabel = "BUCKET", description = "The bucket.")
    String bucket = "";

    @Option(
            names = "--from",
            paramLabel = "now|start",
            description = "Prints only new changes (now, the default), or also the existing keys (start).")
    Start from = Start.now;

    @Option(
            names = "--cursor-file",
            paramLabel = "FILE",
            description = "Saves the position in this file, once a second and on exit. If the file has a cursor, the"
                    + " command resumes there and ignores --from. An event counts as delivered once it is written to"
                    + " stdout, even if the reader of a pipe exits before it processes the event.")
    @Nullable
    Path cursorFile;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            preprocessor = AttachedValue.class,
            description = "Prints only keys with this prefix, and the items of such collections.")
    String prefix = "";

    @Option(
            names = "--part",
            paramLabel = "I/N",
            description = "Prints one of N shares of the keys, such as 2/8. Each part needs its own cursor file.")
    String part = "1/1";

    @Option(names = "--strong", description = "Also prints the bucket's strong keys. A lock appears as a deleted key.")
    boolean strong;

    @Option(names = "--no-follow", description = "Exits after printing the changes made before the command started.")
    boolean noFollow;

    public TailCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    @SuppressWarnings("try") // The hook only has to be registered while the body runs.
    public void run() {
        checkBucket();
        ChangeOptions options = options();
        CursorFile file = cursorFile == null ? null : CursorFile.open(cursorFile);
        String cursor = file == null ? null : file.savedCursor();
        From start = cursor != null ? From.cursor(cursor) : from == Start.start ? From.start() : From.now();
        // Reports wrong addresses, certificates and tokens at once, and with the same messages as other commands.
        cli.send(CliRequest.get("/v1/ring")).orFail();
        try (GrammeClient client = Sdk.builder(cli).build();
                Changes<byte[], byte[]> feed =
                        client.bucket(bucket, Codec.bytes(), Codec.bytes()).changes(start, options);
                TailOutput output = new TailOutput(cli, bucket, file);
                ShutdownHook hook = new ShutdownHook("tail-shutdown", output::onShutdown)) {
            printStartNote(cursor != null);
            print(feed, output);
        } catch (GrammeException failure) {
            throw toCommandFailure(failure, cursor != null);
        }
    }

    private void checkBucket() {
        if (bucket.isEmpty() || !StandardCharsets.UTF_8.newEncoder().canEncode(bucket)) {
            throw CommandFailure.usage(
                    "'" + PrintableName.text(bucket) + "' cannot be followed; pass the name of a bucket, in UTF-8");
        }
        int slash = bucket.indexOf('/');
        if (slash > 0) {
            cli.console()
                    .warn("the bucket's name contains a slash; to follow keys of " + bucket.substring(0, slash)
                            + ", run gramme tail " + ShellQuoting.quoteIfNeeded(bucket.substring(0, slash))
                            + ShellQuoting.formatOption("--prefix", bucket.substring(slash + 1)));
        }
    }

    private ChangeOptions options() {
        Matcher matcher = PART_PATTERN.matcher(part.strip());
        int index = matcher.matches() ? Integer.parseInt(matcher.group(1)) : 0;
        if (index < 1 || index > Integer.parseInt(matcher.group(2))) {
            throw CommandFailure.usage("--part is '" + part + "'; it must be I/N with I from 1 to N, such as 2/8");
        }
        return ChangeOptions.defaults()
                .withPrefix(ArgumentBytes.bytes(prefix))
                .withPart(index, Integer.parseInt(matcher.group(2)))
                .withStrong(strong)
                .withFollow(!noFollow);
    }

    private void printStartNote(boolean resumed) {
        if (resumed) {
            cli.console().note("resuming from the cursor in " + cursorFile);
        } else if (!noFollow) {
            cli.console().note("following " + PrintableName.text(bucket) + "; press Ctrl-C to stop");
        } else if (from == Start.now && cursorFile == null) {
            cli.console().note("--no-follow prints earlier changes only with --from start or --cursor-file");
        }
    }

    private void print(Changes<?, ?> feed, TailOutput output) {
        FeedWarnings warnings = new FeedWarnings(cli.console());
        Duration limit = cli.timeoutOr(FOREVER);
        long startNanos = System.nanoTime();
        do {
            ChangePage<?, ?> page = feed.poll(POLL_INTERVAL).orElse(null);
            if (page != null) {
                output.print(page);
                warnings.onPage(page.behind(), page.silent(), System.nanoTime());
            } else {
                feed.failure().ifPresent(failure -> warnings.onDisconnected(String.valueOf(failure.getMessage())));
            }
            output.saveIfDue(System.nanoTime());
        } while (!feed.isFinished()
                && Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) < 0);
        if (noFollow && !feed.isFinished()) {
            throw new CommandFailure(
                    ExitCodes.TIMEOUT,
                    "the feed did not catch up within " + CliContext.formatDuration(limit),
                    "gramme cluster status, or pass a longer --timeout");
        }
    }

    private CommandFailure toCommandFailure(GrammeException failure, boolean resumed) {
        String detail = failure.failure().detail();
        String restartAdvice =
                (cursorFile == null ? "" : "delete " + ShellQuoting.quoteIfNeeded(cursorFile.toString()) + ", then ")
                        + "run the command with --from start, and discard the keys that its initial copy does not contain";
        return switch (failure.failure().type()) {
            case "cursor-too-old" ->
                new CommandFailure(
                        ExitCodes.CURSOR_TOO_OLD, "the feed cannot continue without a gap: " + detail, restartAdvice);
            case "invalid-parameter" ->
                CommandFailure.usage(
                        detail,
                        resumed
                                ? "pass the bucket, --strong, --prefix and --part with which " + cursorFile
                                        + " was written, or another --cursor-file"
                                : null);
            case "older-members" ->
                new CommandFailure(
                        ExitCodes.ERROR,
                        (strong ? "--strong needs feature level 5" : "change feeds need feature level 4")
                                + ", which the cluster has not reached",
                        UPGRADE_ADVICE);
            case "no-such-route" ->
                new CommandFailure(
                        ExitCodes.ERROR,
                        "the node does not support change feeds: it runs an older release",
                        UPGRADE_ADVICE);
            default -> UnexpectedErrors.toFailure(failure);
        };
    }
}
