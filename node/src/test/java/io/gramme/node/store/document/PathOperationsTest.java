package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.ABSENT;
import static io.gramme.node.store.document.DocumentReplica.edit;
import static io.gramme.node.store.document.DocumentReplica.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.document.DocumentEditor.Edit;
import io.gramme.node.store.document.DocumentEditor.Reason;
import io.gramme.node.store.document.DocumentEditor.Refused;
import io.gramme.node.store.document.Patch.Format;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operation changes only the field that its path names, and a refusal reveals nothing else. */
class PathOperationsTest {
    private final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
    private final DocumentReplica a = new DocumentReplica(0, clock);
    private final DocumentReplica b = new DocumentReplica(1, clock);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'set':{'/tags/1':'Y'}}      | cannot set "/tags/1", because "/tags" is an array, not an object
            {'replace':{'/ok/x':{}}}     | cannot replace "/ok/x", because "/ok" is a boolean, not an object
            {'unset':['/tags/0']}        | cannot unset "/tags/0", because "/tags" is an array, not an object
            {'unset':['/ok','/title/en']} | cannot unset "/title/en", because "/title" is a string, not an object
            """)
    void aPathNeverDestroysItsParent(String patch, String detail) {
        Refused refused = a.put("{'ok':true,'tags':['x','y'],'title':'a'}").assertRefused(patch);

        assertThat(refused).isEqualTo(new Refused(Reason.WRONG_TYPE, detail));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'a':{'b':1,'c':2}} | {'set':{'/a':{'b':null,'d':3}}}               | {'a':{'c':2,'d':3}}
            {'a':{'b':1,'c':2}} | {'replace':{'/a':{'b':null,'d':3}}}           | {'a':{'b':null,'d':3}}
            {'a':{'b':1}}       | {'replace':{'/a':{}}}                         | {'a':{}}
            {'a':{'b':1}}       | {'replace':{'':[1]}}                          | [1]
            {'a':{'b':1}}       | {'unset':['/a/b']}                            | {'a':{}}
            {'a':{'b':1}}       | {'set':{'/a/c':2},'unset':['/a']}             | {'a':{'c':2}}
            {'a':1}             | {'set':{'/b/c/d':2,'/b':{'c':{'d':1,'e':1}}}} | {'a':1,'b':{'c':{'d':2,'e':1}}}
            """)
    void changesFieldsFromTheOutermostInwards(String before, String patch, String after) {
        assertThat(b.receive(a.put(before).patch(patch)).get()).isEqualTo(after);
    }

    @Test
    void removingSomethingAbsentChangesNothing() {
        String removals = "{'unset':['/title','/address/zip','/none/x'],'remove':{'/none':[1],'/s/t':[1]}}";

        assertThat(a.put("{'none':null}").patch(removals).get()).isEqualTo("{'none':null}");
        assertThat(a.delete().patch(removals).get()).isEqualTo(ABSENT);
    }

    @Test
    void nullCountsAsAbsent() {
        a.put("{'n':null,'o':null,'p':null,'tags':null}");

        a.patch("{'set':{'/o/x':1},'add':{'/tags':['x']},'inc':{'/n':2,'/p/n':1}}");

        assertThat(a.get()).isEqualTo("{'n':2,'o':{'x':1},'p':{'n':1},'tags':['x']}");
    }

    @Test
    void concurrentIncrementsOfNullBothCount() {
        b.receive(a.put("{'n':null}")).patch("{'inc':{'/n':2}}");

        assertThat(a.patch("{'inc':{'/n':3}}").receive(b).get()).isEqualTo("{'n':5}");
    }

    @Test
    void anObjectOutlivesItsLastSet() {
        a.put("{'name':'x'}").patch("{'add':{'/s':[1]}}").mergePatch("{'name':null}");

        assertThat(a.patch("{'remove':{'/s':[1]}}").get()).isEqualTo("{}");
    }

    @Test
    void aConcurrentChangeSurvivesTheReplacementOfItsObject() {
        b.receive(a.put("{'lines':{'x':1}}")).patch("{'inc':{'/lines/y':2}}");

        assertThat(a.patch("{'replace':{'/lines':{'z':3}}}").receive(b).get()).isEqualTo("{'lines':{'y':2,'z':3}}");
    }

    @Test
    void aRefusalRevealsNoStoredValueNameOrSize() {
        CausalContext before = a.put("{'n':7345001}").record().context();
        a.patch("{'inc':{'/secret':1}}");

        assertThat(a.assertRefused("{'inc':{'/n':576460752303423487}}").detail())
                .doesNotContain("7345001");
        assertThat(a.assertRefused(edit(Patch.DELETE, before, null)).detail()).doesNotContain("secret");
        assertThat(a.assertRefused(new Edit(parse(Format.MERGE, "{'x':1}"), null, null, 0, 9))
                        .detail())
                .containsOnlyOnce("9")
                .doesNotContainPattern("[0-8]");
    }
}
