package io.gramme.cli.backup;

import io.gramme.cli.command.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The value of {@code --resume}: everything that a later run needs to know about the earlier ones, so that the printed
 * command works on any machine. Its text ends with a checksum of the job, because a token admits a target that is not
 * empty, and another machine's default profile may name another cluster.
 *
 * @param attempts the first restore and its corrections, oldest first
 * @param keepsKeys whether the user chose to keep the target's keys, so that other values there are no conflicts
 */
record ResumeToken(List<Attempt> attempts, boolean keepsKeys) {
    private static final int RADIX = Character.MAX_RADIX;
    private static final int ATTEMPT_FIELDS = 3;
    private static final String KEEP = "keep_";
    private static final String SYNTAX =
            "(" + KEEP + ")?(([0-9a-z]{1,12}-){3}){1," + RestoreHistory.MAX_RUNS + "}[0-9a-z]{1,7}";

    /**
     * Consecutive runs with the same times.
     *
     * @param startMillis the cluster's time when the first of them began
     * @param atMillis the time of the state that they wrote
     * @param untilMillis their {@code --until}, or 0
     */
    record Attempt(long startMillis, long atMillis, long untilMillis) {
        static Attempt of(RestoreHistory.Run run) {
            return new Attempt(
                    run.startMillis(), run.atMillis(), run.untilMillis() == Long.MAX_VALUE ? 0 : run.untilMillis());
        }
    }

    /** @param job identifies the clusters and the selection */
    static ResumeToken parse(String text, String job) {
        if (text.matches(SYNTAX)) {
            String[] fields = text.replace(KEEP, "").split("-", -1);
            List<Attempt> attempts = new ArrayList<>();
            for (int i = 0; i + ATTEMPT_FIELDS < fields.length; i += ATTEMPT_FIELDS) {
                attempts.add(new Attempt(
                        Long.parseLong(fields[i], RADIX),
                        Long.parseLong(fields[i + 1], RADIX),
                        Long.parseLong(fields[i + 2], RADIX)));
            }
            ResumeToken token = new ResumeToken(attempts, text.startsWith(KEEP));
            if (token.format(job).equals(text)) {
                return token;
            }
        }
        throw CommandFailure.usage(
                "--resume " + text + " is mistyped, or belongs to another restore or cluster; nothing was changed",
                "run the command as it was printed, with --endpoints of the same cluster");
    }

    /** Joins consecutive runs with the same times, and keeps as many attempts as the history does. */
    static ResumeToken of(List<Attempt> runs, boolean keepsKeys) {
        List<Attempt> attempts = new ArrayList<>();
        Attempt last = null;
        for (Attempt run : runs) {
            if (last == null || last.atMillis != run.atMillis || last.untilMillis != run.untilMillis) {
                attempts.add(run);
            }
            last = run;
        }
        int dropped = Math.max(0, attempts.size() - RestoreHistory.MAX_RUNS);
        return new ResumeToken(List.copyOf(attempts.subList(dropped, attempts.size())), keepsKeys);
    }

    /** The time when the newest attempt began. */
    long startMillis() {
        return attempts.get(attempts.size() - 1).startMillis;
    }

    String format(String job) {
        String fields = attempts.stream()
                .flatMapToLong(each -> LongStream.of(each.startMillis, each.atMillis, each.untilMillis))
                .mapToObj(millis -> Long.toString(millis, RADIX) + "-")
                .collect(Collectors.joining("", keepsKeys ? KEEP : "", ""));
        return fields + Integer.toUnsignedString((fields + job).hashCode(), RADIX);
    }

    /** An attempt may have been killed at any time, so it counts as lasting until the next one, or until now. */
    List<RestoreHistory.Run> toRuns(long nowMillis, KeyFilter keys, boolean withStrong) {
        List<RestoreHistory.Run> runs = new ArrayList<>();
        for (int i = 0; i < attempts.size(); i++) {
            Attempt each = attempts.get(i);
            long untilMillis = each.untilMillis == 0 ? Long.MAX_VALUE : each.untilMillis;
            long endMillis = i + 1 < attempts.size() ? attempts.get(i + 1).startMillis : nowMillis;
            runs.add(new RestoreHistory.Run(each.atMillis, untilMillis, each.startMillis, endMillis, keys, withStrong));
        }
        return runs;
    }
}
