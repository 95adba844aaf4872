package io.gramme.node.replication.find;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.FindMessage.ScanTerms;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.storage.TermEntry;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a find in rounds. Each {@link TermRound} yields candidates, and a read of R owners decides each of
 * them. The page ends when it is full, when the range ends, or when half of its time is used. Confined to the event
 * loop of the shard that received the request.
 */
final class FindOperation implements RequestTimer.Timed, TermRound.Listener {
    /** The most reads in flight. They fit the smallest {@code limits.inflight}. */
    static final int MAX_READS = 15;

    private static final int MAX_NAME_CHARS = 80;

    private final Shard shard;
    private final TermScanner scanner;
    private final Coordinator coordinator;
    private final FindRequest request;
    private final IndexSpec index;
    private final Consumer<FindResult> onResult;
    private final RowPage page;
    private final MemoryHold memory;
    private final int salt;
    private final long softDeadlineNanos;
    private final long deadlineNanos;
    private final Deque<Candidate> unread = new ArrayDeque<>();
    private final Deque<Candidate> reading = new ArrayDeque<>();
    private final Set<Key> keysOfRound = new HashSet<>();
    private final Set<Key> overflowKeys = new HashSet<>();
    private @Nullable TermRound round;
    private byte[] scannedTo = {};
    private int rounds;
    /** The candidates that gave no row. The more there are, the further the operation scans and reads ahead. */
    private int misses;
    /** The size of the largest key read, which is the estimate for the reads in flight. Zero before the first. */
    private long largestBytes;

    private boolean hasAdvanced;
    private boolean advancing;
    private boolean finished;

    private static final class Candidate {
        final Key key;
        /** {@code null} for a key that could not be indexed, which may match anywhere. */
        final byte @Nullable [] entry;

        boolean decided;

        Candidate(Key key, byte @Nullable [] entry) {
            this.key = key;
            this.entry = entry;
        }
    }

    FindOperation(
            Shard shard,
            TermScanner scanner,
            Coordinator coordinator,
            FindRequest request,
            Consumer<FindResult> onResult) {
        this.shard = shard;
        this.scanner = scanner;
        this.coordinator = coordinator;
        this.request = request;
        this.index = request.match().index();
        this.onResult = onResult;
        this.page = new RowPage(request);
        this.memory = shard.holdResults(request.requestId(), index.bucket());
        this.salt = shard.ports.randomness().nextInt(Integer.MAX_VALUE) * 2;
        this.softDeadlineNanos = shard.nowNanos() + request.budgetMillis() * 500_000L;
        this.deadlineNanos = shard.nowNanos() + request.budgetMillis() * 1_000_000L;
    }

    private Ring ring() {
        return Invariants.checkNotNull(shard.ports.views().current().ring(), "a ring is never forgotten");
    }

    boolean isFinished() {
        return finished;
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (round != null) {
            round.onTick(nowNanos);
        } else if (!finished && rounds == 0 && nowNanos - softDeadlineNanos >= 0) {
            complete(Finds.overloaded(shard));
        }
        return !finished;
    }

    /** Starts the operation, or its next round. Even an empty range is scanned, so that it fails like any other. */
    void startRound() {
        rounds++;
        RequestFailure refusal = ServingCheck.refusalToContinue(ring());
        if (refusal != null) {
            complete(refusal);
            return;
        }
        int limit = Math.min(ScanTerms.MAX_LIMIT, page.missingRows() + misses);
        TermRequests requests = new TermRequests(shard, scanner, ring(), index, page.remainder(), limit, deadlineNanos);
        round = new TermRound(requests, requests.coverage(request.r(), salt), this);
        round.advance();
    }

    @Override
    public void onNewRing() {
        startRound();
    }

    @Override
    public void onFailure(RequestFailure failure) {
        complete(failure);
    }

    @Override
    public void onPage(TermPage terms) {
        round = null;
        scannedTo = terms.position();
        keysOfRound.clear();
        List<Key> overflow = terms.overflow().stream()
                .map(entry -> TermEntry.key(index, entry))
                .toList();
        if (overflow.size() > TermPage.MAX_OVERFLOW) {
            complete(overflowFailure(overflow));
            return;
        }
        overflow.stream().filter(overflowKeys::add).forEach(key -> unread.add(new Candidate(key, null)));
        terms.entries().forEach(entry -> unread.add(new Candidate(TermEntry.key(index, entry), entry)));
        advance();
    }

    private static RequestFailure overflowFailure(List<Key> keys) {
        return RequestFailure.of(
                Reason.INDEX_OVERFLOW,
                Outcome.NONE,
                "more than " + TermPage.MAX_OVERFLOW + " keys cannot be indexed, because they have over "
                        + (Terms.MAX_VALUE_BYTES >> 20) + " MiB or " + Terms.MAX_TERMS
                        + " terms in all their siblings, or are unreadable; resolve, shrink or delete them: "
                        + keys.stream().map(FindOperation::describe).collect(Collectors.joining(", ")));
    }

    private static String describe(Key key) {
        String text = new String(key.name(), StandardCharsets.UTF_8)
                + (key.isItem() ? " (sort key " + new String(key.sort(), StandardCharsets.UTF_8) + ")" : "");
        return text.length() <= MAX_NAME_CHARS ? text : text.substring(0, MAX_NAME_CHARS) + "...";
    }

    /** Passes the decided candidates in order, and starts further reads. Safe to call reentrantly. */
    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        while (!finished) {
            if (!reading.isEmpty() && reading.element().decided) {
                pass(reading.remove());
            } else if (!unread.isEmpty() && reading.size() < maxReads() && !isReadingOverflowKey()) {
                read(unread.remove());
            } else {
                break;
            }
        }
        advancing = false;
        if (!finished && reading.isEmpty()) {
            page.advanceTo(scannedTo);
            if (mustEnd() || page.remainder().isEmpty()) {
                complete(page.finish(ring().epoch()));
            } else {
                // A round may complete without waiting for anything, so a series must let the loop serve its sockets.
                shard.ports.timers().schedule(rounds > 1 ? 1 : 0, this::startRound);
            }
        }
    }

    /** At least one, even if overflow keys have filled the page, because only a decided candidate may be passed. */
    private int maxReads() {
        int fitting = largestBytes == 0 ? 1 : (int) Math.min(MAX_READS, RowPage.MAX_BYTES / largestBytes);
        return Math.max(1, Math.min(fitting, page.missingRows() + misses));
    }

    private void pass(Candidate candidate) {
        if (candidate.entry != null) {
            hasAdvanced = true;
            boolean isLast = reading.isEmpty() && unread.isEmpty();
            page.advanceTo(isLast ? scannedTo : page.remainder().after(candidate.entry));
            if (mustEnd()) {
                complete(page.finish(ring().epoch()));
            }
        }
    }

    /** Such a key is read alone, because it may be very large and every find reads it. */
    private boolean isReadingOverflowKey() {
        return !reading.isEmpty() && reading.element().entry == null;
    }

    private boolean mustEnd() {
        return page.isFull() || shard.nowNanos() - softDeadlineNanos >= 0;
    }

    private void read(Candidate candidate) {
        Key key = candidate.key;
        reading.add(candidate);
        if (!keysOfRound.add(key) || page.contains(key)) {
            candidate.decided = true;
            misses++;
            return;
        }
        int owners = Quorums.scanQuorum(
                request.r(),
                shard.ports.buckets().settings(index.bucket()),
                shard.settings,
                ring(),
                ring().partition(key));
        int remainingMillis = (int) Math.max(1, (deadlineNanos - shard.nowNanos()) / 1_000_000);
        // Only owners count: a stale owner and an old hint could otherwise undo a delete.
        ReadRequest read =
                new ReadRequest(key, owners, owners, Deadline.after(remainingMillis), false, null, request.requestId());
        coordinator.execute(read.withRegions(RegionQuorum.LOCAL), result -> {
            if (!shard.ports.guard().tryRun(Work.REQUEST, key, () -> decide(candidate, result)) && !finished) {
                complete(Failures.internal(Outcome.NONE));
            }
            if (!finished) {
                advance();
            }
        });
    }

    private void decide(Candidate candidate, ReadResult result) {
        if (finished) {
            return;
        } else if (result instanceof RequestFailure failure) {
            complete(failure.isOverload() && hasAdvanced ? page.finish(ring().epoch()) : failure);
            return;
        }
        long bytes = result instanceof ReadResult.Found found
                ? ListedKey.of(candidate.key, found.view(), Detail.VALUES).valueBytes()
                : 1;
        largestBytes = Math.max(largestBytes, bytes);
        boolean isIndexed = candidate.entry != null;
        byte[] reach = isIndexed ? scannedTo : page.remainder().end();
        if (result instanceof ReadResult.Found found && page.add(candidate.key, found.view(), reach)) {
            memory.add(request.values() ? bytes : 0);
        } else {
            misses++;
        }
        candidate.decided = true;
    }

    private void complete(FindResult result) {
        finished = true;
        round = null;
        onResult.accept(result);
        memory.release();
    }
}
