package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class KeyRecordTest {
    private static final SipHash TREE_KEY = SipHash.withKey(1, 2);
    private final ScenarioNode a = new ScenarioNode(1).at(1_000);
    private final ScenarioNode b = new ScenarioNode(2).at(1_000);

    private void putExpiring(ScenarioNode node, String value, CausalContext context, long expiryMillis) {
        Content content = Content.value(ValueBytes.of(value), "", 1_000).expiringAt(expiryMillis);
        node.apply(new Write(content, context, null, SiblingsMode.KEEP));
    }

    @Test
    void anExpiredVersionReadsAsNotFoundAndStays() {
        putExpiring(a, "v", CausalContext.EMPTY, 5_000);
        assertThat(a.record().liveAt(4_999).siblings()).hasSize(1);
        assertThat(a.record().liveAt(5_000).isNotFound()).isTrue();
        assertThat(a.record().liveAt(5_000).context()).isEqualTo(a.record().context());
        assertThat(a.record().siblings()).hasSize(1);
    }

    @Test
    void expiryAffectsNeitherTheVersionHashNorTheMerge() {
        putExpiring(a, "v", CausalContext.EMPTY, 5_000);
        putExpiring(b, "v", CausalContext.EMPTY, 9_000);
        ScenarioNode clone = new ScenarioNode(1).at(1_000);
        putExpiring(clone, "v", CausalContext.EMPTY, 7_777);
        assertThat(clone.record().versionHash(TREE_KEY)).isEqualTo(a.record().versionHash(TREE_KEY));
        assertThat(a.receive(b).record().siblings()).hasSize(2);
        assertThat(a.record().headerValues(TREE_KEY).expiryMillis()).isEqualTo(5_000);
    }

    @Test
    void theVersionHashDistinguishesContextsAndDots() {
        a.put("v1", CausalContext.EMPTY);
        long first = a.record().versionHash(TREE_KEY);
        a.put("v2", CausalContext.EMPTY);
        long twoSiblingsHash = a.record().versionHash(TREE_KEY);
        KeyRecord oneSibling =
                new KeyRecord(a.get(), a.record().siblings().subList(1, 2), SiblingsMode.KEEP, List.of());
        assertThat(List.of(first, twoSiblingsHash, oneSibling.versionHash(TREE_KEY)))
                .doesNotHaveDuplicates();
        assertThat(a.record().versionHash(SipHash.withKey(1, 3))).isNotEqualTo(twoSiblingsHash);
    }

    @Test
    void theEtagChangesExactlyWithTheVisibleDots() {
        a.put("v", CausalContext.EMPTY);
        String first = a.record().liveAt(0).etag();
        assertThat(first).matches("[0-9a-f]{16}");
        assertThat(b.receive(a).record().liveAt(0).etag()).isEqualTo(first);
        a.put("v", a.get());
        assertThat(a.record().liveAt(0).etag()).isNotEqualTo(first);
    }

    @Test
    void theHeaderHasTheFieldsThatTheIndexNeeds() {
        a.put("v", CausalContext.EMPTY);
        a.delete(a.get());
        HeaderValues header = a.record().headerValues(TREE_KEY);
        assertThat(header.onlyTombstones()).isTrue();
        assertThat(header.lww()).isFalse();
        assertThat(header.hlc()).isEqualTo(a.record().hlc());
        assertThat(header.versionHash()).isEqualTo(a.record().versionHash(TREE_KEY));
        assertThat(header.expiryMillis()).isZero();
    }

    @Test
    void theContextOfOneSiblingReplacesThatSiblingAlone() {
        a.put("v1", CausalContext.EMPTY);
        a.put("v2", CausalContext.EMPTY);
        a.put("v3", LiveView.contextOf(a.record().siblings().get(1)));
        assertThat(a.values()).containsExactly("v1", "v3");
    }

    @Test
    void aPurgedKeyStaysDeadAgainstLateCopies() {
        a.put("v", CausalContext.EMPTY);
        KeyRecord delayedCopy = a.record();
        a.delete(a.get());
        LedgerEntry ledger = new LedgerEntry(LedgerEntry.Kind.PURGED, a.get());
        assertThat(ledger.merge(null, delayedCopy)).isNull();
        assertThat(ledger.merge(null, a.record())).isNull();
        b.put("new", CausalContext.EMPTY);
        KeyRecord merged = ledger.merge(null, b.record());
        assertThat(ScenarioNode.values(merged)).containsExactly("new");
        assertThat(KeyRecord.merge(merged, delayedCopy).siblings()).hasSize(1);
        assertThat(ledger.merge(b.record(), delayedCopy).siblings()).hasSize(1);
    }

    private static KeyRecord lwwRecord(Dot dot, long hlc, Content content) {
        Sibling only = new Sibling(dot, hlc, content, null, List.of());
        return new KeyRecord(CausalContext.of(dot, hlc), List.of(only), SiblingsMode.LWW, List.of());
    }

    /**
     * One owner has purged the deletion and then accepted a write with an earlier timestamp; the others still have the
     * deletion.
     */
    @Test
    void anOwnerThatPurgedADeletionConvergesWithThoseThatHaveIt() {
        KeyRecord deletion = lwwRecord(new Dot(1, 1), 9, Content.deletion(0));
        KeyRecord write = lwwRecord(new Dot(2, 1), 5, Content.value(ValueBytes.of("v"), "", 0));
        LedgerEntry ledger = new LedgerEntry(LedgerEntry.Kind.PURGED, deletion.context());
        KeyRecord purgedOwner = ledger.merge(null, write);
        KeyRecord otherOwners = KeyRecord.merge(deletion, write);
        assertThat(purgedOwner.hasSameVersions(otherOwners)).isFalse();
        assertThat(ledger.merge(purgedOwner, otherOwners).hasSameVersions(otherOwners))
                .isTrue();
        assertThat(KeyRecord.merge(otherOwners, purgedOwner).hasSameVersions(otherOwners))
                .isTrue();
        KeyRecord value = lwwRecord(new Dot(1, 1), 9, Content.value(ValueBytes.of("old"), "", 0));
        assertThat(ledger.merge(purgedOwner, KeyRecord.merge(value, write)))
                .as("no value comes back")
                .isNull();
    }

    @Test
    void aTrimmedRecordAgreesWithAnOwnerThatMissedTheTrim() {
        a.put("v1", CausalContext.EMPTY);
        KeyRecord old = a.record();
        b.receive(a).put("v2", b.get());
        KeyRecord full = b.record();
        KeyRecord.Trimmed trimmed = full.trimmed();
        assertThat(trimmed.record().context().vector().size()).isEqualTo(1);
        assertThat(trimmed.record().trimmed()).isNull();
        LedgerEntry ledger = new LedgerEntry(LedgerEntry.Kind.TRIMMED, trimmed.removed());
        assertThat(ledger.merge(trimmed.record(), trimmed.record())).isEqualTo(trimmed.record());
        assertThat(ledger.merge(trimmed.record(), full)).isEqualTo(full);
        assertThat(ledger.merge(trimmed.record(), old))
                .as("no value comes back")
                .isEqualTo(full);
        assertThat(ledger.merge(null, old)).isNull();
    }
}
