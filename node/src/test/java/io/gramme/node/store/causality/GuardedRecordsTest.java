package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Records with marks, from seeded histories of three replicas. */
class GuardedRecordsTest {
    private static final long NOW_MILLIS = 1_800_000_000_000L;

    /** Returns every state that a replica had. The last three are the final ones. */
    private static List<KeyRecord> history(long seed) {
        Random random = new Random(seed);
        SiblingsMode mode = random.nextBoolean() ? SiblingsMode.KEEP : SiblingsMode.LWW;
        List<KeyRecord> replicas =
                new ArrayList<>(List.of(KeyRecord.empty(mode), KeyRecord.empty(mode), KeyRecord.empty(mode)));
        List<KeyRecord> states = new ArrayList<>();
        for (int step = 1; step <= 60; step++) {
            int node = random.nextInt(3);
            KeyRecord local = replicas.get(node);
            KeyRecord next = random.nextInt(3) == 0 && !states.isEmpty()
                    ? KeyRecord.merge(local, states.get(random.nextInt(states.size())))
                    : write(local, node, step, mode, random);
            replicas.set(node, next);
            states.add(next);
        }
        states.addAll(replicas);
        return states;
    }

    private static KeyRecord write(KeyRecord local, int node, int step, SiblingsMode mode, Random random) {
        long hlc = HybridClock.of(NOW_MILLIS + step);
        boolean deletes = random.nextInt(5) == 0;
        Content content =
                deletes ? Content.deletion(NOW_MILLIS) : Content.value(ValueBytes.of("v" + step), "", NOW_MILLIS);
        WriteGuards.Retention retention =
                new WriteGuards.Retention(3, 0, random.nextInt(8) == 0 ? HybridClock.of(NOW_MILLIS + step / 2) : 0);
        WriteGuards guards =
                new WriteGuards(random.nextBoolean(), deletes, random.nextBoolean(), random.nextInt(4) == 0, retention);
        Write write = new Write(
                content,
                random.nextInt(4) == 0 ? CausalContext.EMPTY : local.context(),
                RequestTag.of(new RequestId(0, step), content),
                mode,
                100,
                1 << 20,
                NOW_MILLIS,
                guards);
        ActorIdentity identity = new ActorIdentity(node, 0, 1);
        StoredRecord stored = new StoredRecord(identity.newMarker(1), local);
        LocalWriteResult result = new WriteApplier(identity, new ShardActorNumbers()).write(stored, write, hlc);
        return ((LocalWriteResult.Accepted) result).stored().record();
    }

    private static KeyRecord apply(KeyRecord local, int node, Content content, long atMillis, boolean needsValue) {
        WriteGuards guards =
                new WriteGuards(needsValue, content.tombstone(), false, true, new WriteGuards.Retention(16, 0, 0));
        RequestTag tag = RequestTag.of(new RequestId(0, 1), content);
        Write write = new Write(content, local.context(), tag, SiblingsMode.KEEP, 100, 1 << 20, atMillis, guards);
        WriteApplier applier = new WriteApplier(new ActorIdentity(node, 0, 1), new ShardActorNumbers());
        StoredRecord stored = new StoredRecord(new ActorIdentity(node, 0, 1).newMarker(1), local);
        return ((LocalWriteResult.Accepted) applier.write(stored, write, HybridClock.of(atMillis)))
                .stored()
                .record();
    }

    @Test
    void aLogoutRemovesTheRenewalOfALoginAttemptThatWaitedBehindACut() {
        KeyRecord absent = KeyRecord.empty(SiblingsMode.KEEP);
        Content login = Content.value(ValueBytes.of("login"), "", NOW_MILLIS);
        Content renewal = Content.value(ValueBytes.of("renewed"), "", NOW_MILLIS + 400);

        KeyRecord majority = apply(absent, 0, login, NOW_MILLIS + 300, false);
        majority = apply(majority, 0, Content.deletion(NOW_MILLIS + 500), NOW_MILLIS + 500, false);
        KeyRecord minority = apply(absent, 1, login, NOW_MILLIS + 1_500, false);
        minority = apply(minority, 1, renewal, NOW_MILLIS + 1_600, true);

        assertThat(KeyRecord.merge(majority, minority).hasOnlyTombstones()).isTrue();
    }

    @Test
    void theMergeIsCommutativeAndIdempotent() {
        for (long seed = 0; seed < 200; seed++) {
            List<KeyRecord> states = history(seed);
            for (int i = 1; i < states.size(); i++) {
                KeyRecord first = states.get(i);
                KeyRecord second = states.get(i * 7 % states.size());
                KeyRecord merged = KeyRecord.merge(first, second);

                assertThat(KeyRecord.merge(second, first)).as("seed %d", seed).isEqualTo(merged);
                assertThat(KeyRecord.merge(merged, first).hasSameVersions(merged))
                        .as("seed %d", seed)
                        .isTrue();
            }
        }
    }

    @Test
    void replicasConvergeInAnyOrder() {
        for (long seed = 0; seed < 500; seed++) {
            List<KeyRecord> replicas = new ArrayList<>(history(seed).subList(60, 63));
            Random random = new Random(seed);
            for (int i = 0; i < 100; i++) {
                int node = random.nextInt(3);
                replicas.set(node, KeyRecord.merge(replicas.get(node), replicas.get(random.nextInt(3))));
            }

            assertThat(replicas).as("seed %d", seed).containsOnly(replicas.getFirst());
        }
    }

    @Test
    void aRecordHasOneEncodingWithinItsSizeBound() throws MalformedRecordException {
        Random random = new Random(1);
        for (long seed = 0; seed < 100; seed++) {
            for (KeyRecord record : history(seed)) {
                byte[] bytes = RecordCodec.encode(record);
                assertThat(RecordCodec.decode(bytes)).isEqualTo(record);
                assertThat((long) bytes.length).isLessThanOrEqualTo(RecordCodec.sizeBound(record));

                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
                assertRejectedOrCanonical(bytes);
            }
        }
    }

    private static void assertRejectedOrCanonical(byte[] bytes) {
        try {
            assertThat(RecordCodec.encode(RecordCodec.decode(bytes))).isEqualTo(bytes);
        } catch (MalformedRecordException e) {
            assertThat(e).hasNoCause();
        }
    }
}
