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
    private static final long MILLI = 1_000_000;
    private static final Duration BOUND = Duration.ofSeconds(2);
    private static final int MAX_ENTRIES = 3;
    private static final int MAX_BYTES = 40;

    @Test
    void readsAreNeverOlderThanTheModelAllows() {
        long hits = 0;
        long joins = 0;
        long evictions = 0;
        for (int seed = 0; seed < 500; seed++) {
            World world = new World(seed);
            for (int step = 0; step < 1_000; step++) {
                world.step();
            }
            while (!world.network.isEmpty()) {
                world.network.remove(0).run();
            }
            assertThat(world.reads).allMatch(CompletableFuture::isDone);
            world.reads.forEach(CompletableFuture::join);
            hits += world.core.stats(world.now).hits();
            evictions += world.core.stats(world.now).evictions();
            joins += world.joins;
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
        int atMajority;
        /** The newest version that a delivered event or the end of an own write has revealed. */
        int revealed;

        int ownVersion;
        long ownNanos;
        boolean unreported;

        History(String name) {
            key = Key.of("flags", name);
            majorityByTime.put(Long.MIN_VALUE, 0);
        }
    }

    private static final class World {
        final SplittableRandom random;
        final List<History> keys = new ArrayList<>();
        /** Messages that may arrive in any order. */
        final List<Runnable> network = new ArrayList<>();

        final Queue<Runnable> pages = new ArrayDeque<>();
        final List<CompletableFuture<Void>> reads = new ArrayList<>();
        final NearCacheCore<State> core;
        final int seed;
        long now;
        long reportedUpTo;
        boolean feedOpen;
        boolean isQuiet;
        int joins;

        World(int seed) {
            this.seed = seed;
            random = new SplittableRandom(seed);
            now = random.nextLong(-5_000, 5_000) * MILLI;
            core = new NearCacheCore<>(
                    NearCacheOptions.defaults()
                            .withMaxStaleness(BOUND)
                            .withMaxEntries(MAX_ENTRIES)
                            .withMaxBytes(MAX_BYTES),
                    now);
            for (int i = 0; i <= seed % 5; i++) {
                keys.add(new History("k" + i));
            }
        }

        void step() {
            now += random.nextInt(100) == 0 ? random.nextLong(4_000 * MILLI) : 1 + random.nextLong(20 * MILLI);
            History key = keys.get(random.nextInt(keys.size()));
            // Without quiet periods, the next write would replace a wrong entry before it exceeds the bound.
            isQuiet ^= random.nextInt(isQuiet ? 300 : 100) == 0;
            int choice = random.nextInt(isQuiet ? 185 : 200);
            if (choice < 60) {
                read(key);
            } else if (choice < 150 && !network.isEmpty()) {
                network.remove(random.nextInt(network.size())).run();
            } else if (choice < 170 && !pages.isEmpty()) {
                pages.remove().run();
            } else if (choice >= 170 && choice < (feedOpen ? 185 : 173)) {
                sendPage();
            } else if (choice >= 185 && choice < 191) {
                storeAtMajority(key, newVersion(key));
            } else if (choice >= 191 && choice < 197) {
                network.add(() -> applyOwnWrite(key));
            } else if (choice == 197) {
                clear();
            } else if (choice >= 198) {
                feedOpen = false;
                pages.clear();
                core.onFeedEnded();
            }
            NearCacheStats stats = core.stats(now);
            check(stats.entries() <= MAX_ENTRIES && stats.bytes() <= MAX_BYTES, "the size bounds", stats);
            check((stats.entries() == 0) == (stats.bytes() == 0), "the count of bytes", stats);
        }

        private void check(boolean holds, String rule, Object observed) {
            if (!holds) {
                throw new AssertionError("seed " + seed + " breaks " + rule + ": " + observed);
            }
        }

        private int newVersion(History key) {
            key.expiries.add(random.nextInt(4) == 0 ? now + random.nextLong(1_000 * MILLI) : Long.MAX_VALUE);
            return key.expiries.size() - 1;
        }

        private void storeAtMajority(History key, int version) {
            if (version > key.atMajority) {
                key.atMajority = version;
                key.majorityByTime.put(now, version);
                key.unreported = true;
            }
        }

        /** The write may reach a majority only after its response, or after the client has given up. */
        private void applyOwnWrite(History key) {
            int version = newVersion(key);
            if (random.nextBoolean()) {
                storeAtMajority(key, version);
            } else if (random.nextBoolean()) {
                network.add(() -> storeAtMajority(key, version));
            }
            boolean succeeds = random.nextInt(4) > 0;
            network.add(() -> {
                key.revealed = Math.max(key.revealed, key.atMajority);
                if (succeeds) {
                    key.ownVersion = version;
                    key.ownNanos = now;
                }
                core.onWritten(key.key, succeeds ? new Context(Integer.toString(version)) : Context.none(), now);
            });
        }

        private void clear() {
            keys.forEach(key -> storeAtMajority(key, newVersion(key)));
            network.add(() -> {
                keys.forEach(key -> key.revealed = Math.max(key.revealed, key.atMajority));
                core.onCleared();
            });
        }

        /** Queues a page, which may leave changes for later and may repeat events. A new feed skips all changes. */
        private void sendPage() {
            List<Key> changed = new ArrayList<>();
            List<Runnable> reveal = new ArrayList<>();
            boolean complete = !feedOpen || random.nextInt(4) > 0;
            for (History key : keys) {
                if (feedOpen && (key.unreported ? complete || random.nextBoolean() : random.nextInt(30) == 0)) {
                    int version = key.atMajority;
                    changed.add(key.key);
                    reveal.add(() -> key.revealed = Math.max(key.revealed, version));
                    key.unreported = false;
                }
                key.unreported &= feedOpen;
            }
            feedOpen = true;
            reportedUpTo = complete ? now : reportedUpTo;
            long asOf = reportedUpTo;
            pages.add(() -> {
                reveal.forEach(Runnable::run);
                core.onPage(changed, asOf);
                core.onAllLogsPassed(asOf);
            });
        }

        private void read(History key) {
            long startNanos = now;
            int own = now - key.ownNanos <= NearCacheCore.OWN_WRITE_NANOS ? key.ownVersion : 0;
            int withinBound =
                    key.majorityByTime.floorEntry(now - BOUND.toNanos()).getValue();
            int oldest = Math.max(withinBound, Math.max(own, key.revealed));
            State hit = core.hit(key.key, now);
            if (hit != null) {
                check(hit.version >= oldest, "the oldest version of a hit, " + oldest, hit);
                check(hit.expiresNanos > startNanos, "expiry", hit);
                return;
            }
            Miss<State> miss = core.miss(key.key, now);
            // A bypass is an ordinary read, which may miss a majority.
            int required = miss.action() == Action.BYPASS ? own : oldest;
            reads.add(miss.result()
                    .thenAccept(state -> check(state.version >= required, "the oldest version of a miss", state)));
            if (miss.action() == Action.JOIN) {
                joins++;
            } else {
                network.add(() -> execute(key, miss));
            }
        }

        private void execute(History key, Miss<State> miss) {
            boolean isLoad = miss.action() == Action.LOAD;
            int required = miss.readAfter().isNone()
                    ? 0
                    : Integer.parseInt(miss.readAfter().token());
            int version = Math.max(required, isLoad ? key.atMajority : random.nextInt(key.atMajority + 1));
            if (isLoad) {
                storeAtMajority(key, version);
            }
            long expires = key.expiries.get(version) > now ? key.expiries.get(version) : Long.MAX_VALUE;
            State state = new State(version, expires);
            long lifetime = expires == Long.MAX_VALUE ? NearCacheCore.FOREVER : expires - now;
            network.add(() -> {
                if (isLoad && random.nextInt(20) > 0) {
                    core.onLoaded(miss, state, random.nextInt(20) == 0 ? MAX_BYTES : random.nextInt(20), lifetime);
                } else if (isLoad) {
                    core.onNotLoaded(miss);
                }
                miss.result().complete(state);
            });
        }
    }
}
