package io.gramme.backup.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Commit;
import io.gramme.backup.format.DamagedObjectException;
import io.gramme.backup.format.Repository;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the restorable states of a backup. Each call reads the store again, one generation at a time. */
public final class Catalog {
    private final Repository repository;

    public Catalog(Repository repository) {
        this.repository = repository;
    }

    /**
     * Examines all generations, oldest first. It reads every commit, and checks that the objects it names are listed.
     *
     * @param readBack selects, by name, the objects that are also downloaded, decrypted and parsed
     */
    public List<GenerationSummary> examine(Predicate<String> readBack) throws IOException {
        List<GenerationSummary> summaries = new ArrayList<>();
        for (String name : repository.generations()) {
            summaries.add(examine(name, readBack));
        }
        return summaries;
    }

    GenerationSummary examine(String generation, Predicate<String> readBack) throws IOException {
        return GenerationReader.read(repository, generation, readBack).summary();
    }

    public static Ranges rangesOf(List<GenerationSummary> generations) {
        return generations.stream().map(GenerationSummary::ranges).reduce(Ranges.NONE, Ranges::union);
    }

    /**
     * The end of the newest restorable generation. Generations are ordered by their numbers, so one that a wrong clock
     * has dated in the future does not count as the newest.
     *
     * @throws BackupException if there is none, or damage hides a newer state
     */
    public RestorePoint latest() throws IOException {
        for (String name : newestFirst()) {
            Generation generation = read(name);
            RestorePoint point = generation.at(Long.MAX_VALUE);
            if (generation.hides(Long.MAX_VALUE)) {
                throw refusal("the latest state cannot be restored: " + generation.describeDamage());
            } else if (point != null) {
                return point;
            }
        }
        throw new BackupException("the backup at " + repository.location() + " has no complete copy yet");
    }

    /**
     * The most complete state at a cluster time.
     *
     * @throws BackupException if the backup does not cover the time
     */
    public RestorePoint at(long atMillis, boolean allowGap) throws IOException {
        String time = Instant.ofEpochMilli(atMillis).toString();
        RestorePoint best = null;
        String damage = null;
        boolean isCommitted = false;
        for (String name : newestFirst()) {
            Generation generation = Overlap.read(repository, name, atMillis);
            isCommitted |= generation.lastMillis() >= atMillis;
            RestorePoint point = generation.at(atMillis);
            if (generation.hides(atMillis)) {
                // An older generation may overlap this one, but nothing else may replace the hidden commits.
                damage = damage == null && best == null ? generation.describeDamage() : damage;
            } else if (point != null && !point.isInGap() && generation.lastMillis() >= atMillis) {
                return point;
            } else if (point != null && (best == null || point.completeMillis() > best.completeMillis())) {
                best = point;
            }
        }
        if (damage != null) {
            throw refusal(time + " cannot be restored: " + damage);
        } else if (best == null) {
            throw refusal(time + " is before the first complete copy");
        } else if (!isCommitted) {
            throw refusal(time + " is after the last commit; use an earlier time or --latest");
        } else if (best.isInGap() && !allowGap) {
            throw refusal(time + " is in a gap; --allow-gap restores a state that is complete only until "
                    + Instant.ofEpochMilli(best.completeMillis()));
        }
        return best;
    }

    /**
     * The earliest state that includes every write up to a cluster time. It may also include later ones.
     *
     * @throws BackupException if there is none, or only one from over a minute later and gaps are not allowed
     */
    public RestorePoint completeUntil(long millis, boolean allowGap) throws IOException {
        RestorePoint earliest = null;
        for (String name : newestFirst()) {
            Generation generation = read(name);
            RestorePoint point = generation.completeUntil(millis);
            if (point != null && (earliest == null || point.atMillis() < earliest.atMillis())) {
                earliest = point;
            }
            if (generation.at(millis) != null) {
                break;
            }
        }
        if (earliest == null) {
            throw refusal("the backup is not complete until " + Instant.ofEpochMilli(millis));
        } else if (earliest.atMillis() - millis > Ranges.MAX_BEHIND_MILLIS && !allowGap) {
            throw refusal(Instant.ofEpochMilli(millis) + " is in a gap; --allow-gap uses the state of "
                    + Instant.ofEpochMilli(earliest.atMillis()));
        }
        return earliest;
    }

    /**
     * The entries after a cluster time. They may include earlier states, such as those of a later generation's copy.
     *
     * @param generations oldest first; they can only be read and measured
     * @param completeMillis the first gap between generations, or else the end of the backup. A new generation's copy
     *     omits the keys that were deleted in a gap
     */
    public record Changes(List<RestorePoint> generations, long completeMillis) {}

    /** Finds the entries of all generations after a cluster time. */
    public Changes changesAfter(long millis) throws IOException {
        Deque<Generation> oldestFirst = new ArrayDeque<>();
        for (String name : newestFirst()) {
            oldestFirst.addFirst(read(name));
            if (oldestFirst.getFirst().at(millis) != null) {
                break;
            }
        }
        List<RestorePoint> points = new ArrayList<>();
        long completeMillis = millis;
        for (Generation generation : oldestFirst) {
            RestorePoint end = generation.at(Long.MAX_VALUE);
            if (end != null) {
                points.add(end.after(millis));
                if (generation.startedMillis() <= completeMillis) {
                    completeMillis = Math.max(completeMillis, end.completeMillis());
                }
            }
        }
        return new Changes(points, completeMillis);
    }

    /** A generation with a lower term than its predecessor is a copy of nodes that were declared lost, and comes last. */
    private Deque<String> newestFirst() throws IOException {
        Deque<String> names = new ArrayDeque<>();
        int term = 0;
        for (String name : repository.generations()) {
            Commit first = repository.firstCommit(name);
            if (first != null && first.term() < term) {
                names.addLast(name);
            } else {
                term = first == null ? term : first.term();
                names.addFirst(name);
            }
        }
        return names;
    }

    private Generation read(String name) throws IOException {
        return GenerationReader.read(repository, name, object -> false);
    }

    private BackupException refusal(String reason) throws IOException {
        return new BackupException(
                reason + "; " + rangesOf(examine(object -> false)).describe());
    }

    /** The time of the first commit that can be read, or {@link Long#MAX_VALUE}. No earlier time is restorable. */
    public long oldestMillis() throws IOException {
        for (String name : repository.generations()) {
            Commit first = repository.firstCommit(name);
            if (first != null) {
                return first.at();
            }
        }
        return Long.MAX_VALUE;
    }

    /** The last readable mark of the newest restorable generation. It does not notice damage, and skips what it cannot read. */
    public Commit.Mark newestMark() throws IOException {
        for (String name : newestFirst()) {
            Commit commit = repository.newestCommit(name);
            if (commit != null && commit.hasMarks()) {
                return commit.lastMark();
            }
        }
        return new Commit.Mark(0, 0);
    }

    /** Whether any generation is complete until a time. One may still commit after its successor has become restorable. */
    public boolean reaches(long completeMillis) throws IOException {
        for (String name : repository.generations().descendingSet()) {
            Commit commit = repository.newestCommit(name);
            if (commit != null && commit.hasMarks() && commit.lastMark().complete() >= completeMillis) {
                return true;
            }
        }
        return false;
    }

    /**
     * The highest fence or fencing token anywhere in the backup. A complete copy has all fences that still exist, so
     * only the generations before it may have an unreadable end.
     *
     * @throws BackupException if an unreadable commit may have a higher one
     */
    public long highestToken() throws IOException {
        long highest = 0;
        boolean hasCopy = false;
        for (String name : newestFirst()) {
            Commit commit = hasCopy ? repository.newestCommit(name) : lastCommit(name, "fences");
            highest = Math.max(highest, commit == null ? 0 : commit.highestToken());
            for (Commit forked : repository.forkedCommits(name)) {
                highest = Math.max(highest, forked.highestToken());
            }
            hasCopy |= commit != null && commit.hasMarks();
        }
        return highest;
    }

    /**
     * The access tokens of the newest commit, so that every recorded revocation holds.
     *
     * @throws BackupException if that commit is unreadable
     */
    public JsonNode readTokens() throws IOException {
        for (String name : newestFirst()) {
            Commit commit = lastCommit(name, "revocations of tokens");
            if (commit != null) {
                for (Commit forked : repository.forkedCommits(name)) {
                    commit = forked.at() > commit.at() ? forked : commit;
                }
                return repository.readMetadata(commit.metadata()).path("tokens");
            }
        }
        throw new BackupException("the backup at " + repository.location() + " has no commit yet");
    }

    private @Nullable Commit lastCommit(String generation, String needed) throws IOException {
        try {
            return repository.lastCommit(generation);
        } catch (DamagedObjectException e) {
            throw new BackupException("the newest " + needed + " are unknown, because " + e.getMessage()
                    + "; pass the newest key file, or move the unreadable commits out of the backup to do without their "
                    + needed);
        }
    }
}
