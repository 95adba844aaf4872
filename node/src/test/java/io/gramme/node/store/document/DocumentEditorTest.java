package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.ABSENT;
import static io.gramme.node.store.document.DocumentReplica.edit;
import static io.gramme.node.store.document.DocumentReplica.exchange;
import static io.gramme.node.store.document.DocumentReplica.idTag;
import static io.gramme.node.store.document.DocumentReplica.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.document.DocumentEditor.Applied;
import io.gramme.node.store.document.DocumentEditor.Edit;
import io.gramme.node.store.document.DocumentEditor.Reason;
import io.gramme.node.store.document.DocumentEditor.Refused;
import io.gramme.node.store.document.Patch.Format;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DocumentEditorTest {
    private static final long COUNTER_LIMIT = 1L << 59;

    private final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
    private final DocumentReplica a = new DocumentReplica(0, clock);
    private final DocumentReplica b = new DocumentReplica(1, clock);
    private final DocumentReplica c = new DocumentReplica(2, clock);

    private static Edit operations(String json) {
        return edit(parse(Format.OPERATIONS, json), null, null);
    }

    private static String fields(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "'" + prefix + i + "':1")
                .collect(Collectors.joining(",", "{", "}"));
    }

    private String convergedView() {
        exchange(a, b, c);
        assertThat(a.get()).isEqualTo(b.get()).isEqualTo(c.get());
        return a.get();
    }

    // Refusals

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'inc':{'/text':1}}       | cannot increment "/text", because it is a string
            {'inc':{'/ratio':1}}      | cannot increment "/ratio", because it is a decimal number
            {'inc':{'/s':1}}          | cannot increment "/s", because it is an array
            {'inc':{'':1}}            | cannot increment the document, because it is an object
            {'inc':{'/s/0':1}}        | cannot increment "/s/0", because "/s" is an array
            {'add':{'/n':[1]}}        | cannot add to "/n", because it is an integer
            {'remove':{'/n/x':[1]}}   | cannot remove from "/n/x", because "/n" is an integer
            {'add':{'/x':[1]},'inc':{'/x':1}} | cannot increment "/x", because it is an array
            """)
    void refusesAnOperationThatDoesNotFitItsField(String patch, String detail) {
        Refused refused = a.put("{'n':1,'ratio':0.5,'s':[1],'text':'x'}").assertRefused(patch);

        assertThat(refused.reason()).isEqualTo(Reason.WRONG_TYPE);
        assertThat(refused.detail()).startsWith(detail);
    }

    @Test
    void aRefusedPatchLeavesNoTraceAmongTheOthersOfItsCommit() {
        KeyRecord base =
                b.put("{'s':['p'],'text':'x'}").patch("{'inc':{'/n':5}}").record();
        Patch mismatched = parse(
                Format.OPERATIONS,
                "{'merge':{'n':null,'new':{}},'remove':{'/s':['p']},'add':{'/s':['q']},'inc':{'/m':1,'/text':1}}");
        DocumentEditor withRefused = new DocumentEditor(base, 7, clock.millis, true);
        DocumentEditor withoutRefused = new DocumentEditor(base, 7, clock.millis, true);

        assertThat(withRefused.apply(edit(mismatched, null, idTag(1)), base.hlc() + 1))
                .isInstanceOf(Refused.class);
        assertThat(withRefused.hasChanged()).isFalse();
        for (DocumentEditor editor : new DocumentEditor[] {withRefused, withoutRefused}) {
            editor.apply(operations("{'inc':{'/m':1}}"), base.hlc() + 2);
        }
        assertThat(withRefused.apply(edit(mismatched, null, idTag(1)), base.hlc() + 3))
                .isInstanceOf(Refused.class);

        assertThat(withRefused.containsPatch(idTag(1), mismatched)).isFalse();
        assertThat(withRefused.buildRecord()).isEqualTo(withoutRefused.buildRecord());
        assertThat(DocumentReplica.view(withRefused.buildRecord(), clock.millis))
                .isEqualTo("{'m':1,'n':5,'s':['p'],'text':'x'}");
    }

    @ParameterizedTest
    @CsvSource({"1", "-1"})
    void aCounterReachesItsBoundButNotBeyond(int sign) {
        a.patch("{'inc':{'/n':" + sign * (COUNTER_LIMIT - 1) + "}}").patch("{'inc':{'/n':" + sign + "}}");

        Refused refused = a.assertRefused("{'inc':{'/n':" + sign + "}}");

        assertThat(refused.reason()).isEqualTo(Reason.COUNTER_OVERFLOW);
        assertThat(refused.detail()).contains("\"/n\"").doesNotContain(String.valueOf(COUNTER_LIMIT));
        assertThat(a.assertRefused("{'inc':{'/m':" + (sign > 0 ? Long.MAX_VALUE : Long.MIN_VALUE) + "}}")
                        .reason())
                .isEqualTo(Reason.COUNTER_OVERFLOW);
    }

    @Test
    void concurrentIncrementsMayPassTheBoundAndCanBeUndone() {
        a.patch("{'inc':{'':" + COUNTER_LIMIT + "}}");
        b.patch("{'inc':{'':" + COUNTER_LIMIT + "}}");

        assertThat(convergedView()).isEqualTo(String.valueOf(2 * COUNTER_LIMIT));
        assertThat(a.assertRefused("{'inc':{'':1}}").reason()).isEqualTo(Reason.COUNTER_OVERFLOW);
        assertThat(a.patch("{'inc':{'':-1}}").get()).isEqualTo(String.valueOf(2 * COUNTER_LIMIT - 1));
    }

    @Test
    void aCounterStaysExactWhenItsSharesOverflowInOppositeDirections() {
        for (int i = 0; i < 40; i++) {
            a.receive(b).patch("{'inc':{'':" + COUNTER_LIMIT + "}}");
            b.receive(a).patch("{'inc':{'':" + -(COUNTER_LIMIT - 1) + "}}");
            b.patch("{'inc':{'':-1}}");
        }

        assertThat(convergedView()).isEqualTo("0");
    }

    @Test
    void anIntegerBeyond64BitsCannotBeIncremented() {
        Refused refused = a.put("{'n':123456789012345678901234567890}").assertRefused("{'inc':{'/n':-1}}");

        assertThat(refused.reason()).isEqualTo(Reason.COUNTER_OVERFLOW);
    }

    @Test
    void aDocumentGrowsTo4096FieldsAndElementsButNotBeyond() {
        a.put(fields("f", 4_094)).patch("{'add':{'/s':['p','q']}}");

        Refused refused = a.assertRefused("{'add':{'/s':['r']}}");

        assertThat(refused.reason()).isEqualTo(Reason.TOO_LARGE);
        assertThat(refused.detail()).contains("\"/s\"", "more than 4096");
        assertThat(a.assertRefused("{'inc':{'/new':1}}").reason()).isEqualTo(Reason.TOO_LARGE);
        b.receive(a).patch("{'merge':{'f0':null,'f1':2,'g':1},'add':{'/s':['p']},'inc':{'/f2':1}}");
    }

    @Test
    void aDocumentGrowsToItsByteLimitButNotBeyond() {
        String full = "{'a':'é','b':'" + "x".repeat(83) + "'}";
        Patch fits = parse(Format.MERGE, full);

        assertThat(a.apply(new Edit(fits, null, null, 0, 100))).isInstanceOf(Applied.class);
        Refused refused = a.assertRefused(new Edit(parse(Format.MERGE, "{'a':'éx'}"), null, null, 0, 100));

        assertThat(refused.reason()).isEqualTo(Reason.TOO_LARGE);
        assertThat(refused.detail()).contains("\"/a\"", "more than 100 bytes");
    }

    @Test
    void twoFullDocumentsMergeAndCanStillShrinkAndCount() {
        a.put(fields("a", 4_096));
        b.put(fields("b", 4_096));

        assertThat(JsonTree.parse(convergedView())).hasSize(8_192);
        assertThat(a.assertRefused("{'merge':{'new':1}}").reason()).isEqualTo(Reason.TOO_LARGE);
        a.mergePatch("{'b0':null}").patch("{'inc':{'/b1':1}}");
        assertThat(a.put("{}").get()).isEqualTo("{}");
    }

    // Concurrency

    @Test
    void theLaterTimestampWinsAFieldAndDecidesItsKind() {
        b.mergePatch("{'kind':{'x':1},'same':'earlier'}");
        clock.millis++;
        a.patch("{'merge':{'same':'later'},'inc':{'/kind':1}}");

        assertThat(convergedView()).isEqualTo("{'kind':1,'same':'later'}");
        assertThat(c.mergePatch("{'kind':null}").get()).isEqualTo("{'same':'later'}");
    }

    @Test
    void anAddBeatsAConcurrentRemove() {
        a.put("{'array':['x','y']}").patch("{'add':{'/set':['x']}}");
        convergedView();
        a.patch("{'add':{'/array':['x'],'/set':['x']}}");
        clock.millis++;
        b.patch("{'remove':{'/array':['x'],'/set':['x']}}");

        assertThat(convergedView()).isEqualTo("{'array':['y','x'],'set':['x']}");
    }

    @Test
    void addedElementsFollowTheArrayInAscendingOrder() {
        a.put("['z',3,'z']").patch("{'add':{'':['b',10,true,'a',2,1.0,1,null,3]}}");

        assertThat(a.get()).isEqualTo("['z',3,'z',1,1.0,2,10,'a','b',null,true]");
    }

    @Test
    void concurrentRemovalsFromOneArrayAreBothKept() {
        b.receive(a.put("['x','y','z']")).patch("{'remove':{'':['x']}}");
        a.patch("{'remove':{'':['z']}}");

        assertThat(convergedView()).isEqualTo("['y']");
    }

    @Test
    void anElementStaysRemovedFromAnArrayWhenAnEarlierRemovalOfItIsDropped() {
        a.put("{'s':['x']}").patch("{'remove':{'/s':['x']}}");
        b.mergePatch("{'s':['x','y']}");
        c.receive(a).receive(b).patch("{'remove':{'/s':['x']}}");
        a.mergePatch("{'s':null}");

        assertThat(convergedView()).isEqualTo("{'s':['y']}");
    }

    @Test
    void aChangeInsideARemovedObjectSurvivesAlone() {
        b.receive(a.put("{'o':{'old':1}}")).mergePatch("{'o':{'new':2}}");
        a.delete();

        assertThat(convergedView()).isEqualTo("{'o':{'new':2}}");
    }

    @Test
    void aContextLimitsWhatAPatchRemoves() {
        CausalContext readContext = a.put("{'old':1}").record().context();
        a.mergePatch("{'new':2}");

        a.apply(edit(Patch.DELETE, readContext, null));

        assertThat(a.get()).isEqualTo("{'new':2}");
    }

    @Test
    void removingACounterThatHasChangedSinceTheContextIsAConflict() {
        CausalContext readContext = a.patch("{'inc':{'/n':5,'/m':1}}").record().context();
        a.patch("{'inc':{'/n':3}}");

        Refused refused = a.assertRefused(edit(Patch.DELETE, readContext, null));
        a.apply(edit(parse(Format.MERGE, "{'m':null}"), readContext, null));

        assertThat(refused.reason()).isEqualTo(Reason.CONFLICT);
        assertThat(refused.detail()).contains("has changed since the context was read");
        assertThat(a.get()).isEqualTo("{'n':8}");
    }

    @Test
    void removingOneCounterLeavesAnotherThatTheSamePatchCreated() {
        b.receive(a.patch("{'inc':{'/m':100,'/n':5}}")).mergePatch("{'m':null}");

        assertThat(convergedView()).isEqualTo("{'n':5}");
    }

    @Test
    void oneProcessKeepsOneShareForACounter() {
        for (int i = 0; i < 100; i++) {
            a.patch("{'inc':{'':1}}");
        }

        assertThat(a.countEntries(Share.class)).isEqualTo(1);
        assertThat(a.record().siblings()).hasSize(2);
    }

    // Expiry

    @Test
    void onlyAPatchThatCreatesOrReplacesTheDocumentSetsItsExpiry() {
        Patch increment = parse(Format.OPERATIONS, "{'inc':{'/n':1}}");
        long startMillis = clock.millis;
        a.apply(new Edit(increment, null, null, startMillis + 1_000, 100));
        b.receive(a).apply(new Edit(increment, null, null, startMillis + 9_000, 100));
        c.receive(b).mergePatch("{'m':1}");

        clock.millis = startMillis + 999;
        assertThat(convergedView()).isEqualTo("{'m':1,'n':2}");
        clock.millis++;
        assertThat(convergedView()).isEqualTo(ABSENT);

        a.apply(new Edit(increment, null, null, startMillis + 2_000, 100));
        assertThat(convergedView()).isEqualTo("{'n':1}");
        b.put("{'n':7}");
        clock.millis = startMillis + 9_000;
        assertThat(convergedView()).isEqualTo("{'n':7}");
    }

    @Test
    void aPatchDoesNotInheritTheExpiryOfOneThatExpiredWhileItWaitedForTheSameCommit() {
        KeyRecord base = a.record();
        DocumentEditor editor = new DocumentEditor(base, 7, clock.millis, true);
        Patch expired = parse(Format.OPERATIONS, "{'inc':{'/n':1}}");
        Patch fresh = parse(Format.OPERATIONS, "{'inc':{'/m':1}}");

        editor.apply(new Edit(expired, null, null, clock.millis, 100), base.hlc() + 1);
        editor.apply(new Edit(fresh, null, null, clock.millis + 1_000, 100), base.hlc() + 2);

        assertThat(DocumentReplica.view(editor.buildRecord(), clock.millis)).isEqualTo("{'m':1}");
        assertThat(DocumentReplica.view(editor.buildRecord(), clock.millis + 1_000))
                .isEqualTo(ABSENT);
    }

    // Values from before the bucket's setting

    @Test
    void plainJsonSiblingsAreMergedByFieldAndCanBePatched() {
        a.putPlain("{'a':1,'n':5}");
        b.putPlain("{ 'b': 2, 'n': 7 }");

        assertThat(convergedView()).isEqualTo("{'a':1,'b':2,'n':7}");
        a.patch("{'merge':{'a':null},'inc':{'/n':1}}");
        assertThat(convergedView()).isEqualTo("{'b':2,'n':8}");
    }

    @Test
    void aPlainValueThatIsNotJsonCanOnlyBeReplaced() {
        a.putPlain("{}").putPlain("text");

        assertThat(a.get()).isEqualTo("text");
        assertThat(a.assertRefused("{'inc':{'/n':1}}").reason()).isEqualTo(Reason.WRONG_TYPE);
        assertThat(a.put("{'n':1}").get()).isEqualTo("{'n':1}");
        assertThat(a.delete().get()).isEqualTo(ABSENT);
    }

    @Test
    void anIncrementAtAStaleOwnerDoesNotRestoreTheFieldsOfAPlainValue() {
        a.putPlain("{'kept':1,'n':5,'secret':2}");
        convergedView();
        a.mergePatch("{'secret':null}");
        b.patch("{'inc':{'/n':1}}");

        assertThat(convergedView()).isEqualTo("{'kept':1,'n':6}");
    }

    @Test
    void aContextFromAPlainValueStillCoversItAfterAnAdd() {
        CausalContext readContext = a.putPlain("{'old':1}").record().context();
        a.patch("{'add':{'/s':['x']}}");

        a.apply(edit(Patch.DELETE, readContext, null));

        assertThat(a.get()).isEqualTo("{'s':['x']}");
    }

    @Test
    void appliesRepeatedElementsOfSeveralSetsOnce() {
        a.put("{'s':[1,2],'t':[1]}").patch("{'add':{'/s':[3,4,3],'/t':[3]}}");
        a.patch("{'remove':{'/s':[1,4,1],'/t':[2]},'add':{'/s':[3]}}");
        assertThat(a.get()).isEqualTo("{'s':[2,3],'t':[1,3]}");
        assertThat(a.countEntries(DocumentEntry.Element.class)).isEqualTo(2);
        assertThat(a.countEntries(DocumentEntry.Exclusion.class)).isEqualTo(1);
    }
}
