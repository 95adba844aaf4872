package io.gramme.cli.backup;

import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Lets a repeated command resume on the same machine, without a {@link ResumeToken}. A rerun computes the differences
 * again, so the note only admits a target that is no longer empty, and remembers how the first run began.
 */
final class RestoreNote {
    /**
     * This long after its last run, the same command is a new restore. It shifts TTLs again, and refuses a target that
     * is not empty, whose missing keys clients may have deleted meanwhile.
     */
    private static final long RESUME_MILLIS = Duration.ofDays(1).toMillis();

    final boolean isResuming;
    final boolean keepsKeys;
    final long firstRunMillis;
    private final ResumeCheckpoint checkpoint;

    /** @param job has absolute times, so that an old note never changes the meaning of a relative time */
    RestoreNote(Console console, long nowMillis, @Nullable ResumeToken token, String... job) {
        checkpoint = new ResumeCheckpoint(console, "restore", job);
        Properties saved = checkpoint.load();
        long startedMillis = token == null ? millisOf(saved, "started") : token.startMillis();
        boolean isRecent = nowMillis - Math.max(startedMillis, millisOf(saved, "lastRun")) < RESUME_MILLIS;
        isResuming = startedMillis > 0 && (isRecent || token != null);
        keepsKeys =
                token == null ? isResuming && Boolean.parseBoolean(saved.getProperty("keepsKeys")) : token.keepsKeys();
        firstRunMillis = isResuming ? startedMillis : nowMillis;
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

    void save(long nowMillis) {
        Properties note = new Properties();
        note.setProperty("started", Long.toString(firstRunMillis));
        note.setProperty("lastRun", Long.toString(nowMillis));
        note.setProperty("keepsKeys", Boolean.toString(keepsKeys));
        checkpoint.save(note);
    }

    void delete() throws IOException {
        checkpoint.delete();
    }
}
