package io.gramme.node.app;

import static io.gramme.node.app.StrongCommands.add;
import static io.gramme.node.app.StrongCommands.create;
import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static io.gramme.node.replication.coordinator.StrongCommand.SETTLE;
import static io.gramme.node.replication.coordinator.StrongCommand.acquire;
import static io.gramme.node.replication.coordinator.StrongCommand.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.Wiretap.Rule;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.replication.coordinator.StrongResult.TooLate;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Purges and repairs of strong keys. */
class StrongPurgeSimTest {
    private final StrongScene scene = StrongScene.three(StrongScene.PURGING);
    private final StrongNode a = scene.a;
    private final StrongNode b = scene.b;
    private final StrongNode c = scene.c;

    @Test
    void aTombstoneIsPurgedOnlyOnceEveryOwnerHasVotedForIt() {
        a.apply(put("v"));
        a.strand(DELETE);
        a.copyTo(b, c);
        Rule noRewrites = scene.wire.drop(Prepare.class, Accept.class);

        scene.run(Duration.ofMinutes(3));
        assertThat(scene.nodes).allMatch(node -> node.stored() != null);

        noRewrites.end();
        scene.untilPurged(a, b, c);
    }

    @Test
    void aLateAcceptDoesNotResurrectAPurgedKey() {
        Rule late = scene.wire.hold(Accept.class).to(c).once();
        a.apply(put("v"));
        Applied deleted = a.apply(DELETE);
        scene.run(Duration.ofSeconds(1));
        scene.untilPurged(a, b, c);

        late.end();
        scene.run(Duration.ofSeconds(1));

        assertThat(c.stored()).isNull();
        assertThat(c.get()).isEqualTo(StrongNode.ABSENT);
        assertThat(c.apply(create("w")).version()).isGreaterThan(deleted.version());
    }

    @Test
    void aLateAcceptDoesNotPassAnUnreadableLedgerEntry() {
        Rule late = scene.wire.hold(Accept.class).to(c).once();
        a.apply(put("v"));
        a.apply(DELETE);
        scene.run(Duration.ofSeconds(1));
        scene.untilPurged(a, b, c);
        PurgeScene.damageLedgerEntry(c.records().storage(), scene.key);

        late.end();
        scene.run(Duration.ofMillis(500));

        assertThat(c.stored()).isNull();
    }

    @Test
    void anExpiredValueIsPurgedWithoutARead() {
        a.apply(put("v", 1_000));
        scene.run(Duration.ofSeconds(1));

        scene.untilPurged(a, b, c);
    }

    private Attempt addAndPurge() {
        Attempt attempt = scene.first(0);
        a.begin(add(1), attempt).await(Applied.class);
        a.apply(DELETE);
        scene.run(Duration.ofSeconds(1));
        scene.untilPurged(a, b, c);
        scene.until(
                "the ledgers have dropped the key",
                () -> scene.nodes.stream().allMatch(node -> node.records().purged(scene.key) == null));
        return attempt;
    }

    @Test
    void aRepeatIsNotAppliedAgainAfterThePurgeOfItsReceipt() {
        Attempt attempt = addAndPurge();

        a.begin(add(1), StrongScene.repeat(attempt)).await(TooLate.class);
    }

    @Test
    void thePurgeHorizonMovesWithThePartition() {
        Attempt attempt = addAndPurge();
        StrongNode d = scene.spare();
        StrongNode e = scene.spare();
        scene.replace(c, a, d);
        scene.untilMoved(c, d);
        scene.replace(c, b, e);
        scene.untilMoved(c, d, e);

        scene.without(c, () -> d.begin(add(1), StrongScene.repeat(attempt)).await(TooLate.class));
    }

    @Test
    void tokensGrowAcrossAPurgeWhileClocksGoBack() {
        long token = a.apply(acquire("first", 10_000)).number();
        a.apply(release(token));
        addAndPurge();
        scene.stepClocks(Duration.ofHours(-1));
        scene.run(Duration.ofSeconds(30));

        assertThat(scene.without(a, () -> b.apply(acquire("second", 10_000))).number())
                .isGreaterThan(token);
    }

    @Test
    void repairDistinguishesTwoPositionsOfOneVersion() {
        a.apply(put("v"));
        scene.without(c, () -> a.read(SETTLE));
        assertThat(c.record().siblings()).isEqualTo(a.record().siblings());
        assertThat(c.records().versionHash(c.record())).isNotEqualTo(a.records().versionHash(a.record()));
    }
}
