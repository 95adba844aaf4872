package io.gramme.cli.backup;

import io.gramme.cli.api.Await;
import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.output.Console;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a repeated command resume on the same machine, without a {@link ResumeToken}. A rerun computes the differences
 * again, so the note only admits a target that is no longer empty, and remembers how the first run began. It
 * also records when this machine stopped writing, which reveals that another one has continued the restore.
 */
final class RestoreNote {
    /**
     * This long after its last run, the same command is a new restore. It shifts TTLs again, and refuses a target that
     * is not empty, whose missing keys clients may have deleted meanwhile.
     */
    private static final long RESUME_MILLIS = Duration.ofDays(1).toMillis();

    private static final long REFRESH_MILLIS = 250;

    /** Release 0.7.0 refreshed a note once a minute, and its requests took up to 30 seconds. */
    private static final long OLDER_REFRESH_MILLIS = 90_000;

    final boolean isResuming;

    /** Whether only the note, and no token, admits a target that is not empty. */
    final boolean isImplicit;

    /** The time after which the earlier runs on this machine wrote nothing. */
    final long lastWriteMillis;

    final boolean keepsKeys;
    final long firstRunMillis;

    /** The bucket that an earlier run had begun to close and drop, or an empty string. */
    final String retiringBucket;

    private final ResumeCheckpoint checkpoint;

    /** @param job has absolute times, so that an old note never changes the meaning of a relative time */
    RestoreNote(Console console, long nowMillis, @Nullable ResumeToken token, String... job) {
        checkpoint = new ResumeCheckpoint(console, "restore", job);
        Properties saved = checkpoint.loadAtAnyAge();
        long startedMillis = token == null ? millisOf(saved, "started") : token.startMillis();
        boolean isRecent = nowMillis - Math.max(startedMillis, millisOf(saved, "lastRun")) < RESUME_MILLIS;
        isResuming = startedMillis > 0 && (isRecent || token != null);
        isImplicit = isResuming && token == null;
        lastWriteMillis = millisOf(saved, "lastRun")
                + (saved.containsKey("refreshMillis") ? millisOf(saved, "refreshMillis") : OLDER_REFRESH_MILLIS)
                + RestoreHistory.SKEW_MILLIS;
        keepsKeys =
                token == null ? isResuming && Boolean.parseBoolean(saved.getProperty("keepsKeys")) : token.keepsKeys();
        firstRunMillis = isResuming ? startedMillis : nowMillis;
        retiringBucket = isResuming ? saved.getProperty("retiring", "") : "";
        String earlier = "the restore that began at " + PointInTime.format(startedMillis);
        if (isResuming && !isRecent) {
            console.warn("resuming " + earlier + ", over a day ago; keys that have been deleted or have expired since"
                    + " may return");
        } else if (isResuming) {
            console.note("resuming " + earlier);
        } else if (startedMillis > 0) {
            console.note(earlier + " is not resumed, because it was interrupted over a day ago");
        }
    }

    /** Returns 0 if the time is missing or damaged. */
    private static long millisOf(Properties saved, String name) {
        String text = saved.getProperty(name, "");
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    /** Saves the note, and again at short intervals until the result is closed, in case the process is killed. */
    Closeable keepSaved(LongSupplier nowMillis) {
        save(nowMillis.getAsLong());
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        Future<?> refreshes = timer.scheduleWithFixedDelay(
                () -> save(nowMillis.getAsLong()), REFRESH_MILLIS, REFRESH_MILLIS, TimeUnit.MILLISECONDS);
        return () -> {
            refreshes.cancel(false);
            Await.result(timer.submit(timer::shutdown));
            save(nowMillis.getAsLong());
        };
    }

    private void save(long nowMillis) {
        Properties note = new Properties();
        note.setProperty("started", Long.toString(firstRunMillis));
        note.setProperty("lastRun", Long.toString(nowMillis));
        note.setProperty("refreshMillis", Long.toString(REFRESH_MILLIS));
        note.setProperty("keepsKeys", Boolean.toString(keepsKeys));
        note.setProperty("retiring", retiringBucket);
        checkpoint.save(note);
    }

    /** Records the {@link #retiringBucket} for the next run. Call it only after {@link #keepSaved} has ended. */
    void saveRetiring(String bucket) {
        Properties note = checkpoint.loadAtAnyAge();
        note.setProperty("retiring", bucket);
        checkpoint.save(note);
    }

    void delete() throws IOException {
        checkpoint.delete();
    }
}
