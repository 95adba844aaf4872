package io.gramme.ring.codec;

import static io.gramme.ring.RingFixture.changed;
import static io.gramme.ring.RingFixture.commit;
import static io.gramme.ring.RingFixture.join;
import static io.gramme.ring.RingFixture.movingPartitions;
import static io.gramme.ring.RingFixture.ring;
import static io.gramme.ring.RingFixture.switchAll;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.HomeChange;
import io.gramme.ring.MemberState;
import io.gramme.ring.Members;
import io.gramme.ring.Region;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.RingFixture;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.Recovery;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.plan.Edit;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class RingCodecTest {
    private static final FeatureLevel LEVEL_2 = new FeatureLevel(2, "0.2");

    /** Successive versions of a ring: created, changed, half switched, cancelled, changed again, retired, recovered. */
    private static List<Ring> ringHistory() {
        return ringHistory(FeatureLevel.FIRST);
    }

    private static List<Ring> ringHistory(FeatureLevel level) {
        List<Ring> history = new ArrayList<>(List.of(ring(16, 3, 4, 2).with(level)));
        history.add(commit(last(history), join(4, "z2"), new Edit.Leave(1)));
        history.add(changed(RingChanges.switchPartitions(
                last(history), movingPartitions(last(history)).subList(0, 4), Set.of())));
        history.add(changed(RingChanges.cancel(last(history), Set.of())));
        history.add(commit(last(history), new Edit.Leave(1), new Edit.SetWeight(2, 333)));
        history.add(switchAll(last(history)));
        history.add(changed(RingChanges.retire(last(history), Set.of(1), Set.of())));
        history.add(changed(Recovery.recover(
                last(history), Set.copyOf(last(history).voters().nodes()), Set.of())));
        return history;
    }

    private static Ring last(List<Ring> history) {
        return history.get(history.size() - 1);
    }

    @Test
    void everyRingReadsBackEqual() {
        for (FeatureLevel level : List.of(FeatureLevel.FIRST, LEVEL_2)) {
            for (Ring ring : ringHistory(level)) {
                assertThat(ring.level()).isEqualTo(level);
                assertThat(RingCodec.decode(RingCodec.encode(ring))).isEqualTo(new Decoded.Valid<>(ring));
            }
        }
    }

    /** So the first release reads every ring and delta of level 1, and none of a later one. */
    @Test
    void onlyTheHeaderEncodesTheLevel() {
        byte[] header = {2, 2, 3, '0', '.', '2'};
        List<Ring> history = ringHistory();
        for (Ring ring : history) {
            byte[] first = RingCodec.encode(ring);
            assertThat(first[0]).isEqualTo((byte) 1);
            assertThat(RingCodec.encode(ring.with(LEVEL_2))).isEqualTo(concat(header, first));
        }
        RingDelta first = RingDelta.between(history.get(0), history.get(1));
        RingDelta second = new RingDelta(
                first.cluster(),
                first.from(),
                first.to(),
                first.members(),
                first.departed(),
                first.nextIndex(),
                first.voters(),
                LEVEL_2,
                first.changes());
        assertThat(DeltaCodec.encode(first)[0]).isEqualTo((byte) 1);
        assertThat(DeltaCodec.encode(second)).isEqualTo(concat(header, DeltaCodec.encode(first)));
    }

    private static byte[] concat(byte[] header, byte[] versionAndRest) {
        byte[] all = Arrays.copyOf(header, header.length + versionAndRest.length - 1);
        System.arraycopy(versionAndRest, 1, all, header.length, versionAndRest.length - 1);
        return all;
    }

    @Test
    void aDeltaLeadsToAHigherLevel() {
        Ring ring = ringHistory().get(1);
        Ring upgraded = changed(RingChanges.raiseFeatureLevel(ring, LEVEL_2, Set.of()));
        RingDelta delta = RingDelta.between(ring, upgraded);
        assertThat(DeltaCodec.decode(DeltaCodec.encode(delta))).isEqualTo(new Decoded.Valid<>(delta));
        assertThat(delta.applyTo(ring)).isEqualTo(new Decoded.Valid<>(upgraded));
    }

    @Test
    void rejectsDataOfALaterReleaseAndNamesThatRelease() {
        byte[] newerLevel = RingCodec.encode(ringHistory().get(0).with(LEVEL_2));
        newerLevel[1] = FeatureLevel.NEWEST + 1;
        assertThat(((Decoded.Invalid<Ring>) RingCodec.decode(newerLevel)).problem())
                .contains("feature level " + (FeatureLevel.NEWEST + 1), "start release 0.2 or a newer one");
        byte[] newerFormat = {7, 2, 3, '9', '.', '1', 55, 55, 55};
        assertThat(((Decoded.Invalid<Ring>) RingCodec.decode(newerFormat)).problem())
                .contains("format version 7", "start release 9.1 or a newer one");
        assertThat(((Decoded.Invalid<RingDelta>) DeltaCodec.decode(newerFormat)).problem())
                .contains("start release 9.1 or a newer one");
    }

    @Test
    void everyDeltaOverOneOrManyEpochsLeadsToTheLaterRing() {
        List<Ring> history = ringHistory();
        for (int from = 0; from < history.size(); from++) {
            for (int to = from; to < history.size(); to++) {
                RingDelta delta = RingDelta.between(history.get(from), history.get(to));
                Decoded<RingDelta> decoded = DeltaCodec.decode(DeltaCodec.encode(delta));
                assertThat(decoded).isEqualTo(new Decoded.Valid<>(delta));
                assertThat(delta.applyTo(history.get(from))).isEqualTo(new Decoded.Valid<>(history.get(to)));
            }
        }
    }

    @Test
    void aDeltaAppliesOnlyToItsBaseRing() {
        List<Ring> history = ringHistory();
        RingDelta delta = RingDelta.between(history.get(1), history.get(2));
        for (Ring ring : history) {
            if (!ring.equals(history.get(1))) {
                assertThat(delta.applyTo(ring)).isInstanceOf(Decoded.Invalid.class);
            }
        }
        RingDelta incomplete = new RingDelta(
                delta.cluster(),
                delta.from(),
                delta.to(),
                delta.members(),
                delta.departed(),
                delta.nextIndex(),
                delta.voters(),
                delta.level(),
                delta.changes().subList(1, delta.changes().size()));
        assertThat(incomplete.applyTo(history.get(1))).isInstanceOf(Decoded.Invalid.class);
    }

    @Test
    void aSwitchOfOnePartitionIsASmallDelta() {
        Ring ring = commit(ring(4096, 3, 16, 4), join(16, "z0"));
        Ring next = changed(
                RingChanges.switchPartitions(ring, movingPartitions(ring).subList(0, 1), Set.of()));
        assertThat(DeltaCodec.encode(RingDelta.between(ring, next))).hasSizeLessThan(80);
        assertThat(RingCodec.encode(next)).hasSizeLessThan(64 << 10);
    }

    @Test
    void differentRingsHaveDifferentHashes() {
        Map<Long, Ring> byHash = new HashMap<>();
        for (Ring ring : ringHistory()) {
            assertThat(byHash.put(RingCodec.hash(ring), ring)).isNull();
        }
        Ring ring = ringHistory().get(0);
        assertThat(RingCodec.hash(commit(ring, join(8, "z1"))))
                .isNotEqualTo(RingCodec.hash(commit(ring, join(9, "z1"))));
        assertThat(RingCodec.hash(ring)).isEqualTo(RingCodec.hash(ring(16, 3, 4, 2)));
    }

    /** Frozen: rings in this format are stored on disk and exchanged between nodes of different builds. */
    @Test
    void readsAndWritesTheGoldenBytes() throws IOException {
        byte[] bytes = golden("ring-v1.hex");
        Ring ring = ((Decoded.Valid<Ring>) RingCodec.decode(bytes)).value();
        assertThat(RingCodec.encode(ring)).isEqualTo(bytes);
        assertThat(RingCodec.hash(ring)).isEqualTo(0x1bef170bff6c9addL);
        assertThat(ring.epoch()).isEqualTo(new Epoch(1, 3));
        assertThat(ring.shape()).isEqualTo(RingShape.of(RingFixture.CLUSTER, 16, 3));
        assertThat(ring.members().all()).hasSize(5);
        assertThat(ring.members().at(4))
                .isEqualTo(RingFixture.node(4, "z2", 100).toMember(4));
        assertThat(ring.members().at(1).state()).isEqualTo(MemberState.LEAVING);
        assertThat(ring.current(0)).isEqualTo(ReplicaSet.of(0, 4, 3));
        assertThat(ring.target(15)).isEqualTo(ReplicaSet.of(0, 3, 4));
    }

    @Test
    void readsAndWritesTheGoldenBytesOfADelta() throws IOException {
        byte[] bytes = golden("delta-v1.hex");
        RingDelta delta = ((Decoded.Valid<RingDelta>) DeltaCodec.decode(bytes)).value();
        assertThat(DeltaCodec.encode(delta)).isEqualTo(bytes);
        assertThat(delta.from().epoch()).isEqualTo(Epoch.FIRST);
        assertThat(delta.to().epoch()).isEqualTo(new Epoch(2, 8));
        assertThat(delta.departed()).extracting(Members.Departed::index).containsExactly(1);
        assertThat(delta.nextIndex()).isEqualTo(256);
    }

    @Test
    void readsAndWritesTheGoldenBytesOfTheSecondLevel() throws IOException {
        byte[] bytes = golden("ring-v2.hex");
        Ring ring = ((Decoded.Valid<Ring>) RingCodec.decode(bytes)).value();
        assertThat(RingCodec.encode(ring)).isEqualTo(bytes);
        assertThat(ring.level()).isEqualTo(LEVEL_2);
        assertThat(RingCodec.encode(ring.with(FeatureLevel.FIRST))).isEqualTo(golden("ring-v1.hex"));
        byte[] upgradeDelta = golden("delta-v2.hex");
        RingDelta delta = ((Decoded.Valid<RingDelta>) DeltaCodec.decode(upgradeDelta)).value();
        assertThat(DeltaCodec.encode(delta)).isEqualTo(upgradeDelta);
        assertThat(delta.level()).isEqualTo(LEVEL_2);
        assertThat(delta.from().epoch()).isEqualTo(Epoch.FIRST);
        assertThat(delta.changes()).isEmpty();
    }

    @Test
    void readsAndWritesTheGoldenBytesWithStrongKeys() throws IOException {
        FeatureLevel strong = new FeatureLevel(4, "0.4.0", 3);
        byte[] bytes = golden("ring-v3.hex");
        Ring ring = ((Decoded.Valid<Ring>) RingCodec.decode(bytes)).value();
        assertThat(ring.level()).isEqualTo(strong);
        assertThat(RingCodec.encode(ring)).isEqualTo(bytes);
        assertThat(RingCodec.encode(ring.with(FeatureLevel.FIRST))).isEqualTo(golden("ring-v1.hex"));
        byte[] enablingDelta = golden("delta-v3.hex");
        RingDelta delta = ((Decoded.Valid<RingDelta>) DeltaCodec.decode(enablingDelta)).value();
        assertThat(delta.level()).isEqualTo(strong.withStrongSince(2));
        assertThat(DeltaCodec.encode(delta)).isEqualTo(enablingDelta);
    }

    @Test
    void readsAndWritesTheGoldenBytesWithRegions() throws IOException {
        byte[] bytes = golden("ring-v4.hex");
        Ring ring = ((Decoded.Valid<Ring>) RingCodec.decode(bytes)).value();
        assertThat(RingCodec.encode(ring)).isEqualTo(bytes);
        assertThat(RingCodec.hash(ring)).isEqualTo(0xce0a802dac95839cL);
        assertThat(ring.level()).isEqualTo(new FeatureLevel(4, "0.4.0", 2));
        assertThat(ring.regions().all())
                .extracting(Region::toString)
                .containsExactly("eu (serving, N = 3)", "us (serving, N = 2)", "south (leaving, N = 3)");
        assertThat(ring.regions().home().name()).isEqualTo("us");
        assertThat(ring.regions().homeChange()).isEqualTo(new HomeChange(new Epoch(1, 4).packed(), 0, 0));
        assertThat(ring.members().at(5).region()).isEqualTo(2);
        assertThat(ring.current(0)).isEqualTo(ReplicaSet.of(6, 0, 3));
        assertThat(ring.target(0)).isEqualTo(ReplicaSet.of(6, 3));
        assertThat(ring.seenFromRegion(0).current(0)).isEqualTo(ReplicaSet.of(4, 1, 2));
    }

    @Test
    void aDeltaEnablesStrongKeys() {
        Ring ring = ringHistory(FeatureLevel.SUPPORTED).get(1);
        Ring enabled = changed(RingChanges.enableStrongKeys(ring, Set.of()));
        RingDelta delta = RingDelta.between(ring, enabled);
        assertThat(RingCodec.encode(ring)[0]).isEqualTo((byte) 2);
        assertThat(RingCodec.encode(enabled)[0]).isEqualTo((byte) 3);
        assertThat(DeltaCodec.decode(DeltaCodec.encode(delta))).isEqualTo(new Decoded.Valid<>(delta));
        assertThat(delta.applyTo(ring)).isEqualTo(new Decoded.Valid<>(enabled));
    }

    @Test
    void rejectsTheThirdFormatWithoutStrongKeysOrBelowTheirLevel() throws IOException {
        byte[] notEnabled = golden("ring-v3.hex");
        notEnabled[8] = 0;
        assertInvalid(RingCodec.decode(notEnabled));
        byte[] lowLevel = golden("ring-v3.hex");
        lowLevel[1] = 3;
        assertInvalid(RingCodec.decode(lowLevel));
    }

    private static byte[] golden(String name) throws IOException {
        try (InputStream in = RingCodecTest.class.getResourceAsStream("/golden/" + name)) {
            String hex = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
            return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
        }
    }

    @Test
    void rejectsEveryTruncationAndTrailingBytes() {
        byte[] bytes = RingCodec.encode(ringHistory().get(2));
        for (int length = 0; length < bytes.length; length++) {
            assertInvalid(RingCodec.decode(Arrays.copyOf(bytes, length)));
        }
        assertInvalid(RingCodec.decode(Arrays.copyOf(bytes, bytes.length + 1)));
    }

    @Test
    void acceptsDamagedBytesOnlyWhereTheyAreTheEncodingOfAnotherRing() {
        Ring first = ringHistory().get(0);
        Ring later = ringHistory().get(6);
        byte[] bytes = RingCodec.encode(later);
        byte[] delta = DeltaCodec.encode(RingDelta.between(first, later));
        Random random = new Random(11);
        int refused = 0;
        for (int i = 0; i < 10_000; i++) {
            byte[] damaged = damage(random, bytes);
            if (RingCodec.decode(damaged) instanceof Decoded.Valid<Ring> ring) {
                assertThat(RingCodec.encode(ring.value())).isEqualTo(damaged);
            } else {
                refused++;
            }
            byte[] damagedDelta = damage(random, delta);
            if (DeltaCodec.decode(damagedDelta) instanceof Decoded.Valid<RingDelta> decoded) {
                assertThat(DeltaCodec.encode(decoded.value())).isEqualTo(damagedDelta);
                boolean yieldsWrongRing = decoded.value().applyTo(first) instanceof Decoded.Valid<Ring> next
                        && !next.value().equals(later);
                assertThat(yieldsWrongRing).isFalse();
            }
        }
        assertThat(refused).isGreaterThan(1000);
    }

    private static byte[] damage(Random random, byte[] bytes) {
        byte[] damaged = bytes.clone();
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
        }
        return damaged;
    }

    @Test
    void rejectsRandomBytesAndHugeCountsWithoutLargeAllocations() {
        Random random = new Random(12);
        for (int i = 0; i < 10_000; i++) {
            byte[] randomBytes = new byte[random.nextInt(300)];
            random.nextBytes(randomBytes);
            if (randomBytes.length > 0) {
                randomBytes[0] = 1;
            }
            assertInvalid(RingCodec.decode(randomBytes));
            assertInvalid(DeltaCodec.decode(randomBytes));
        }
        assertInvalid(RingCodec.decode(new byte[RingCodec.MAX_BYTES + 1]));
    }

    private static void assertInvalid(Decoded<?> decoded) {
        assertThat(decoded).isInstanceOf(Decoded.Invalid.class);
        assertThat(((Decoded.Invalid<?>) decoded).problem()).isNotEmpty();
    }
}
