package io.gramme.node.replication.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.read.ReadEffect.Repair;
import io.gramme.node.replication.coordinator.read.ReadEffect.Respond;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Epoch;
import io.gramme.ring.ReplicaSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A consistent read returns the versions that it receives during its write-back (found by the simulator, swarm seed
 * 60).
 */
class ConsistentReadTest {
    private static final KeyRecord OLD = record(1);
    private static final KeyRecord NEW = record(2);
    private static final int[] OWNER = {};

    private static KeyRecord record(int version) {
        CausalContext context = CausalContext.EMPTY;
        for (int i = 1; i <= version; i++) {
            context = context.with(new Dot(7, i), i);
        }
        Content content = Content.value(ValueBytes.of("v" + version), "", 1);
        Sibling sibling = new Sibling(new Dot(7, version), version, content, null, List.of());
        return new KeyRecord(context, List.of(sibling), SiblingsMode.KEEP, List.of());
    }

    /** Owner 0 is down, and the reading node 3 stores its hint. */
    private static ReadCore core(int r) {
        PreferenceList preferences =
                new PreferenceList(ReplicaSet.of(0, 1, 2), ReplicaSet.EMPTY, 3, new int[] {3}, node -> node != 0);
        ReadCore core = new ReadCore(
                new ConsistencyLevel(r, 0, true),
                preferences,
                new ReadCore.Options(true, null, true),
                record -> record.hlc());
        core.start(0);
        return core;
    }

    private static KeyRecord returnedRecord(List<ReadEffect> effects) {
        assertThat(effects).anyMatch(effect -> effect instanceof Respond);
        return effects.stream()
                .filter(Respond.class::isInstance)
                .map(effect -> ((Respond) effect).merged())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aReadThatIsReroutedAfterTheSwitchNeedsAMajorityOfTheLargerReplicaSet() {
        ReadCore core = new ReadCore(
                new ConsistencyLevel(1, 0, true, true),
                new PreferenceList(ReplicaSet.of(0, 1, 2), ReplicaSet.EMPTY, 0, new int[0], node -> true),
                new ReadCore.Options(false, null, true),
                record -> record.hlc());
        core.start(0);
        assertThat(core.onRecord(0, OWNER, OLD)).noneMatch(Respond.class::isInstance);
        assertThat(returnedRecord(core.onRecord(1, OWNER, NEW))).isEqualTo(NEW);
    }

    @Test
    void returnsANewerRecordThatArrivesDuringTheWriteBack() {
        ReadCore core = core(1);
        assertThat(core.onRecord(3, new int[] {0}, OLD)).isEmpty();
        assertThat(returnedRecord(core.onRecord(1, OWNER, NEW))).isEqualTo(NEW);
        assertThat(core.achievedQuorum(Epoch.FIRST).replies()).isEqualTo(2);
    }

    @Test
    void sendsTheNewerRecordToNodesThatWereSentTheOlderOne() {
        ReadCore core = core(2);
        core.onRecord(3, new int[] {0}, OLD);
        List<ReadEffect> first = core.onAbsent(1);
        assertThat(first).containsExactly(new Repair(1, OLD));
        assertThat(core.onRecord(2, OWNER, NEW)).isEmpty();
        assertThat(core.onRepaired(1, true)).containsExactly(new Repair(1, NEW));
        assertThat(returnedRecord(core.onRepaired(1, true))).isEqualTo(NEW);
    }
}
