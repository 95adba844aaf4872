package io.gramme.node.replication.coordinator.write;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.ABSENT;
import static io.gramme.node.app.DocumentFixture.B;
import static io.gramme.node.app.DocumentFixture.C;
import static io.gramme.node.app.DocumentFixture.FALLBACK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentFixture;
import io.gramme.node.app.DocumentFixture.Write;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.WriteApplier;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests at owners that have missed writes, or whose peers are down, on complete nodes. */
@Tag("full")
class MissedWritesSimTest {
    /** Starts C while the only hint for it is on a dead fallback. */
    private static void returnWithoutHints(DocumentFixture fixture) {
        fixture.node(FALLBACK).kill();
        fixture.start(C);
    }

    @Test
    void aPatchKeepsAnExpiryThatItsCoordinatorHasMissed() {
        DocumentFixture fixture = new DocumentFixture(4);
        fixture.put("{'n':0}").w(3).succeedsAt(A);
        fixture.node(C).kill();
        fixture.put("{'n':1}").ttl(Duration.ofMinutes(1)).succeedsAt(A);
        returnWithoutHints(fixture);

        fixture.patch("{'inc':{'/n':1}}").succeedsAt(C);
        assertThat(fixture.awaitConverged()).isEqualTo("{'n':2}");
        fixture.run(Duration.ofMinutes(1));

        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);
    }

    @Test
    void anOwnerThatHasOnlyReachedAFallbackAgainDoesNotCreateTheDocumentAnew() {
        DocumentFixture fixture = new DocumentFixture(4);
        fixture.node(FALLBACK).kill();
        fixture.isolate(A);
        fixture.run(Duration.ofSeconds(15));
        fixture.increment(1).ttl(Duration.ofMinutes(1)).succeedsAt(B);
        fixture.heal();
        fixture.isolate(A, FALLBACK);
        fixture.start(FALLBACK);
        fixture.run(Duration.ofSeconds(2));

        fixture.increment(1).failsAt(A);
        fixture.run(Duration.ofSeconds(10));

        fixture.increment(1).succeedsAt(A);
    }

    @Test
    void anOwnerThatMissedARenewalDoesNotMakeTheDocumentPermanent() {
        DocumentFixture fixture = new DocumentFixture(4);
        fixture.increment(1).ttl(Duration.ofSeconds(5)).w(3).succeedsAt(A);
        fixture.isolate(A, FALLBACK);
        fixture.patch("{'renew':true}").ttl(Duration.ofMinutes(1)).succeedsAt(B);
        fixture.run(Duration.ofSeconds(10));

        fixture.increment(1).failsAt(A);
        fixture.heal();
        fixture.run(Duration.ofMinutes(1));

        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);
    }

    @ParameterizedTest
    @EnumSource(names = {"KEEP", "MERGE"})
    void aReturnedBodyIncludesWritesThatItsCoordinatorHasMissed(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(4, siblings);
        fixture.node(C).kill();
        fixture.put("10").succeedsAt(A);
        returnWithoutHints(fixture);
        assertThat(fixture.localRecord(C)).isNull();

        Write write = siblings == Siblings.MERGE ? fixture.increment(1) : fixture.put("1");
        LiveView body = requireNonNull(write.returningBody().succeedsAt(C).view());

        assertThat(body.siblings())
                .extracting(sibling -> new String(sibling.content().value().toByteArray(), UTF_8))
                .containsExactlyInAnyOrderElementsOf(siblings == Siblings.MERGE ? List.of("11") : List.of("10", "1"));
    }

    @Test
    void oneOwnerAndAFallbackReturnAValueButReportNoAbsence() {
        DocumentFixture fixture = new DocumentFixture(4, Siblings.KEEP);
        fixture.put("1").ttl(Duration.ofMinutes(1)).w(3).succeedsAt(A);
        fixture.node(B).kill();
        fixture.node(C).kill();

        for (int node : new int[] {A, FALLBACK}) {
            assertThat(fixture.get(node)).isInstanceOfSatisfying(ReadResult.Found.class, found -> {
                assertThat(found.achievedQuorum().replies()).isEqualTo(2);
                assertThat(found.achievedQuorum().owners()).isEqualTo(1);
            });
        }
        fixture.put("2").ifMatch("*").failsAt(A);
        fixture.run(Duration.ofMinutes(1));
        fixture.put("3").returningBody().failsAt(A);
        assertThat(fixture.get(A)).isInstanceOf(RequestFailure.class);
    }

    @Test
    void aRenewalAlsoExtendsTheFieldsOfAConcurrentPatch() {
        DocumentFixture fixture = new DocumentFixture(3);
        fixture.patch("{'merge':{'role':'guest'},'inc':{'/n':1}}")
                .ttl(Duration.ofSeconds(8))
                .w(3)
                .succeedsAt(B);

        fixture.patch("{'renew':true}").ttl(Duration.ofMinutes(1)).send(A, ignored -> {});
        fixture.patch("{'merge':{'role':'member'},'inc':{'/n':1}}").send(B, ignored -> {});
        fixture.run(Duration.ofSeconds(30));

        assertThat(fixture.awaitConverged()).isEqualTo("{'n':2,'role':'member'}");
        fixture.run(Duration.ofSeconds(31));
        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);
    }

    @Test
    void aPatchReturnsItsDocumentEvenIfThatExpiresBeforeTheResponse() {
        DocumentFixture fixture = new DocumentFixture(3);
        List.of(A, B, C).forEach(node -> fixture.slowDownFsyncs(node, Duration.ofMillis(100)));

        WriteResult.Written written =
                fixture.increment(1).ttl(Duration.ofMillis(50)).returningBody().succeedsAt(A);

        assertThat(requireNonNull(written.view()).siblings()).hasSize(1);
    }

    @Test
    void aReadWaitsForOwnersThatAreMerelySlow() {
        DocumentFixture fixture = new DocumentFixture(4, Siblings.KEEP);
        fixture.put("1").w(3).succeedsAt(A);
        fixture.node(B).pause();
        fixture.node(C).pause();
        fixture.cluster.loop.schedule(Duration.ofMillis(400).toNanos(), "resume", fixture.node(B)::resume);

        assertThat(fixture.get(A))
                .isInstanceOfSatisfying(
                        ReadResult.Found.class,
                        found -> assertThat(found.achievedQuorum().owners()).isEqualTo(2));
    }

    @Test
    void expiredValuesAndTombstonesDoNotCountAsSiblings() {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.KEEP);
        fixture.put("1").succeedsAt(A);
        for (int i = 0; i < 2 * WriteApplier.MAX_SIBLINGS; i++) {
            fixture.put("2").ttl(Duration.ofMillis(10)).succeedsAt(A);
            fixture.delete().context(fixture.put("3").succeedsAt(A).context()).succeedsAt(A);
            fixture.run(Duration.ofMillis(20));
        }

        assertThat(fixture.awaitConverged()).isEqualTo("1");
        assertThat(requireNonNull(fixture.localRecord(A)).siblings())
                .hasSizeLessThanOrEqualTo(WriteApplier.MAX_SIBLINGS + 1);
    }
}
