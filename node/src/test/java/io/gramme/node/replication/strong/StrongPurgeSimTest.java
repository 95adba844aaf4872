package io.gramme.node.replication.strong;

import static io.gramme.node.app.StrongCommands.add;
import static io.gramme.node.app.StrongCommands.create;
import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static io.gramme.node.replication.coordinator.StrongCommand.SETTLE;
import static io.gramme.node.replication.coordinator.StrongCommand.acquire;
import static io.gramme.node.replication.coordinator.StrongCommand.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.PurgeFixture;
import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.replication.coordinator.StrongResult.OutsideReceiptWindow;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Purges and repairs of strong keys. */
@Tag("full")
class StrongPurgeSimTest {
    private final StrongFixture fixture = StrongFixture.withThreeNodes(StrongFixture.FAST_PURGE);
    private final StrongNode a = fixture.a;
    private final StrongNode b = fixture.b;
    private final StrongNode c = fixture.c;

    @Test
    void aTombstoneIsPurgedOnlyOnceEveryOwnerHasVotedForIt() {
        a.apply(put("v"));
        a.proposeToMinority(DELETE);
        a.copyTo(b, c);
        Rule noRewrites = fixture.interceptor.drop(Prepare.class, Accept.class);

        fixture.run(Duration.ofMinutes(3));
        assertThat(fixture.nodes).allMatch(node -> node.storedRecord() != null);

        noRewrites.remove();
        fixture.awaitPurged(a, b, c);
    }

    @Test
    void aLateAcceptDoesNotResurrectAPurgedKey() {
        Rule delayedAccept = fixture.interceptor.hold(Accept.class).to(c).once();
        a.apply(put("v"));
        Applied deleted = a.apply(DELETE);
        fixture.run(Duration.ofSeconds(1));
        fixture.awaitPurged(a, b, c);

        delayedAccept.remove();
        fixture.run(Duration.ofSeconds(1));

        assertThat(c.storedRecord()).isNull();
        assertThat(c.get()).isEqualTo(StrongNode.ABSENT);
        assertThat(c.apply(create("w")).version()).isGreaterThan(deleted.version());
    }

    @Test
    void aLateAcceptIsNotStoredIfTheLedgerEntryIsUnreadable() {
        Rule delayedAccept = fixture.interceptor.hold(Accept.class).to(c).once();
        a.apply(put("v"));
        a.apply(DELETE);
        fixture.run(Duration.ofSeconds(1));
        fixture.awaitPurged(a, b, c);
        PurgeFixture.damageLedgerEntry(c.records().storage(), fixture.key);

        delayedAccept.remove();
        fixture.run(Duration.ofMillis(500));

        assertThat(c.storedRecord()).isNull();
    }

    @Test
    void anExpiredValueIsPurgedWithoutARead() {
        a.apply(put("v", 1_000));
        fixture.run(Duration.ofSeconds(1));

        fixture.awaitPurged(a, b, c);
    }

    private Attempt addAndPurge() {
        Attempt attempt = fixture.firstAttempt(0);
        a.begin(add(1), attempt).await(Applied.class);
        a.apply(DELETE);
        fixture.run(Duration.ofSeconds(1));
        fixture.awaitPurged(a, b, c);
        fixture.await(
                "the ledgers have dropped the key",
                () -> fixture.nodes.stream().allMatch(node -> node.records().purgedRecord(fixture.key) == null));
        return attempt;
    }

    @Test
    void aRetryIsNotAppliedAgainAfterThePurgeOfItsReceipt() {
        Attempt attempt = addAndPurge();

        a.begin(add(1), StrongFixture.retryOf(attempt)).await(OutsideReceiptWindow.class);
    }

    @Test
    void thePurgeHorizonMovesWithThePartition() {
        Attempt attempt = addAndPurge();
        StrongNode d = fixture.startSpareNode();
        StrongNode e = fixture.startSpareNode();
        fixture.replace(c, a, d);
        fixture.awaitMoved(c, d);
        fixture.replace(c, b, e);
        fixture.awaitMoved(c, d, e);

        fixture.runWithout(
                c, () -> d.begin(add(1), StrongFixture.retryOf(attempt)).await(OutsideReceiptWindow.class));
    }

    @Test
    void fencingTokensIncreaseAcrossAPurgeAndABackwardClockStep() {
        long token = a.apply(acquire("first", 10_000)).sumOrToken();
        a.apply(release(token));
        addAndPurge();
        fixture.stepClocks(Duration.ofHours(-1));
        fixture.run(Duration.ofSeconds(30));

        assertThat(fixture.runWithout(a, () -> b.apply(acquire("second", 10_000)))
                        .sumOrToken())
                .isGreaterThan(token);
    }

    @Test
    void repairDistinguishesTwoPositionsOfOneVersion() {
        a.apply(put("v"));
        fixture.runWithout(c, () -> a.read(SETTLE));
        assertThat(c.record().siblings()).isEqualTo(a.record().siblings());
        assertThat(c.records().versionHash(c.record())).isNotEqualTo(a.records().versionHash(a.record()));
    }
}
