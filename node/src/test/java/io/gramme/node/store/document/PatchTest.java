package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.parse;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.Patch.Format;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The syntax and the limits of patches, and the JSON that results from them. */
class PatchTest {
    private final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
    private final DocumentReplica owner = new DocumentReplica(0, clock);

    /** The document as another owner returns it after encoding and decoding. */
    private String replicatedJson() {
        return new DocumentReplica(1, clock).receive(owner).get();
    }

    private static String errorOf(Format format, byte[] body) {
        InvalidPatchException failure =
                catchThrowableOfType(InvalidPatchException.class, () -> Patch.parse(format, ValueBytes.of(body)));
        assertThat(failure).as("the error").isNotNull();
        return failure.getMessage().replace('"', '\'');
    }

    private static String errorOf(Format format, String json) {
        return errorOf(format, json.replace('\'', '"').getBytes(UTF_8));
    }

    private static String commaSeparated(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'a':'b'}           | {'a':'c'}                  | {'a':'c'}
            {'a':'b'}           | {'b':'c'}                  | {'a':'b','b':'c'}
            {'a':'b'}           | {'a':null}                 | {}
            {'a':'b','b':'c'}   | {'a':null}                 | {'b':'c'}
            {'a':['b']}         | {'a':'c'}                  | {'a':'c'}
            {'a':'c'}           | {'a':['b']}                | {'a':['b']}
            {'a':{'b':'c'}}     | {'a':{'b':'d','c':null}}   | {'a':{'b':'d'}}
            {'a':[{'b':'c'}]}   | {'a':[1]}                  | {'a':[1]}
            ['a','b']           | ['c','d']                  | ['c','d']
            {'a':'b'}           | ['c']                      | ['c']
            {'a':'foo'}         | null                       | null
            {'a':'foo'}         | 'bar'                      | 'bar'
            {'e':null}          | {'a':1}                    | {'a':1,'e':null}
            [1,2]               | {'a':'b','c':null}         | {'a':'b'}
            {}                  | {'a':{'bb':{'ccc':null}}}  | {'a':{'bb':{}}}
            """)
    void givesTheResultsOfRfc7396AppendixA(String original, String patch, String result) {
        owner.put(original).mergePatch(patch);

        assertThat(replicatedJson()).isEqualTo(result);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1.10",
                "-0",
                "-0.0",
                "1E+2",
                "1e400",
                "9007199254740993",
                "123456789012345678901234567890",
                "0.1000000000000000055511151231257827"
            })
    void numbersKeepTheirDigits(String number) {
        owner.patch("{'merge':{'a':[%1$s,{'b':%1$s}],'n':%1$s},'add':{'/s':[%1$s]}}".formatted(number));

        assertThat(replicatedJson()).isEqualTo("{'a':[%1$s,{'b':%1$s}],'n':%1$s,'s':[%1$s]}".formatted(number));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a/b          | a~1b
            ~            | ~0
            ~1           | ~01
            /            | ~1
            ``           | ``
            ..           | ..
            0            | 0
            %2F <b>      | %2F <b>
            a\\u0000b    | a\\u0000b
            \\n\\\\      | \\n\\\\
            größe 日本 🙂 | größe 日本 🙂
            """)
    void aPointerAndAMergePatchNameTheSameField(String name, String escaped) {
        owner.mergePatch("{'%1$s':{'%1$s':5}}".formatted(name)).patch("{'inc':{'/%1$s/%1$s':1}}".formatted(escaped));

        assertThat(replicatedJson()).isEqualTo("{'%1$s':{'%1$s':6}}".formatted(name));
    }

    @Test
    void aNameWithASeparatorIsNotANestedField() {
        owner.mergePatch("{'a':{'b':1},'a/b':2,'a\\u0000b':3}").mergePatch("{'a':null}");

        assertThat(replicatedJson()).isEqualTo("{'a\\u0000b':3,'a/b':2}");
    }

    @Test
    void differentSpellingsOfAStringAreOneElement() {
        owner.patch("{'add':{'':['\\u00e9','é','\\/','/','\\ud83d\\ude42','\\ud800']}}");
        owner.patch("{'remove':{'':['🙂']}}");

        assertThat(replicatedJson()).isEqualTo("['/','\\ud800','é']");
    }

    @Test
    void acceptsAByteOrderMarkAndWindowsLineEnds() {
        owner.mergePatch((char) 0xFEFF + "{\r\n\t'b': [ 1, 2 ],\r\n\t'a': true\r\n}\r\n");

        assertThat(replicatedJson()).isEqualTo("{'a':true,'b':[1,2]}");
    }

    @Test
    void appliesOperationsInTheirFixedOrderWhateverTheirOrderInTheBody() {
        owner.patch("{'inc':{'/n':1},'add':{'/s':['a']},'remove':{'/s':['a','b']},'merge':{'n':10,'s':['b','c']}}");

        assertThat(replicatedJson()).isEqualTo("{'n':11,'s':['c','a']}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                        | the body is empty
            {'merge':{'a':{'b':tru}}}                 | not valid JSON at '/merge/a/b'
            {'inc':{'/n':1}                           | not valid JSON
            {} {}                                     | trailing content
            {'merge':{'a':{'b':1,'b':2}}}             | at '/merge/a/b'
            {'inc':{'/n':1},'inc':{'/m':1}}           | at '/inc'
            {'inc':{'/n':1,'/n':1}}                   | '/n'
            [{'op':'add'}]                            | must be an object
            {'dec':{'/n':1}}                          | unknown operation 'dec'
            {'merge':null}                            | merge is null; omit it
            {'unset':{'/a':1}}                        | unset must be an array of paths
            {'unset':[1]}                             | unset must be an array of paths
            {'unset':['']}                            | unset of the document is not possible; delete it
            {'set':{'/a':null}}                       | use unset to remove the field, or replace to store null
            {'set':{'':{}}}                           | use merge or replace for the whole document
            {'replace':null}                          | replace must be an object
            {'renew':'1h'}                            | renew must be true or false
            {'inc':1}                                 | inc must be an object
            {'add':['a']}                             | add must be an object
            {'inc':{'views':1}}                       | 'views' must begin with /
            {'inc':{'/a~2':1}}                        | '/a~2' has an invalid escape
            {'inc':{'/a~':1}}                         | '/a~' has an invalid escape
            {'inc':{'/a~1b':1.0}}                     | inc of '/a~1b' needs a 64-bit integer, not 1.0
            {'inc':{'/n':'1'}}                        | inc of '/n' needs a 64-bit integer, not the string '1'
            {'inc':{'':null}}                         | inc of the document needs a 64-bit integer
            {'inc':{'/n':9223372036854775808}}        | inc of '/n' needs a 64-bit integer
            {'add':{'/a/s':'x'}}                      | add of '/a/s' needs an array
            {'add':{'/s':['x',{}]}}                   | add of '/s' takes only strings
            {'remove':{'/s':[[1]]}}                   | remove of '/s' takes only strings
            {'merge':{'a':{'\\ud800':1}}}             | '/merge/a
            """)
    void anErrorNamesTheProblemAndItsPath(String body, String message) {
        assertThat(errorOf(Format.OPERATIONS, body)).contains(message).doesNotContain("Source:", "Feature", "`");
    }

    @Test
    void rejectsBodiesThatAreNotUtf8() {
        assertThat(errorOf(Format.REPLACEMENT, "\"\u00e9\"".getBytes(UTF_16LE))).contains("UTF-8");
        assertThat(errorOf(Format.MERGE, new byte[] {'"', (byte) 0xE9, '"'})).contains("UTF-8");
    }

    @Test
    void allowsSixteenLevels() {
        owner.mergePatch("{'a':".repeat(16) + "1" + "}".repeat(16)).patch("{'inc':{'" + "/a".repeat(16) + "':1}}");

        assertThat(replicatedJson()).isEqualTo("{'a':".repeat(16) + "2" + "}".repeat(16));
        String error = "'" + "/a".repeat(17) + "' is nested more than 16 levels deep";
        assertThat(errorOf(Format.MERGE, "{'a':".repeat(17) + "1" + "}".repeat(17)))
                .isEqualTo(error);
        assertThat(errorOf(Format.OPERATIONS, "{'inc':{'" + "/a".repeat(17) + "':1}}"))
                .isEqualTo(error);
    }

    @Test
    void allowsPathsOf512Bytes() {
        String name = "é".repeat(254) + "x";
        owner.mergePatch("{'a':{'" + name + "':1}}").patch("{'inc':{'/a/" + name + "':1}}");

        assertThat(replicatedJson()).isEqualTo("{'a':{'" + name + "':2}}");
        assertThat(errorOf(Format.MERGE, "{'ab':{'" + name + "':1}}")).contains("'/ab/éé", "513 bytes", "512");
        assertThat(errorOf(Format.OPERATIONS, "{'inc':{'/ab/" + name + "':1}}")).contains("'/ab/éé", "513 bytes");
    }

    @Test
    void allowsAThousandOperationsOfAllKindsTogether() {
        String atLimit = "{'merge':{" + commaSeparated(250, i -> "'f" + i + "':null") + "},'remove':{'/s':["
                + commaSeparated(250, i -> "" + i) + "]},'add':{'/s':[" + commaSeparated(250, i -> "" + i)
                + "]},'inc':{"
                + commaSeparated(250, i -> "'/n" + i + "':1");

        assertThat(parse(Format.OPERATIONS, atLimit + "}}").increments()).hasSize(250);
        assertThat(errorOf(Format.OPERATIONS, atLimit + ",'/last':1}}"))
                .contains("more than 1000 operations", "'/last'");
        assertThat(errorOf(Format.OPERATIONS, "{'add':{'':[" + commaSeparated(1_500, i -> "" + i) + "]}}"))
                .isEqualTo("the patch has more than 1000 operations; each field, element and increment is one, so send"
                        + " several patches");
    }

    @Test
    void allowsAWholeDocumentWithMoreFieldsThanAPatch() {
        String atLimit = "{" + commaSeparated(4_096, i -> "'f" + i + "':1");

        assertThat(JsonTree.parse(owner.put(atLimit + "}").get())).hasSize(4_096);
        assertThat(errorOf(Format.REPLACEMENT, atLimit + ",'last':1}")).contains("more than 4096 fields", "'/last'");
    }

    @Test
    void reportsTheParsersOwnLimitsWithoutNamingItsClasses() {
        String nested = "{'a':" + "[".repeat(100_000) + "]".repeat(100_000) + "}";

        assertThat(errorOf(Format.MERGE, nested)).contains("'/a/0/0").doesNotContain("`");
        assertThat(errorOf(Format.MERGE, "{'n':" + "9".repeat(5_000) + "}"))
                .contains("'/n'")
                .doesNotContain("`");
    }

    @Test
    void aDamagedBodyIsEitherAPatchOrInvalid() {
        byte[] body = "{'merge':{'a':{'b':[1,{}]},'c':null},'remove':{'/s':['x']},'add':{'/s':[1.5]},'inc':{'/n~0':-1}}"
                .replace('\'', '"')
                .getBytes(UTF_8);
        Random random = new Random(1);
        int validCount = 0;
        for (int i = 0; i < 3_000; i++) {
            byte[] damaged = body.clone();
            damaged[random.nextInt(body.length)] = body[random.nextInt(body.length)];
            int length = random.nextInt(4) == 0 ? random.nextInt(body.length) : body.length;
            try {
                Patch patch = Patch.parse(Format.OPERATIONS, ValueBytes.of(damaged, 0, length));
                DocumentReplica fresh = new DocumentReplica(0, clock);
                if (fresh.apply(DocumentReplica.edit(patch, null, null)) instanceof DocumentEditor.Applied) {
                    assertThat(JsonTree.parse(fresh.get()).isObject()).isTrue();
                    validCount++;
                }
            } catch (InvalidPatchException e) {
                assertThat(e.getMessage()).doesNotContain("Source:", "Feature", "`");
            }
        }
        assertThat(validCount).isBetween(100, 2_000);
    }
}
