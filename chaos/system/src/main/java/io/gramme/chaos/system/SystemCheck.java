package io.gramme.chaos.system;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The exit codes and the log that the system checks share. */
public final class SystemCheck {
    private static final long START_NANOS = System.nanoTime();

    private SystemCheck() {}

    /** Runs a check with its options. A violation makes it return false or throw. */
    public interface Check<T> {
        boolean passes(T options) throws Exception;
    }

    /** Exits with 0 if the check passes, 1 if it fails, and 2 if the parser throws {@link IllegalArgumentException}. */
    public static <T> void runAndExit(String usage, Supplier<T> parser, Check<T> check) {
        T options;
        try {
            options = parser.get();
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + usage);
            System.exit(2);
            return;
        }
        try {
            System.exit(check.passes(options) ? 0 : 1);
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    /** A check without options, which throws on a violation. */
    public interface Assertions {
        void run() throws Exception;
    }

    /** Runs a check that takes no arguments, with the same exit codes. */
    public static void runAndExit(String name, String[] arguments, Assertions check) {
        if (arguments.length > 0) {
            System.err.println("usage: ./chaos/run " + name);
            System.exit(2);
        }
        runAndExit("", () -> check, assertions -> {
            assertions.run();
            return true;
        });
    }

    /** Prints a line with the seconds since the start of the check. */
    public static void log(String text) {
        System.out.printf("%4d s: %s%n", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - START_NANOS), text);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    public static void log(String format, Object... values) {
        log(String.format(Locale.ROOT, format, values));
    }
}
