package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.NearCacheCore.Action;
import io.gramme.client.NearCacheCore.Miss;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Runs the core against a naive cluster over seeded interleavings. Requests, responses and pages are delayed at random.
 * The model keeps each key's whole history, and derives from it the oldest version that a read may return.
 */
class NearCacheModelTest {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final Duration MAX_STALENESS = Duration.ofSeconds(2);
    private static final int MAX_ENTRIES = 3;
    private static final int MAX_BYTES = 40;

    @Test
    void readsAreNeverOlderThanTheModelAllows() {
        long hits = 0;
        long joins = 0;
        long evictions = 0;
        for (int seed = 0; seed < 500; seed++) {
            Model model = new Model(seed);
            for (int step = 0; step < 1_000; step++) {
                model.step();
            }
            while (!model.network.isEmpty()) {
                model.network.remove(0).run();
            }
            assertThat(model.reads).allMatch(CompletableFuture::isDone);
            model.reads.forEach(CompletableFuture::join);
            hits += model.core.stats(model.nowNanos).hits();
            evictions += model.core.stats(model.nowNanos).evictions();
            joins += model.joins;
        }
        // A cache that served nothing would satisfy the model.
        assertThat(List.of(hits, joins, evictions)).allMatch(count -> count > 1_000);
    }

    /** @param expiresNanos when the state changes without a write */
    private record State(int version, long expiresNanos) {}

    /** The history of one key. Versions grow, and a delete is a version like any other. */
    private static final class History {
        final Key key;
        final TreeMap<Long, Integer> majorityByTime = new TreeMap<>();
        final List<Long> expiries = new ArrayList<>(List.of(Long.MAX_VALUE));
        int majorityVersion;
        /** The newest version that a delivered event or the end of an own write has revealed. */
        int revealedVersion;

        int ownVersion;
        long ownWriteNanos;
        boolean hasUnreportedChange;

        History(String name) {
            key = Key.of("flags", name);
            majorityByTime.put(Long.MIN_VALUE, 0);
        }
    }

    private static final class Model {
        final SplittableRandom random;
        final List<History> histories = new ArrayList<>();
        /** Messages that may arrive in any order. */
        final List<Runnable> network = new ArrayList<>();

        final Queue<Runnable> pages = new ArrayDeque<>();
        final List<CompletableFuture<Void>> reads = new ArrayList<>();
        final NearCacheCore<State> core;
        final int seed;
        long nowNanos;
        long reportedUpToNanos;
        boolean feedOpen;
        boolean isQuiet;
        int joins;

        Model(int seed) {
            this.seed = seed;
            random = new SplittableRandom(seed);
            nowNanos = random.nextLong(-5_000, 5_000) * NANOS_PER_MILLI;
            core = new NearCacheCore<>(
                    NearCacheOptions.defaults()
                            .withMaxStaleness(MAX_STALENESS)
                            .withMaxEntries(MAX_ENTRIES)
                            .withMaxBytes(MAX_BYTES),
                    nowNanos);
            for (int i = 0; i <= seed % 5; i++) {
                histories.add(new History("k" + i));
            }
        }

        void step() {
            nowNanos += random.nextInt(100) == 0
                    ? random.nextLong(4_000 * NANOS_PER_MILLI)
                    : 1 + random.nextLong(20 * NANOS_PER_MILLI);
            History history = histories.get(random.nextInt(histories.size()));
            // Without quiet periods, the next write would replace a wrong entry before it exceeds the bound.
            isQuiet ^= random.nextInt(isQuiet ? 300 : 100) == 0;
            int choice = random.nextInt(isQuiet ? 185 : 200);
            if (choice < 60) {
                read(history);
            } else if (choice < 150 && !network.isEmpty()) {
                network.remove(random.nextInt(network.size())).run();
            } else if (choice < 170 && !pages.isEmpty()) {
                pages.remove().run();
            } else if (choice >= 170 && choice < (feedOpen ? 185 : 173)) {
                sendPage();
            } else if (choice >= 185 && choice < 191) {
                storeAtMajority(history, newVersion(history));
            } else if (choice >= 191 && choice < 197) {
                network.add(() -> applyOwnWrite(history));
            } else if (choice == 197) {
                clear();
            } else if (choice >= 198) {
                feedOpen = false;
                pages.clear();
                core.onFeedEnded();
            }
            NearCacheStats stats = core.stats(nowNanos);
            check(stats.entries() <= MAX_ENTRIES && stats.bytes() <= MAX_BYTES, "the size bounds", stats);
            check((stats.entries() == 0) == (stats.bytes() == 0), "the count of bytes", stats);
        }

        private void check(boolean condition, String rule, Object observed) {
            if (!condition) {
                throw new AssertionError("seed " + seed + " breaks " + rule + ": " + observed);
            }
        }

        private int newVersion(History history) {
            history.expiries.add(
                    random.nextInt(4) == 0 ? nowNanos + random.nextLong(1_000 * NANOS_PER_MILLI) : Long.MAX_VALUE);
            return history.expiries.size() - 1;
        }

        private void storeAtMajority(History history, int version) {
            if (version > history.majorityVersion) {
                history.majorityVersion = version;
                history.majorityByTime.put(nowNanos, version);
                history.hasUnreportedChange = true;
            }
        }

        /** The write may reach a majority only after its response, or after the client has given up. */
        private void applyOwnWrite(History history) {
            int version = newVersion(history);
            if (random.nextBoolean()) {
                storeAtMajority(history, version);
            } else if (random.nextBoolean()) {
                network.add(() -> storeAtMajority(history, version));
            }
            boolean succeeds = random.nextInt(4) > 0;
            network.add(() -> {
                history.revealedVersion = Math.max(history.revealedVersion, history.majorityVersion);
                if (succeeds) {
                    history.ownVersion = version;
                    history.ownWriteNanos = nowNanos;
                }
                core.onWritten(
                        history.key, succeeds ? new Context(Integer.toString(version)) : Context.none(), nowNanos);
            });
        }

        private void clear() {
            histories.forEach(history -> storeAtMajority(history, newVersion(history)));
            network.add(() -> {
                histories.forEach(cleared ->
                        cleared.revealedVersion = Math.max(cleared.revealedVersion, cleared.majorityVersion));
                core.onCleared();
            });
        }

        /** Queues a page, which may leave changes for later and may repeat events. A new feed skips all changes. */
        private void sendPage() {
            List<Key> changed = new ArrayList<>();
            List<Runnable> reveals = new ArrayList<>();
            boolean complete = !feedOpen || random.nextInt(4) > 0;
            for (History history : histories) {
                if (feedOpen
                        && (history.hasUnreportedChange ? complete || random.nextBoolean() : random.nextInt(30) == 0)) {
                    int version = history.majorityVersion;
                    changed.add(history.key);
                    reveals.add(() -> history.revealedVersion = Math.max(history.revealedVersion, version));
                    history.hasUnreportedChange = false;
                }
                history.hasUnreportedChange &= feedOpen;
            }
            feedOpen = true;
            reportedUpToNanos = complete ? nowNanos : reportedUpToNanos;
            long asOfNanos = reportedUpToNanos;
            pages.add(() -> {
                reveals.forEach(Runnable::run);
                core.onPage(changed, asOfNanos);
                core.onAllLogsDelivered(asOfNanos);
            });
        }

        private void read(History history) {
            long startNanos = nowNanos;
            int ownVersion = nowNanos - history.ownWriteNanos <= NearCacheCore.OWN_WRITE_RETENTION_NANOS
                    ? history.ownVersion
                    : 0;
            int versionAtBound = history.majorityByTime
                    .floorEntry(nowNanos - MAX_STALENESS.toNanos())
                    .getValue();
            int oldestAllowed = Math.max(versionAtBound, Math.max(ownVersion, history.revealedVersion));
            State hit = core.lookUp(history.key, nowNanos);
            if (hit != null) {
                check(hit.version >= oldestAllowed, "the oldest version of a hit, " + oldestAllowed, hit);
                check(hit.expiresNanos > startNanos, "expiry", hit);
                return;
            }
            Miss<State> miss = core.onMiss(history.key, nowNanos);
            // A bypass is an ordinary read, which may miss a majority.
            int required = miss.action() == Action.BYPASS ? ownVersion : oldestAllowed;
            reads.add(miss.result()
                    .thenAccept(state -> check(state.version >= required, "the oldest version of a miss", state)));
            if (miss.action() == Action.JOIN) {
                joins++;
            } else {
                network.add(() -> execute(history, miss));
            }
        }

        private void execute(History history, Miss<State> miss) {
            boolean isLoad = miss.action() == Action.LOAD;
            int required = miss.readAfter().isNone()
                    ? 0
                    : Integer.parseInt(miss.readAfter().token());
            int version =
                    Math.max(required, isLoad ? history.majorityVersion : random.nextInt(history.majorityVersion + 1));
            if (isLoad) {
                storeAtMajority(history, version);
            }
            long expiresNanos =
                    history.expiries.get(version) > nowNanos ? history.expiries.get(version) : Long.MAX_VALUE;
            State state = new State(version, expiresNanos);
            long lifetimeNanos = expiresNanos == Long.MAX_VALUE ? NearCacheCore.FOREVER : expiresNanos - nowNanos;
            network.add(() -> {
                if (isLoad && random.nextInt(20) > 0) {
                    core.onLoaded(miss, state, random.nextInt(20) == 0 ? MAX_BYTES : random.nextInt(20), lifetimeNanos);
                } else if (isLoad) {
                    core.onNotLoaded(miss);
                }
                miss.result().complete(state);
            });
        }
    }
}
