package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.ABSENT;
import static io.gramme.node.store.document.DocumentReplica.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.document.DocumentEditor.Applied;
import io.gramme.node.store.document.DocumentEditor.Edit;
import io.gramme.node.store.document.Patch.Format;
import org.junit.jupiter.api.Test;

/** A patch that renews the TTL changes the expiry of a document, and nothing else. */
class RenewalTest {
    private static final String RENEW = "{'renew':true}";

    private final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
    private final long startMillis = clock.millis;
    private final DocumentReplica a = new DocumentReplica(0, clock);
    private final DocumentReplica b = new DocumentReplica(1, clock);

    private void patch(DocumentReplica owner, String patch, int expirySeconds) {
        long expiryMillis = startMillis + expirySeconds * 1_000L;
        assertThat(owner.apply(new Edit(parse(Format.OPERATIONS, patch), null, null, expiryMillis, 1_000)))
                .isInstanceOf(Applied.class);
    }

    /** Asserts that both orders of the merge give a document that lasts exactly until the given second. */
    private void assertLastsUntil(int seconds, String json) {
        KeyRecord.Merged merged = KeyRecord.mergeWithCounts(a.record(), b.record());
        assertThat(merged.duplicateDots()).isZero();
        assertThat(merged.record()).isEqualTo(KeyRecord.merge(b.record(), a.record()));
        long expiryMillis = startMillis + seconds * 1_000L;
        assertThat(DocumentReplica.view(merged.record(), expiryMillis - 1)).isEqualTo(json);
        assertThat(DocumentReplica.view(merged.record(), expiryMillis)).isEqualTo(ABSENT);
    }

    @Test
    void renewsEveryPartOnEveryOwner() {
        patch(a, "{'merge':{'o':{'x':1}},'add':{'/s':[1]},'inc':{'/n':1}}", 10);
        patch(b.receive(a), "{'renew':true,'inc':{'/n':1}}", 60);

        assertLastsUntil(60, "{'n':2,'o':{'x':1},'s':[1]}");
    }

    @Test
    void theLaterRenewalWinsEvenIfItIsShorter() {
        patch(a.put("{'x':1}"), RENEW, 60);
        patch(b.receive(a), RENEW, 5);

        assertLastsUntil(5, "{'x':1}");
    }

    @Test
    void concurrentRenewalsKeepIncrementsAndRemovals() {
        patch(a, "{'merge':{'gone':1},'inc':{'/n':5}}", 10);
        patch(b.receive(a), "{'renew':true,'inc':{'/n':1}}", 60);
        patch(a, "{'renew':true,'unset':['/gone'],'inc':{'/n':2}}", 60);

        assertLastsUntil(60, "{'n':8}");
    }

    @Test
    void aPatchAfterTheOldExpiryChangesOnlyWhatItNames() {
        b.keepsExpired = true;
        patch(a, "{'merge':{'kept':1,'set':1,'unset':1,'array':[1,2]},'add':{'/s':[1,2]},'inc':{'/n':5}}", 10);
        patch(a, "{'remove':{'/array':[2]}}", 10);
        b.receive(a);
        patch(a, RENEW, 60);
        clock.millis += 10_000;

        patch(b, "{'merge':{'set':2},'unset':['/unset'],'remove':{'/s':[2]},'inc':{'/n':1}}", 60);

        assertThat(b.get()).isEqualTo("{'n':1,'set':2}");
        assertLastsUntil(60, "{'array':[1],'kept':1,'n':6,'s':[1],'set':2}");
    }

    @Test
    void keepsFewExpiredGenerationsAndNoneAfterAReadOfAllOwners() {
        a.keepsExpired = true;
        for (int window = 1; window <= 10; window++) {
            patch(a, "{'inc':{'':1}}", window);
            clock.millis += 1_000;
        }
        assertThat(shareCount(a)).isEqualTo(ExpiredEntries.MAX_EXPIRY_TIMES + 1);

        a.apply(new Edit(parse(Format.OPERATIONS, "{'inc':{'':1}}"), null, null, 0, 1_000), true);

        assertThat(shareCount(a)).isOne();
    }

    private static long shareCount(DocumentReplica owner) {
        return owner.record().siblings().stream()
                .filter(sibling -> sibling.entry() instanceof DocumentEntry.Share)
                .count();
    }

    @Test
    void neitherRevivesNorCreatesADocument() {
        patch(a, "{'inc':{'/n':5}}", 10);
        clock.millis += 10_000;
        patch(a, RENEW, 60);

        assertThat(a.get()).isEqualTo(ABSENT);
    }

    @Test
    void renewsAValueFromBeforeTheBucketsSetting() {
        b.receive(a.putPlain("{'x':1}"));
        patch(a, RENEW, 60);

        assertLastsUntil(60, "{'x':1}");
    }

    @Test
    void survivesAConcurrentFold() {
        patch(a, "{'inc':{'':1}}", 10);
        patch(b.receive(a), "{'inc':{'':2}}", 10);
        a.receive(b).fold();
        patch(b.receive(a), RENEW, 60);
        a.fold();

        assertLastsUntil(60, "3");
    }

    @Test
    void ownersThatWouldCombineDifferentSharesDoNotAgreeToFold() {
        patch(a, "{'inc':{'':1}}", 10);
        patch(b, "{'inc':{'':2}}", 11);
        b.receive(a.receive(b).fold());
        patch(b, RENEW, 60);

        assertThat(Folding.digest(a.record(), clock.millis)).isNotEqualTo(Folding.digest(b.record(), clock.millis));
    }

    @Test
    void anOwnerContinuesOnlyItsLastShare() {
        patch(a, "{'inc':{'':1}}", 10);
        patch(b, "{'inc':{'':2}}", 11);
        patch(a.receive(b), "{'inc':{'':4}}", 11);

        patch(a, "{'renew':true,'inc':{'':8}}", 60);

        assertThat(a.record().siblings().stream()
                        .map(Sibling::entry)
                        .filter(Share.class::isInstance)
                        .map(share -> ((Share) share).total()))
                .containsExactlyInAnyOrder(1L, 2L, 12L);
    }
}
