package io.gramme.cli.lock;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.api.Sdk;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.command.AmountConverters;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.UnexpectedErrors;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Lease;
import io.gramme.client.LockHeldException;
import io.gramme.client.Outcome;
import io.gramme.common.text.Units;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Acquires a lock and runs a command under it. */
@Command(
        name = "run",
        customSynopsis = LockRunCommand.SYNOPSIS,
        description = {
            "Runs a command while holding a lock, and exits with the command's exit code.",
            "The command follows -- and gets the fencing token in GRAMME_LOCK_TOKEN. The lease is renewed until the"
                    + " command exits, and the lock is then released. Exits with 75 if the lock is held by someone else.",
            "If the lease is lost, the command and its descendants get SIGTERM, and SIGKILL a second later; the exit"
                    + " code is 76. They get the same signals if gramme crashes or is killed.",
            "If gramme gets SIGTERM, so do they all, and the lock is kept until they exit. SIGUSR1 and SIGUSR2 are passed"
                    + " to the command alone. On a terminal, Ctrl-C is left to the command.",
            "If gramme is paused, the lease can expire while the command still runs. Processes that the command leaves"
                    + " running also continue without the lock, and cause a warning. Only the token protects data from them: see put --fence."
        })
final class LockRunCommand implements Callable<Integer> {
    static final String SYNOPSIS = "gramme lock run B/NAME [--ttl TIME] [--wait TIME] [--owner TEXT] -- COMMAND...";

    private static final Duration MIN_TTL = Duration.ofSeconds(1);
    private static final Duration MAX_TTL = Duration.ofHours(24);
    private static final int MAX_OWNER_BYTES = 255;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final CliContext cli;

    @Spec
    @Nullable
    CommandSpec spec;

    @Parameters(index = "0", paramLabel = "B/NAME", description = LockCommand.LOCK_DESCRIPTION)
    String lock = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments, after --. No shell interprets them.")
    List<String> command = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = AmountConverters.Time.class,
            description = "How long the lease lasts without a renewal, from 1s to 24h (default: 10s).")
    String ttl = "10s";

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = AmountConverters.Time.class,
            description = "How long to wait for the lock if it is held (default: not at all).")
    @Nullable
    String wait;

    @Option(
            names = "--owner",
            paramLabel = "TEXT",
            description = "The owner that lock show reports (default: user, host and process id).")
    @Nullable
    String owner;

    LockRunCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        KeyName name = KeyName.of(lock);
        checkCommand();
        checkLease();
        // Reports wrong addresses and credentials at once, whereas an acquire would retry for the whole wait.
        cli.send(CliRequest.get("/v1/ring")).orFail();
        try (GrammeClient client =
                Sdk.builder(cli).requestTimeout(cli.timeoutOr(REQUEST_TIMEOUT)).build()) {
            return new LeasedCommand(cli.console(), name, acquire(client, name), parseDuration(ttl)).run(command);
        }
    }

    private void checkCommand() {
        // Without the delimiter, gramme would take the command's own options, such as -q, away from it.
        List<String> args =
                spec == null ? List.of() : spec.commandLine().getParseResult().originalArgs();
        int delimiter = args.indexOf("--");
        if (delimiter < 0 || delimiter >= args.size() - command.size()) {
            throw CommandFailure.usage("the command '" + command.get(0) + "' must follow --", SYNOPSIS);
        }
        if (!Stream.concat(Stream.of(lock), command.stream())
                .allMatch(StandardCharsets.UTF_8.newEncoder()::canEncode)) {
            throw CommandFailure.usage(
                    "the lock's name or an argument of the command is not valid UTF-8",
                    "choose another name, or put the command into a script");
        }
    }

    private void checkLease() {
        if (parseDuration(ttl).compareTo(MIN_TTL) < 0 || parseDuration(ttl).compareTo(MAX_TTL) > 0) {
            throw CommandFailure.usage("--ttl is " + ttl + "; it must be between 1s and 24h");
        }
        int ownerBytes = owner == null ? 0 : owner.getBytes(StandardCharsets.UTF_8).length;
        if (ownerBytes > MAX_OWNER_BYTES) {
            throw CommandFailure.usage("--owner has " + ownerBytes + " bytes; shorten it to " + MAX_OWNER_BYTES);
        }
    }

    private Lease acquire(GrammeClient client, KeyName name) {
        try {
            // The TTL counts from the acquire, so connect first.
            client.ring();
            return client.locks(name.bucket())
                    .withOwner(owner == null ? defaultOwner() : owner)
                    .acquire(name.key(), parseDuration(ttl), wait == null ? Duration.ZERO : parseDuration(wait));
        } catch (IllegalArgumentException invalid) {
            throw CommandFailure.usage(String.valueOf(invalid.getMessage()));
        } catch (LockHeldException held) {
            throw new CommandFailure(
                    ExitCodes.LOCK_HELD,
                    "the lock " + name + " is held" + ownerSuffix(client, name)
                            + (wait == null ? "" : " after a wait of " + wait) + ", so the command was not started",
                    wait == null ? "add --wait TIME to wait for it" : "gramme lock show " + name.toCliArguments());
        } catch (GrammeException failure) {
            throw acquireFailure(name, failure);
        }
    }

    private static String ownerSuffix(GrammeClient client, KeyName name) {
        try {
            return client.locks(name.bucket())
                    .holder(name.key())
                    .filter(holder -> !holder.owner().isEmpty())
                    .map(holder -> " by " + PrintableName.text(holder.owner()))
                    .orElse("");
        } catch (GrammeException unreadable) {
            return "";
        }
    }

    private static CommandFailure acquireFailure(KeyName name, GrammeException failure) {
        CommandFailure unsupported =
                StrongSupport.unsupportedFailure(failure.failure().type());
        if (unsupported != null) {
            return unsupported;
        }
        String message = "did not acquire " + name + ", so the command was not started: "
                + failure.failure().type() + ": " + failure.failure().detail();
        if (failure.outcome() != Outcome.NONE) {
            return new CommandFailure(
                    ExitCodes.TIMEOUT, message, "if the lock was granted after all, it expires after its TTL");
        }
        int exitCode = UnexpectedErrors.toFailure(failure).exitCode();
        return new CommandFailure(exitCode == ExitCodes.TIMEOUT ? ExitCodes.UNAVAILABLE : exitCode, message);
    }

    private static Duration parseDuration(String time) {
        return Duration.ofMillis(Units.parseMillis(time));
    }

    private static String defaultOwner() {
        return System.getProperty("user.name") + "@" + hostName() + " pid "
                + ProcessHandle.current().pid();
    }

    private static String hostName() {
        // InetAddress also resolves the name, which can be slow or fail.
        Path hostnameFile = Path.of("/proc/sys/kernel/hostname");
        try {
            return Files.exists(hostnameFile)
                    ? Files.readAllLines(hostnameFile).get(0)
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException unknown) {
            return "unknown";
        }
    }
}
