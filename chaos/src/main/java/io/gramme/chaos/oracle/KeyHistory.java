package io.gramme.chaos.oracle;

import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.RequestTag;
import io.gramme.node.store.causality.RetiredRequest;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.causality.VersionVector;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The history of one key: all attempted writes and all observed dots. */
final class KeyHistory {
    private static final int MAX_VALUE_CHARS = 12;

    /** Covers the pauses that a node does not notice, and the drift between the clocks that issue timestamps. */
    private static final long LATE_NANOS = 1_000_000_000L;

    private final Key key;
    private final boolean lww;
    private final boolean purges;
    private final boolean trims;
    private final boolean checksLwwOrder;
    private final LongSupplier nowNanos;
    private final Consumer<String> problems;
    private final List<LogicalWrite> writes = new ArrayList<>();
    private final Map<ValueBytes, LogicalWrite> byValue = new HashMap<>();
    private final Map<RequestId, LogicalWrite> byId = new HashMap<>();
    private final Map<Long, LogicalWrite> byFingerprint = new HashMap<>();
    private final TreeMap<Dot, ObservedDot> dots = new TreeMap<>();
    /** All known dots of each write, even if no version was observed with that dot. */
    private final Map<LogicalWrite, Set<Dot>> dotsByWrite = new HashMap<>();
    /** Dots that an acknowledged write has permanently replaced. */
    private final Set<Dot> replaced = new HashSet<>();
    /** The union of all contexts returned to clients. */
    private CausalContext returnedContexts = CausalContext.EMPTY;

    /**
     * The rules that apply to the key.
     *
     * @param lww whether the last writer wins
     * @param nowNanos the simulation's true time
     */
    record Rules(boolean lww, Oracle.Conditions conditions, LongSupplier nowNanos) {}

    KeyHistory(Key key, Rules rules, Consumer<String> problems) {
        this.key = key;
        this.lww = rules.lww;
        this.nowNanos = rules.nowNanos;
        this.purges = rules.conditions.purges();
        this.trims = rules.conditions.trims();
        this.checksLwwOrder = rules.lww && rules.conditions.clocksAgree();
        this.problems = problems;
    }

    boolean isLww() {
        return lww;
    }

    List<LogicalWrite> writes() {
        return writes;
    }

    Collection<ObservedDot> dots() {
        return dots.values();
    }

    LogicalWrite add(int number, LogicalWrite.WriteSpec spec) {
        LogicalWrite write = new LogicalWrite(number, spec);
        writes.add(write);
        if (!spec.content().tombstone()) {
            byValue.put(spec.content().value(), write);
        }
        RequestId id = spec.id();
        if (id != null) {
            byId.put(id, write);
            byFingerprint.put(RequestTag.of(id, spec.content()).fingerprint(), write);
        }
        return write;
    }

    /** Checks a version that a node holds or returns: a client must have written it, and its dot must be unique. */
    void observe(Sibling sibling, Object source) {
        if (!sibling.aliases().isEmpty()) {
            LogicalWrite write = writeOf(sibling);
            sibling.aliases().forEach(alias -> {
                if (write != null) {
                    addDot(write, alias);
                }
            });
        }
        ObservedDot observed = dots.get(sibling.dot());
        if (observed == null) {
            registerDot(sibling, source);
        } else if (!isSameWrite(observed.sibling(), sibling)) {
            problems.accept(source + ": dot " + sibling.dot() + " of " + key + " identifies two writes: "
                    + describe(observed.sibling()) + " and " + describe(sibling));
        } else if (observed.write() == null
                && observed.sibling().content().emptied()
                && !sibling.content().emptied()) {
            // Only the value identifies the write.
            registerDot(sibling, source);
            onEmptied(observed.sibling(), source);
        }
        if (sibling.content().emptied()) {
            onEmptied(sibling, source);
        }
    }

    /** Like {@link #observe(Sibling, Object)}, for all versions of a record. */
    void observe(KeyRecord record, Object source) {
        // A sole owner can store an attempt and replace it before any message has shown its dot.
        for (RetiredRequest retired : record.retiredRequests()) {
            LogicalWrite write = byFingerprint.get(retired.fingerprint());
            if (write != null) {
                addDot(write, retired.dot());
            }
        }
        for (Sibling sibling : record.siblings()) {
            LogicalWrite delete = sibling.content().tombstone() ? writeOf(sibling) : null;
            if (delete != null
                    && !(dots.containsKey(sibling.dot())
                            && dotsByWrite.getOrDefault(delete, Set.of()).containsAll(sibling.aliases()))) {
                delete.onSeenIn(record.context());
            }
            observe(sibling, source);
        }
    }

    private void onEmptied(Sibling emptied, Object source) {
        LogicalWrite write = knownWriteOf(emptied);
        ObservedDot seen = new ObservedDot(emptied, write);
        dots.put(emptied.dot(), seen);
        if (!hasExpired(seen)) {
            problems.accept(source + ": " + write + " of " + key + " was emptied before its TTL had elapsed");
        }
    }

    /** Whether, in true time, a value's expiry has passed or its TTL has elapsed. */
    private boolean hasExpired(ObservedDot value) {
        LogicalWrite write = value.write();
        Content content = value.sibling().content();
        long currentNanos = nowNanos.getAsLong();
        long ageMillis = write == null ? Long.MAX_VALUE : (currentNanos - write.startNanos()) / 1_000_000;
        long ttlMillis = content.expiryMillis() - content.lastModifiedMillis();
        return SimClock.START_MILLIS + currentNanos / 1_000_000 >= content.expiryMillis() || ageMillis >= ttlMillis;
    }

    private void registerDot(Sibling sibling, Object source) {
        LogicalWrite write = writeOf(sibling);
        if (write == null
                && !sibling.content().tombstone()
                && !sibling.content().emptied()) {
            problems.accept(source + ": " + key + " holds " + describe(sibling) + ", which no client wrote");
        }
        dots.put(sibling.dot(), new ObservedDot(sibling, write));
        if (write == null) {
            return;
        }
        addDot(write, sibling.dot());
        write.onSeen(sibling.content());
        checkNotRejected(write);
        if (checksLwwOrder) {
            checkNotLate(write, sibling, source);
        }
        CausalContext context = write.context();
        if (context != null && sibling.hlc() <= context.hlc()) {
            problems.accept(source + ": " + write + " of " + key + " has timestamp " + sibling.hlc()
                    + ", its context covers " + context.hlc());
        }
    }

    /**
     * Checks that a delayed attempt of a write that was acknowledged elsewhere did not create a new version after its
     * timeout, which would override newer writes.
     */
    private void checkNotLate(LogicalWrite write, Sibling sibling, Object source) {
        long settledNanos = write.settledNanos();
        boolean duplicate = write.attempts().stream()
                .anyMatch(attempt -> attempt.dot() != null && !sibling.dot().equals(attempt.dot()));
        if (!duplicate) {
            return;
        }
        for (ObservedDot dot : dots.values()) {
            LogicalWrite newer = dot.write();
            if (newer != null
                    && newer.isAcked()
                    && newer.startNanos() > settledNanos
                    && dot.sibling().hlc() < sibling.hlc()
                    && newer.startNanos() - settledNanos + nanosBetween(dot.sibling(), sibling) > LATE_NANOS) {
                problems.accept(source + ": a late attempt of " + write + " of " + key + " created " + describe(sibling)
                        + ", later than " + describe(dot.sibling()) + " of " + newer
                        + ", which began after it had completed");
                return;
            }
        }
    }

    private static long nanosBetween(Sibling earlier, Sibling later) {
        return (HybridClock.millis(later.hlc()) - HybridClock.millis(earlier.hlc())) * 1_000_000;
    }

    /** A write that was reported as not applied must never be observed. */
    void checkNotRejected(LogicalWrite write) {
        if (!write.mayHaveApplied() && isSeen(write)) {
            problems.accept(write + " of " + key + " was reported as not applied, but was observed");
        }
    }

    private boolean isSeen(LogicalWrite write) {
        return dots.values().stream().anyMatch(dot -> dot.write() == write);
    }

    private @Nullable LogicalWrite writeOf(Sibling sibling) {
        RequestTag tag = sibling.request();
        LogicalWrite tagged = tag == null ? null : byId.get(tag.id());
        if (tagged != null) {
            return tagged;
        }
        return sibling.content().tombstone()
                ? null
                : byValue.get(sibling.content().value());
    }

    @Nullable
    LogicalWrite knownWriteOf(Sibling sibling) {
        ObservedDot seen = dots.get(sibling.dot());
        return seen == null ? writeOf(sibling) : seen.write();
    }

    private static boolean isSameWrite(Sibling one, Sibling other) {
        return one.hlc() == other.hlc() && one.content().isSameOrEmptied(other.content());
    }

    static String describe(Sibling sibling) {
        String value = sibling.content().emptied()
                ? "(emptied)"
                : sibling.content().value().toString();
        String prefix = value.length() > MAX_VALUE_CHARS ? value.substring(0, MAX_VALUE_CHARS) + ".." : value;
        return (sibling.content().tombstone() ? "a deletion" : prefix) + "@" + sibling.dot();
    }

    /** Records another dot of a write, learned from a response or an alias. */
    void addDot(LogicalWrite write, Dot dot) {
        dotsByWrite.computeIfAbsent(write, _ -> new TreeSet<>()).add(dot);
    }

    /** Records a context returned to a client, and returns whether it covers anything new. */
    boolean addReturnedContext(CausalContext context) {
        if (returnedContexts.covers(context)) {
            return false;
        }
        returnedContexts = returnedContexts.union(context);
        return true;
    }

    boolean isDotOfAnotherWrite(Dot dot, LogicalWrite write) {
        return !dotsOf(write).contains(dot)
                && writes.stream().anyMatch(other -> dotsOf(other).contains(dot));
    }

    Set<Dot> dotsOf(LogicalWrite write) {
        return dotsByWrite.getOrDefault(write, Set.of());
    }

    private Collection<Dot> dotsOf(ObservedDot dot) {
        LogicalWrite write = dot.write();
        return write == null ? attemptDotsOf(dot.sibling()) : dotsByWrite.getOrDefault(write, Set.of(dot.dot()));
    }

    /** A node gives a forwarded write an id if it has none, and only that id connects the attempts of a delete. */
    private List<Dot> attemptDotsOf(Sibling version) {
        RequestTag tag = version.request();
        return tag == null
                ? List.of(version.dot())
                : Stream.concat(Stream.of(version), dots.values().stream().map(ObservedDot::sibling))
                        .filter(other -> tag.equals(other.request()))
                        .map(Sibling::dot)
                        .toList();
    }

    /** Whether a possibly applied write had a context that covers any dot of this version. */
    boolean mayBeOverwritten(ObservedDot dot) {
        if (replaced.contains(dot.dot())) {
            return true;
        }
        if (mayYieldToDelete(dot.write())) {
            return true;
        }
        Collection<Dot> ownDots = dotsOf(dot);
        boolean mayReadAsNotFound = dot.isTombstone()
                || hasTtl(dot)
                || ownDots.stream().map(dots::get).anyMatch(KeyHistory::hasTtl);
        for (LogicalWrite write : writes) {
            if (!write.mayHaveApplied() || write == dot.write()) {
                continue;
            }
            if (write.isIfAbsent() && mayReadAsNotFound) {
                return true;
            }
            for (Dot ownDot : ownDots) {
                if (write.mayReplace(ownDot)) {
                    if (write.isAcked()) {
                        replaced.add(dot.dot());
                    }
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether a write needs the key to exist, and a delete of the whole key may be later than the arrival of the newest
     * unconditional write that it builds on.
     */
    boolean mayYieldToDelete(@Nullable LogicalWrite write) {
        if (write == null || !write.needsValue()) {
            return false;
        }
        long basisHlc = basisHlcOf(write);
        return writes.stream()
                .filter(delete -> delete.mayHaveApplied()
                        && (delete.isDeleteWithoutContext()
                                || (lww && delete.content().tombstone())))
                .anyMatch(delete -> delete.isIndeterminate()
                        || dotsOf(delete).stream()
                                .map(dots::get)
                                .anyMatch(dot ->
                                        dot == null || (dot.sibling().hlc() > basisHlc && !hasSeen(write, dot))));
    }

    private static boolean hasSeen(LogicalWrite write, ObservedDot delete) {
        return write.rejectsSiblings() && write.contextCovers(delete.dot());
    }

    private long basisHlcOf(LogicalWrite conditional) {
        long basisHlc = 0;
        for (Sibling version : conditional.matched()) {
            LogicalWrite write = knownWriteOf(version);
            basisHlc =
                    Math.max(basisHlc, write != null && write.needsValue() ? basisHlcOf(write) : version.receivedHlc());
        }
        return basisHlc;
    }

    private static boolean hasTtl(@Nullable ObservedDot dot) {
        return dot != null && dot.sibling().content().expiryMillis() != 0;
    }

    boolean mayBeOverwritten(Sibling version) {
        return mayBeOverwritten(new ObservedDot(version, knownWriteOf(version)));
    }

    /** Like {@link #mayBeOverwritten(ObservedDot)}, for a value that need not have been observed. */
    boolean mayBeOverwritten(LogicalWrite value) {
        Set<Dot> ownDots = dotsByWrite.getOrDefault(value, Set.of());
        return mayYieldToDelete(value)
                || writes.stream()
                        .filter(write -> write != value && write.mayHaveApplied())
                        .anyMatch(write -> (write.isIfAbsent() && isPurgeable(value))
                                || ownDots.stream().anyMatch(write::mayReplace));
    }

    /** Whether a record that reflects the given writes may still hold a version of some kind. */
    boolean mayRemain(List<LogicalWrite> applied, Predicate<Content> filter) {
        Predicate<Dot> remains = dot -> applied.stream().noneMatch(write -> write.contextCovers(dot));
        for (int i = writes.size() - 1; i >= 0; i--) {
            LogicalWrite write = writes.get(i);
            if (filter.test(write.withEarliestExpiry())
                    && (write.isIndeterminate()
                            || dotsByWrite.getOrDefault(write, Set.of()).stream()
                                    .anyMatch(remains))) {
                return true;
            }
        }
        return dots.values().stream().anyMatch(dot -> filter.test(dot.sibling().content()) && remains.test(dot.dot()));
    }

    /**
     * Whether a purge may have removed a write from all owners: it is a delete or has a TTL, or it was replaced by a
     * write that may have been purged. With LWW, a later delete also removes all earlier versions. A trim may remove the
     * dot of any write that was replaced.
     */
    boolean mayBePurged(LogicalWrite write) {
        return (purges && mayBePurged(write, new HashSet<>())) || (trims && mayBeReplaced(write));
    }

    private boolean mayBeReplaced(LogicalWrite write) {
        return mayBeOverwritten(write)
                || (lww && dotsOf(write).stream().map(dots::get).anyMatch(own -> own == null || hasLaterDot(own)));
    }

    private boolean hasLaterDot(ObservedDot dot) {
        return dots.values().stream().anyMatch(dot::isBefore);
    }

    private boolean mayBePurged(LogicalWrite write, Set<LogicalWrite> visited) {
        if (isPurgeable(write) || mayYieldToDelete(write)) {
            return true;
        }
        visited.add(write);
        Set<Dot> ownDots = dotsByWrite.getOrDefault(write, Set.of());
        for (LogicalWrite other : writes) {
            boolean covers = ownDots.stream().anyMatch(other::mayReplace) || (lww && isPurgeable(other));
            if (covers && other.mayHaveApplied() && !visited.contains(other) && mayBePurged(other, visited)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isPurgeable(LogicalWrite write) {
        return write.content().tombstone() || write.withEarliestExpiry().expiryMillis() != 0;
    }

    /** Returns an acknowledged write whose context covers this exact dot, or {@code null}. */
    @Nullable
    LogicalWrite overwriterOf(Dot dot) {
        for (LogicalWrite write : writes) {
            if (write.isAcked() && write.contextCovers(dot)) {
                return write;
            }
        }
        return null;
    }

    /** Returns the latest version that a context covers, ordered by timestamp and dot. */
    @Nullable
    ObservedDot latestCoveredBy(CausalContext context) {
        ObservedDot latest = null;
        for (ObservedDot dot : dots.values()) {
            if (context.covers(dot.dot()) && (latest == null || latest.isBefore(dot))) {
                latest = dot;
            }
        }
        return latest;
    }

    /**
     * Returns a version that the context covers but that is unjustifiably missing from the siblings, or {@code null}.
     */
    @Nullable
    ObservedDot findHidden(CausalContext context, List<Sibling> visible, long wallMillis) {
        if (lww && wallMillis != Long.MIN_VALUE && !hasObservedAll(context)) {
            return null;
        }
        ObservedDot latest = lww ? latestCoveredBy(context) : null;
        for (ObservedDot dot : dots.values()) {
            boolean superseded = latest != null && dot.isBefore(latest);
            if (context.covers(dot.dot()) && !superseded && !mayBeHidden(dot, visible, wallMillis)) {
                return dot;
            }
        }
        return null;
    }

    /**
     * Whether every dot of a context has been observed. A dot that exists only in its coordinator's hints has not, and
     * with LWW it may be the version that hides all others. The final check does not use this exemption.
     */
    private boolean hasObservedAll(CausalContext context) {
        VersionVector vector = context.vector();
        for (int i = 0; i < vector.size(); i++) {
            for (long counter = 1; counter <= vector.counterAt(i); counter++) {
                if (!dots.containsKey(new Dot(vector.actorAt(i), counter))) {
                    return false;
                }
            }
        }
        return dots.keySet().containsAll(context.isolated());
    }

    /**
     * Whether a version that a context covers may legitimately be missing from the siblings.
     *
     * @param wallMillis the time at which expired versions were filtered out, or {@link Long#MIN_VALUE} if none were
     */
    private boolean mayBeHidden(ObservedDot dot, List<Sibling> visible, long wallMillis) {
        if (mayBePurgedVersion(dot)
                || (wallMillis != Long.MIN_VALUE && dot.isTombstone())
                || dot.mayBeExpired(wallMillis)
                || mayBeDroppedAtLimit(dot)) {
            return true;
        }
        return isVisible(dot, visible) || mayBeOverwritten(dot) || hasExpiredAttempt(dot, wallMillis);
    }

    /** A write that reaches a limit on siblings or bytes drops the versions that no reader can see. */
    private boolean mayBeDroppedAtLimit(ObservedDot dot) {
        return !lww
                && (dot.isTombstone() || (hasTtl(dot) && hasExpired(dot)))
                && writes.stream().anyMatch(write -> write != dot.write() && write.mayHaveApplied());
    }

    boolean hasExpiredAttempt(Sibling version, long wallMillis) {
        return hasExpiredAttempt(new ObservedDot(version, knownWriteOf(version)), wallMillis);
    }

    /**
     * Two attempts of a write can get different TTLs from a changing bucket, and their merge keeps only one of them.
     */
    private boolean hasExpiredAttempt(ObservedDot dot, long wallMillis) {
        return dotsOf(dot).stream()
                .map(dots::get)
                .anyMatch(attempt -> attempt != null
                        && ((mayBePurgedVersion(attempt) && hasExpired(attempt)) || attempt.mayBeExpired(wallMillis)));
    }

    /**
     * Whether a version may have been purged. Its dot remains in contexts but its timestamp is lost, so with LWW a node
     * with a slow clock may later write an earlier timestamp.
     */
    boolean mayBePurgedVersion(ObservedDot dot) {
        return purges && dot.isPurgeable();
    }

    /** Whether the siblings contain a version, under any dot of its write. */
    boolean isVisible(ObservedDot dot, List<Sibling> visible) {
        for (Sibling sibling : visible) {
            if (sibling.dot().equals(dot.dot()) || sibling.aliases().contains(dot.dot())) {
                return true;
            }
            if (dot.write() != null && knownWriteOf(sibling) == dot.write()) {
                return true;
            }
        }
        return false;
    }
}
