package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.document.DocumentEditor.Duplicate;
import io.gramme.node.store.document.Patch.Format;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One request id counts once, however its body is serialized. */
class ReserializedPatchTest {
    private static final String FIRST = "{'inc':{'/a':1,'/b':10}}";
    private static final String SECOND = "{'inc': {'/b':10, '/a':1}}";

    private final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
    private final DocumentReplica a = new DocumentReplica(0, clock);
    private final DocumentReplica b = new DocumentReplica(1, clock);
    private final DocumentReplica c = new DocumentReplica(2, clock);

    /** The same request id, with a fingerprint of the bytes. */
    private static PatchTag tagOf(String body) {
        return new PatchTag(17, 0, body.hashCode());
    }

    private static long digestOf(String body) {
        return PatchDigest.of(parse(Format.OPERATIONS, body));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'inc':{'/a':1,'/b':1}}               | { 'inc' : {'/b':1,'/a':1} }
            {'add':{'/s':[1,'x']},'inc':{'/n':1}} | {'inc':{'/n':1},'add':{'/s':['\\u0078',1]},'remove':{}}
            {'merge':{'a':[{'x':1,'y':[2]}]}}     | {'merge':{'a':[{'y':[2],'x':1}]}}
            {'merge':{'a':{'b':1,'c':null}}}      | {'unset':['/a/c'],'set':{'/a/b':1}}
            """)
    void recognizesAnotherSerialization(String first, String second) {
        b.receive(a.patch(first, tagOf(first)));

        assertThat(b.tryPatch(second, tagOf(second))).isInstanceOf(Duplicate.class);
    }

    @Test
    void otherOperationsAreAnotherPatch() {
        List<String> patches = List.of(
                "{}",
                "{'renew':true}",
                "{'inc':{'/a':1,'/b':2}}",
                "{'inc':{'/a':2,'/b':1}}",
                "{'inc':{'/a/b':1}}",
                "{'inc':{'/ab':1}}",
                "{'add':{'/a':[1]}}",
                "{'remove':{'/a':[1]}}",
                "{'unset':['/a']}",
                "{'replace':{'/a':null}}",
                "{'replace':{'/a':{}}}",
                "{'set':{'/a':{}}}",
                "{'set':{'/a':[{'x':1},{'x':2}]}}",
                "{'set':{'/a':[{'x':2},{'x':1}]}}");

        assertThat(patches.stream().map(ReserializedPatchTest::digestOf)).doesNotHaveDuplicates();
        assertThat(a.patch(FIRST, tagOf(FIRST))
                        .patch("{'inc':{'/a':2}}", tagOf("other"))
                        .get())
                .isEqualTo("{'a':3,'b':10}");
    }

    @Test
    void incrementsCountOnceIfTwoOwnersApplyDifferentSerializations() {
        a.patch(FIRST, tagOf(FIRST));
        b.patch(SECOND, tagOf(SECOND));

        assertThat(a.receive(b).get()).isEqualTo("{'a':1,'b':10}");
        assertThat(a.fold().fold().get()).isEqualTo("{'a':1,'b':10}");
    }

    @Test
    void aRemovalDoesNotHideAnotherFieldOfAReorderedCopy() {
        String first = "{'merge':{'x':1,'y':2}}";
        String second = "{'merge':{'y':2,'x':1}}";
        a.patch(first, tagOf(first)).mergePatch("{'x':null}");
        b.patch(second, tagOf(second)).mergePatch("{'x':null}");

        assertThat(a.receive(b).get()).isEqualTo("{'y':2}");
    }

    @Test
    void aRetryCountsOnceWhileTheFeatureLevelRises() {
        clock.featureLevel = 4;
        a.patch(FIRST, tagOf(FIRST));
        assertThat(a.record().siblings())
                .noneMatch(sibling -> sibling.entry() instanceof PatchReceipt receipt && receipt.digest() != 0);

        clock.featureLevel = 5;
        assertThat(a.tryPatch(FIRST, tagOf(FIRST))).isInstanceOf(Duplicate.class);
        b.patch(FIRST, tagOf(FIRST));
        c.patch(SECOND, tagOf(SECOND));

        assertThat(a.receive(b).receive(c).get()).isEqualTo("{'a':1,'b':10}");
    }

    @Test
    void theDigestIsAStoredFormat() {
        assertThat(digestOf("{'renew':true,'merge':{'a':[{'x':1}],'o':{}},'unset':['/b'],'replace':{'/c':1},"
                        + "'remove':{'/s':[1]},'add':{'/s':[2]},'inc':{'/n':3}}"))
                .isEqualTo(6147166043290534265L);
    }
}
