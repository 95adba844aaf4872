package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.edit;
import static io.gramme.node.store.document.DocumentReplica.idTag;
import static io.gramme.node.store.document.DocumentReplica.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Doubled patches that were applied in opposite orders, each copy by another process. */
class OverwriteCyclesTest {
    private static final String REMOVE = "{'merge':{'f':null},'remove':{'/s':['e']}}";

    private final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
    private final DocumentReplica a = new DocumentReplica(0, clock);
    private final DocumentReplica b = new DocumentReplica(1, clock);
    private final DocumentReplica c = new DocumentReplica(2, clock);

    private DocumentReplica setFieldAndElement(DocumentReplica owner, int... patchIds) {
        for (int patchId : patchIds) {
            owner.restart().patch("{'merge':{'f':" + patchId + "},'add':{'/s':['e']}}", idTag(patchId));
        }
        return owner;
    }

    private void put(DocumentReplica owner, String... documents) {
        for (String json : documents) {
            owner.restart().apply(edit(parse(Patch.Format.REPLACEMENT, json), null, idTag(json.hashCode())));
        }
    }

    private static Patch parseRequest(String text) {
        Patch.Format format = text.startsWith("PUT") ? Patch.Format.REPLACEMENT : Patch.Format.MERGE;
        return text.equals("DELETE") ? Patch.DELETE : parse(format, text.substring(text.indexOf('{')));
    }

    /** The value must also survive folding. */
    private void assertMerged(String expected) {
        DocumentReplica.exchange(a, b, c);
        assertThat(a.get()).isEqualTo(expected);
        assertThat(a.fold().get()).isEqualTo(expected);
        assertThat(a.fold().receive(b).get()).isEqualTo(expected);
    }

    @Test
    void thePatchThatBeganLastKeepsItsFieldAndElement() {
        setFieldAndElement(a, 1, 2);
        setFieldAndElement(b, 2, 1);
        assertMerged("{'f':2,'s':['e']}");
    }

    @Test
    void aCycleOfThreePatchesKeepsTheLast() {
        setFieldAndElement(a, 1, 2);
        setFieldAndElement(b, 2, 3);
        setFieldAndElement(c, 3, 1);
        assertMerged("{'f':3,'s':['e']}");
    }

    @Test
    void otherWritesMayComeBetweenTheCopies() {
        setFieldAndElement(setFieldAndElement(a, 1).mergePatch("{'f':8}"), 2);
        setFieldAndElement(setFieldAndElement(b, 2).mergePatch("{'f':9}"), 1);
        assertMerged("{'f':2,'s':['e']}");
    }

    @Test
    void theLastOfTwoPutsKeepsAllItsFields() {
        put(a, "{'f':1,'g':1}", "{'f':2,'h':2}");
        put(b, "{'f':2,'h':2}", "{'f':1,'g':1}");
        assertThat(c.receive(a).receive(b).get()).isEqualTo("{'f':2,'h':2}");
        c.mergePatch("{'f':3}");
        assertMerged("{'f':3,'h':2}");
    }

    @Test
    void theValueSurvivesAFoldThatOnlyClosesShares() {
        setFieldAndElement(a, 1, 2).patch("{'inc':{'/n':1}}", idTag(3));
        setFieldAndElement(b, 2, 1).patch("{'inc':{'/n':1}}", idTag(3));
        assertMerged("{'f':2,'n':1,'s':['e']}");
    }

    @Test
    void aRemovalAfterBothPatchesPersists() {
        setFieldAndElement(a, 1, 2);
        setFieldAndElement(b, 2, 1).patch(REMOVE);
        assertMerged("{}");
    }

    @Test
    void aRemovalOfTheFirstCopiesPersistsThroughLaterRemovals() {
        c.receive(setFieldAndElement(a, 1))
                .receive(setFieldAndElement(b, 2))
                .mergePatch("{'f':7,'h':0}")
                .patch(REMOVE);
        c.receive(setFieldAndElement(a, 2)).receive(setFieldAndElement(b, 1));
        for (int i = 0; i < 2 * Removals.MAX_REMOVALS; i++) {
            c.mergePatch("{'g':1}").mergePatch("{'g':null}");
        }
        assertThat(c.countEntries(DocumentEntry.Removal.class)).isEqualTo(Removals.MAX_REMOVALS + 1);
        assertMerged("{'h':0}");
    }

    @Test
    void aDeletePersistsWhenItsFieldsExceedTheRemovalLimit() {
        for (int i = 0; i <= Removals.MAX_SUBJECTS; i++) {
            c.mergePatch("{'g" + i + "':1}");
        }
        c.receive(setFieldAndElement(a, 1)).receive(setFieldAndElement(b, 2)).delete();
        setFieldAndElement(a, 2);
        setFieldAndElement(b, 1);
        assertMerged(DocumentReplica.ABSENT);
    }

    /** The change was made with a context that saw the second patch, at an owner where the first had replaced it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            PATCH {'f':1} | PATCH {'f':2}       | PATCH {'f':null} | (absent)
            PATCH {'o':5} | PATCH {'o':{'g':2}} | PATCH {'o':null} | (absent)
            PATCH {'o':5} | PATCH {'o':{'g':2}} | PATCH {'o':7}    | {'o':7}
            PUT {'f':1}   | PUT {'g':2}         | PATCH {'g':null} | (absent)
            PUT {'f':1}   | PUT {'g':2,'h':2}   | PATCH {'g':null} | {'h':2}
            PUT {'f':1}   | PUT {'g':2}         | PUT {'h':3}      | {'h':3}
            PUT {'f':1}   | PUT {'g':2}         | DELETE           | (absent)
            """)
    void aRemovalPersistsIfAConcurrentPatchReplacedTheValueInItsContext(
            String first, String second, String change, String expected) {
        DocumentEditor.Edit firstEdit = edit(parseRequest(first), null, idTag(1));
        DocumentEditor.Edit secondEdit = edit(parseRequest(second), null, idTag(2));
        a.restart().apply(firstEdit);
        b.restart().apply(secondEdit);
        CausalContext contextAfterSecond = b.record().context();
        a.restart().apply(secondEdit);
        b.restart().apply(firstEdit);
        b.apply(edit(parseRequest(change), contextAfterSecond, null));
        assertMerged(expected);
    }

    @Test
    void anElementRemovalPersistsIfAConcurrentPatchAddedItAgain() {
        setFieldAndElement(a, 1);
        CausalContext contextAfterSecond = setFieldAndElement(b, 2).record().context();
        setFieldAndElement(a, 2);
        setFieldAndElement(b, 1)
                .apply(edit(parse(Patch.Format.OPERATIONS, "{'remove':{'/s':['e']}}"), contextAfterSecond, null));
        assertMerged("{'f':2}");
    }

    @Test
    void aLaterWriteOfTheFieldWins() {
        c.receive(setFieldAndElement(a, 1)).receive(setFieldAndElement(b, 2)).mergePatch("{'f':7}");
        setFieldAndElement(a, 2);
        setFieldAndElement(b, 1);
        assertMerged("{'f':7,'s':['e']}");
    }

    @Test
    void removalsAreDroppedWhenTheReceiptsTheyCoverExpire() {
        assertThat(setFieldAndElement(a, 1).patch(REMOVE).countEntries(DocumentEntry.Removal.class))
                .isEqualTo(1);
        clock.millis += PatchReceipts.RETENTION_MILLIS;
        assertThat(a.fold().countEntries(DocumentEntry.Removal.class)).isZero();
    }

    @Test
    void theFirstCopiesMayPrecedeTheUpgradeFromLevel4() {
        clock.featureLevel = 4;
        setFieldAndElement(a, 1);
        setFieldAndElement(b, 2);
        clock.featureLevel = 5;
        setFieldAndElement(a, 2);
        setFieldAndElement(b, 1);
        assertMerged("{'f':2,'s':['e']}");
    }

    @Test
    void level4KeepsTheValueIfOneProcessAppliedBothPatches() {
        clock.featureLevel = 4;
        a.patch("{'merge':{'f':1}}", idTag(1)).patch("{'merge':{'f':2}}", idTag(2));
        b.patch("{'merge':{'f':2}}", idTag(2)).patch("{'merge':{'f':1}}", idTag(1));
        assertMerged("{'f':1}");
    }
}
