package io.gramme.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.S3Bucket.Response;
import io.gramme.backup.S3Faults.Fault;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.GenerationSummary;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Commit;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.StoreRefusedException;
import java.io.IOException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Runs the agent, verifications and restores through an unreliable proxy, with the real S3 client and a model cluster on
 * virtual time. Every claimed time must restore, and all reported damage must be real. Odd seeds have a write-once
 * bucket, and every third seed damages an object. The properties {@code gramme.s3.firstSeed} and {@code gramme.s3.seeds}
 * select other seeds.
 */
class UnreliableS3IT {
    private static final long FIRST_SEED = Long.getLong("gramme.s3.firstSeed", 0);
    private static final long SEEDS = Long.getLong("gramme.s3.seeds", 4);
    private static final int MAX_ATTEMPTS = 100;
    private static final int ROUNDS = 3;
    private static final AgentSettings SETTINGS = ModelBackup.generationsOf(50, 30);

    private final Set<Fault> injected = EnumSet.noneOf(Fault.class);
    private int statusRestores;
    private int verifyRestores;

    @Test
    void restoresEveryClaimedTimeAndReportsOnlyRealDamage() {
        LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS).forEach(seed -> {
            try {
                new Scenario(seed).run();
            } catch (IOException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        });
        if (SEEDS >= 4) {
            assertThat(injected).containsExactly(Fault.values());
            assertThat(List.of(statusRestores, verifyRestores)).allMatch(count -> count >= SEEDS);
        }
    }

    private interface Command<T> {
        T run() throws IOException;
    }

    private final class Scenario {
        private final long seed;
        private final Random random;
        private final ModelBackup backup;
        private final S3Faults faults;
        private final Set<String> damaged = new TreeSet<>();
        private Repository remote;
        private Catalog catalog;

        Scenario(long seed) throws IOException {
            this.seed = seed;
            backup = new ModelBackup(seed);
            random = new Random(backup.random.nextLong());
            S3Bucket bucket = new S3Bucket(backup.store.objects);
            bucket.lock = seed % 2 == 0 ? null : Response.error(403, "RetentionPolicyNotMet");
            faults = new S3Faults(bucket, random.nextLong());
        }

        void run() throws IOException {
            try (S3Proxy proxy = new S3Proxy(faults::respond);
                    ObjectStore store = proxy.openStore(Stores.DEFAULT_TIMEOUT)) {
                faults.enabled = false;
                remote = Repository.open(store, ModelBackup.KEY, Runnable::run);
                catalog = new Catalog(remote);
                faults.enabled = true;
                for (int round = 0; round < ROUNDS; round++) {
                    if (round == 0 || random.nextInt(4) == 0) {
                        replaceAgent();
                    }
                    backup.run(35 + random.nextInt(15));
                    checkStatus();
                    if (seed % 3 == 0 && round == ROUNDS / 2) {
                        damageAnObject();
                        assertThat(verify()).isEqualTo(damaged);
                    } else {
                        verify();
                    }
                }
                faults.enabled = false;
                backup.run(80);
                checkStatus();
                backup.assertUpToDate();
            }
            Arrays.stream(Fault.values())
                    .filter(fault -> faults.count(fault) > 0)
                    .forEach(injected::add);
        }

        private void replaceAgent() {
            backup.agents.clear();
            backup.agents.add(new ModelAgent(backup.cluster, remote, SETTINGS, backup.random));
        }

        /** Only a truncated list may end a command, which the operator then repeats. */
        private <T> T complete(Command<T> command) throws IOException {
            for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
                int truncatedLists = faults.count(Fault.TRUNCATED_LIST);
                try {
                    return command.run();
                } catch (StoreRefusedException e) {
                    assertThat(e).hasMessageContaining("truncated the list");
                    assertThat(faults.count(Fault.TRUNCATED_LIST)).isGreaterThan(truncatedLists);
                }
            }
            throw new AssertionError("the command never got a complete list");
        }

        private void damageAnObject() throws IOException {
            faults.deliverLateUploads();
            List<GenerationSummary> restorable = backup.catalog.examine(object -> false).stream()
                    .filter(GenerationSummary::isRestorable)
                    .toList();
            List<String> commits = List.copyOf(backup.repository
                    .commits(restorable.get(random.nextInt(restorable.size())).name())
                    .keySet());
            Commit commit = backup.repository.readCommit(commits.get(random.nextInt(commits.size())));
            String name = commit.data().isEmpty() || random.nextInt(3) == 0
                    ? commit.name()
                    : commit.data().get(0).name();
            byte[] bytes = backup.store.objects.get(name).clone();
            bytes[bytes.length / 2] ^= 1;
            backup.store.objects.put(name, random.nextBoolean() ? bytes : Arrays.copyOf(bytes, bytes.length / 2));
            damaged.add(name);
        }

        /** The status is the agent's last report. It may lag behind the retention, and behind damage. */
        private void checkStatus() throws IOException {
            for (JsonNode verification : backup.cluster.verifications) {
                assertThat(verification.path("damaged"))
                        .allSatisfy(object -> assertThat(damaged).contains(object.asText()));
            }
            for (JsonNode range : backup.cluster.lastReport().path("ranges")) {
                long from = Math.max(range.get("from").asLong(), backup.cluster.millis - SETTINGS.keepMillis());
                try {
                    statusRestores += restore(from, range.get("until").asLong());
                } catch (BackupException e) {
                    assertThat(damaged).as(e.getMessage()).anyMatch(e.getMessage()::contains);
                }
            }
        }

        /** Returns the objects that the verification reports as damaged. */
        private Set<String> verify() throws IOException {
            List<GenerationSummary> generations = complete(() -> catalog.examine(object -> true));
            Set<String> reported = new TreeSet<>();
            generations.forEach(
                    generation -> reported.addAll(generation.damage().keySet()));
            assertThat(damaged).containsAll(reported);
            if (!reported.isEmpty()) {
                ObjectNode verification = JsonNodeFactory.instance.objectNode();
                reported.forEach(verification.putArray("damaged")::add);
                backup.cluster.verifications.add(verification);
            }
            for (var range : Catalog.rangesOf(generations).list()) {
                verifyRestores += restore(range.from(), range.until());
            }
            return reported;
        }

        /** Restores the end of a range and one other time, and returns the number of restores. */
        private int restore(long fromMillis, long untilMillis) throws IOException {
            if (fromMillis > untilMillis) {
                return 0;
            }
            long other = random.nextInt(3) == 0 ? fromMillis : random.nextLong(fromMillis, untilMillis + 1);
            for (long atMillis : new long[] {other, untilMillis}) {
                RestorePoint point = complete(() -> catalog.at(atMillis, false));
                assertThat(point.atMillis() - point.completeMillis()).isBetween(0L, 60_000L);
                backup.assertGuarantee(remote, point);
            }
            return 2;
        }
    }
}
