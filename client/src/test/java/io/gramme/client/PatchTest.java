package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How the operations of a patch become JSON. The expected texts use single quotes. */
class PatchTest {
    record Author(String firstName, @Nullable String nickName) {}

    private static String json(Patch patch) {
        return json(patch, Codec.utf8());
    }

    private static String json(Patch patch, Codec<?> codec) {
        return PatchBuilder.encode(patch, JsonCodec.fieldEncoder(codec)).json().replace('"', '\'');
    }

    private static @Nullable String fallback(Patch patch) {
        String json =
                PatchBuilder.encode(patch, JsonCodec.fieldEncoder(Codec.utf8())).fallbackJson();
        return json == null ? null : json.replace('"', '\'');
    }

    private static void assertRejected(Supplier<Patch> patch, String message) {
        assertThatThrownBy(() -> json(patch.get()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void groupsOperationsByKind() {
        Patch patch = Patch.inc("/views", 1)
                .add("/tags", "java")
                .addAll("/tags", Arrays.asList(1, true, null, "java"))
                .remove("/tags", "old")
                .set("/meta/at", Instant.EPOCH)
                .unset("/meta/draft")
                .inc("/views", 2);
        assertThat(json(patch))
                .isEqualTo(
                        "{'unset':['/meta/draft'],'set':{'/meta/at':'1970-01-01T00:00:00Z'},'remove':{'/tags':['old']},"
                                + "'add':{'/tags':['java',1,true,null]},'inc':{'/views':3}}");
    }

    @Test
    void aLaterOperationOverridesAnEarlierOneDespiteTheFixedOrderOfTheNodes() {
        assertThat(json(Patch.add("/t", "a").add("/t", "b").remove("/t", "a")))
                .isEqualTo("{'remove':{'/t':['a']},'add':{'/t':['b']}}");
        assertThat(json(Patch.add("/t", "a").remove("/t", "a"))).isEqualTo("{'remove':{'/t':['a']}}");
        assertThat(json(Patch.inc("/n", 1).inc("/n2", 1).set("/n", 0))).isEqualTo("{'set':{'/n':0},'inc':{'/n2':1}}");
        assertThat(json(Patch.inc("/a/n", 1).set("/a/b", 1).unset("/a"))).isEqualTo("{'unset':['/a']}");
        assertThat(json(Patch.inc("/a", 1).inc("/b/n", 1).merge("{\"a\":{},\"b\":{\"c\":1}}")))
                .isEqualTo("{'merge':{'a':{},'b':{'c':1}},'inc':{'/b/n':1}}");
        assertThat(json(Patch.unset("/n").inc("/n", 1))).isEqualTo("{'unset':['/n'],'inc':{'/n':1}}");
    }

    @Test
    void onlyAMergedObjectMayReplaceAFieldOnAPath() {
        Patch patch = Patch.merge("{\"a\":{\"x\":1}}")
                .set("/a/y", 2)
                .set("/a/b/c", 3)
                .unset("/tags/0")
                .inc("/n", 1);

        assertThat(json(patch))
                .isEqualTo("{'merge':{'a':{'x':1,'y':2}},'unset':['/tags/0'],'set':{'/a/b/c':3},'inc':{'/n':1}}");
        assertThat(fallback(patch))
                .isEqualTo("{'merge':{'a':{'x':1,'y':2,'b':{'c':3}},'tags':{'0':null}},'inc':{'/n':1}}");
        assertThat(fallback(Patch.merge("{\"a\":1}").set("/b", 2))).isNull();
        assertThat(json(Patch.merge("null"))).isEqualTo("{'replace':{'':null}}");
    }

    @Test
    void aReplacementOverridesEarlierOperationsAndHasNoFallback() {
        Patch patch = Patch.inc("/by/n", 1)
                .set("/by/x", 1)
                .replace("/by", new Author("Ann", null))
                .replace("/z", null);

        assertThat(json(patch)).isEqualTo("{'replace':{'/by':{'firstName':'Ann','nickName':null},'/z':null}}");
        assertThat(fallback(patch)).isNull();
    }

    @Test
    void fieldNamesMayContainAnyCharacter() {
        String path = Patch.path("a/b", "~1", "", "ü\n");
        assertThat(path).isEqualTo("/a~1b/~01//ü\n");
        assertThat(json(Patch.set(path, 1))).isEqualTo("{'set':{'/a~1b/~01//ü\\u000a':1}}");
        assertThat(fallback(Patch.set(path, 1))).isEqualTo("{'merge':{'a/b':{'~1':{'':{'ü\\u000a':1}}}}}");
        assertThat(json(Patch.inc("/a~1b", 1).merge("{\"a/b\":0}"))).isEqualTo("{'merge':{'a/b':0}}");
        assertThat(json(Patch.inc(Patch.path("\ud83d"), 1))).isEqualTo("{'inc':{'/\\ud83d':1}}");
    }

    @Test
    void numbersKeepTheirDigits() {
        assertThat(json(Patch.merge("\uFEFF {\"a\": 1.10, \"b\": [1e400,-0]}\r\n")
                        .set("/c", new BigDecimal("2.50"))))
                .isEqualTo("{'merge':{'a':1.10,'b':[1e400,-0],'c':2.50}}");
    }

    @Test
    void valuesUseTheMapperOfTheDocuments() {
        ObjectMapper snakeCaseMapper =
                new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
        assertThat(json(Patch.set("/by", new Author("Ann", null)), Codec.json(snakeCaseMapper, Author.class)))
                .isEqualTo("{'set':{'/by':{'first_name':'Ann','nick_name':null}}}");
    }

    @Test
    void rejectsInvalidPatches() {
        assertRejected(() -> Patch.inc("views", 1), "'views' is not a JSON Pointer");
        assertRejected(() -> Patch.add("/a~b", 1), "Patch.path");
        assertRejected(() -> Patch.unset(""), "use delete");
        assertRejected(() -> Patch.add("/tags", List.of("a")), "use addAll");
        assertRejected(() -> Patch.inc("/n", Long.MAX_VALUE).inc("/n", 1), "'/n' add up to more");
        assertRejected(() -> Patch.unset("/a").set("/a/b", 1), "replace '/a' and then set an object");
        assertRejected(() -> Patch.add("/tags", "x").unset("/tags/0"), "leads through '/tags'");
        assertRejected(() -> Patch.set("/x", Double.NaN), "NaN or an infinity");
        assertRejected(() -> Patch.replace("/x", List.of(Float.NEGATIVE_INFINITY)), "NaN or an infinity");
        assertRejected(() -> Patch.add("/x", Double.POSITIVE_INFINITY), "NaN or an infinity");
        assertThat(json(Patch.set("/x", "NaN"))).isEqualTo("{'set':{'/x':'NaN'}}");
        for (String invalid : List.of("", "{a:1}", "{\"a\" 1}", "{\"a\":1,\"a\":2}", "{},\"inc\":{}")) {
            assertRejected(() -> Patch.merge(invalid), "the merge patch is not valid JSON");
        }
    }
}
