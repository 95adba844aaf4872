package io.gramme.cli.backup;

import io.gramme.cli.command.CommandFailure;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The value of {@code --resume}: everything that a later run needs to know about the first one, so that the printed
 * command works on any machine. Its text ends with a checksum of the job, because a token admits a target that is not
 * empty, and another machine's default profile may name another cluster.
 *
 * @param startMillis the cluster's time when the first run began
 * @param atMillis the time of the state that it wrote
 * @param untilMillis its {@code --until}, or 0
 */
record ResumeToken(long startMillis, long atMillis, long untilMillis) {
    private static final int RADIX = Character.MAX_RADIX;

    /** @param job identifies the clusters and the selection */
    static ResumeToken parse(String text, String job) {
        if (text.matches("([0-9a-z]{1,12}-){3}[0-9a-z]{1,7}")) {
            long[] fields = Arrays.stream(text.split("-", -1))
                    .mapToLong(field -> Long.parseLong(field, RADIX))
                    .toArray();
            ResumeToken token = new ResumeToken(fields[0], fields[1], fields[2]);
            if (token.format(job).equals(text)) {
                return token;
            }
        }
        throw CommandFailure.usage(
                "--resume " + text + " is mistyped, or belongs to another restore or cluster; nothing was changed",
                "run the command as it was printed, with --endpoints of the same cluster");
    }

    String format(String job) {
        String fields = LongStream.of(startMillis, atMillis, untilMillis)
                .mapToObj(millis -> Long.toString(millis, RADIX) + "-")
                .collect(Collectors.joining());
        return fields + Integer.toUnsignedString((fields + job).hashCode(), RADIX);
    }

    /** The first run. It may have been killed at any time, so it counts as lasting until now. */
    RestoreHistory.Run toRun(long nowMillis, KeyFilter keys, boolean withStrong) {
        return new RestoreHistory.Run(
                atMillis, untilMillis == 0 ? Long.MAX_VALUE : untilMillis, startMillis, nowMillis, keys, withStrong);
    }
}
