package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.ShellWords;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests of {@code gramme find}. Golden files have its output. */
class FindIT {
    private static final String FIND = "GET /v1/find/b/i";
    private static final String EMPTY = "{\"rows\":[]}";
    private static final String ROW = "{\"rows\":[{\"key\":\"a\",\"term\":[1]}]}";

    @AutoClose
    private final FakeNode node = new FakeNode();

    FindIT() throws IOException {}

    private Result find(String... args) {
        List<String> all = new ArrayList<>(List.of("find", "-e", node.address(), "b", "i"));
        all.addAll(List.of(args));
        return InProcessCli.run(all);
    }

    private List<String> queries() {
        return node.requests.stream()
                .map(FakeNode.Request::line)
                .filter(line -> line.startsWith(FIND))
                .map(line -> URLDecoder.decode(line.substring(FIND.length() + 1), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void anArgumentIsAJsonScalarIfItParsesAsOne() {
        node.on(FIND, 200, Map.of(), ROW);
        find("-5", "1e999999999", "0.10000000000000000001", "null", "\"9000\"", "--from", "-1.5e3", "--to", "007");
        find("Ghent", "", "[1]", "\"a", "\"a\" b", "True", "--prefix", "90");
        assertThat(queries())
                .containsExactly(
                        "eq=[-5,1e999999999,0.10000000000000000001,null,\"9000\"]&from=-1.5e3&to=\"007\"&limit=100",
                        "eq=[\"Ghent\",\"\",\"[1]\",\"\\\"a\",\"\\\"a\\\" b\",\"True\"]&prefix=90&limit=100");
    }

    @Test
    void readsShortAndEmptyPagesUntilTheLimit() {
        node.on(FIND, 200, Map.of(), "{\"rows\":[{\"key\":\"a\",\"term\":[1]}],\"next\":\"c1\"}");
        node.enqueue(FIND, 200, Map.of(), "{\"rows\":[],\"next\":\"c2\"}");
        node.enqueue(FIND, 200, Map.of(), "{\"rows\":[{\"key\":\"b\",\"term\":[2]}],\"next\":\"c3\"}");
        assertThat(find("--limit", "2", "--keys-only").out()).isEqualTo("a\nb\n");
        assertThat(queries()).endsWith("limit=1&cursor=c2&values=false").hasSize(3);
    }

    @Test
    void theSuggestedCommandRepeatsTheCondition() {
        node.on(FIND, 200, Map.of(), "{\"rows\":[{\"key\":\"a\",\"term\":[1]}],\"next\":\"c\"}");
        String hint = find("--limit=1", "--from=-x", "--to=a\u001b", "--reverse", "--", "-y", "it's\n", "-5", "\"7\"")
                .err()
                .strip();
        assertThat(hint).doesNotContain("\u001b", "\n");
        find(ShellWords.of(hint.substring("next: gramme find b i ".length())).toArray(String[]::new));
        assertThat(queries().get(1)).isEqualToIgnoringCase(queries().get(0) + "&cursor=c");
    }

    private void respondWith(String first, String... later) {
        node.on(FIND, 200, Map.of(), first);
        List.of(later).forEach(page -> node.enqueue(FIND, 200, Map.of(), page));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            9000             | '"9000"'                | eq=["9000"]
            "1"              | 1                       | eq=[1]
            --prefix "an"    | --prefix an             | prefix=an
            --from "1" --to "2" | --from 1 --to 2      | from=1&to=2
            """)
    void suggestsOtherQuotesIfTheyFindARow(String typed, String suggested, String query) {
        respondWith(EMPTY, ROW);
        assertThat(find(typed.split(" ")).err()).contains("next: gramme find b i " + suggested + "\n");
        assertThat(queries()).endsWith(query + "&values=false&limit=1").hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--from 100 --to 500", "--from 25 --to 100", "--to 5 --count"})
    void neverSuggestsComparingNumbersAsText(String range) {
        respondWith(EMPTY, terms("", "\"4500\""));
        assertThat(find(range.split(" ")).err())
                .contains("the field holds text", "by character", "--type COLUMN=number")
                .doesNotContain("next:");
    }

    private static String terms(String more, String... terms) {
        return Stream.of(terms)
                .map(term -> "{\"key\":\"a\",\"term\":[" + term + "]}")
                .collect(Collectors.joining(",", "{\"rows\":[", "]" + more + "}"));
    }

    @Test
    void warnsOfAFieldThatIsNullInEveryRow() {
        node.on("GET /v1/indexes/b/i", 200, Map.of(), "{\"name\":\"i\",\"fields\":[\"/net\",\"/at/2\",\"/mag\"]}");
        respondWith(EMPTY, terms("", "\"ci\",null,null", "\"ak\",null,3"), EMPTY);
        assertThat(find("ci", "--from", "0").err())
                .contains("the field /at/2 is missing or null in every row", "a field inside an array matches nothing")
                .doesNotContain("/mag", "/net");
    }

    @Test
    void samplesBothEndsOfTheIndexBeforeItWarns() {
        respondWith(EMPTY, terms(",\"next\":\"c\"", "\"open\",null"), terms("", "\"closed\",7"), EMPTY);
        assertThat(find("none").err()).isEqualTo("no rows match\n");
    }

    @Test
    void countsTheRowsOfAllPagesWithoutTheirValues() {
        respondWith(terms(",\"next\":\"c1\"", "1", "2"), terms(",\"next\":\"c2\""), ROW);
        assertThat(find("--count").out()).isEqualTo("3\n");
        assertThat(queries()).endsWith("limit=1000&cursor=c2&values=false").hasSize(3);
        assertThat(find("--count", "--limit", "5").err()).contains("--count counts all rows");
    }

    @Test
    void aCountWhoseLaterPageFailsPrintsNoNumber() {
        respondWith(terms(",\"next\":\"c1\"", "1"));
        node.enqueue(FIND, 404, Map.of(), "{\"type\":\"x/no-such-index\"}");
        Result result = find("--count");
        assertThat(result.out()).isEmpty();
        assertThat(result.code()).isNotZero();
    }

    @Test
    void writesAllRowsAsRecordsUnlessItHasALimit() {
        String row = "{\"key\":\"a\",\"term\":[1],\"siblings\":[{\"value\":{\"n\":1.50}}]}";
        String page = "{\"rows\":[" + String.join(",", Collections.nCopies(100, row)) + "],\"next\":\"c\"}";
        respondWith(page, "{\"rows\":[" + row + "]}", page);
        assertThat(find("--records", "jsonl").out()).isEqualTo("{\"n\":1.50}\n".repeat(101));
        assertThat(find("--records", "csv", "--fields", "n", "--limit", "100").err())
                .contains("--limit 100 --records csv --fields n --cursor c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--count", "--keys-only", "--output=json"})
    void refusesRecordsWithAnotherOutput(String option) {
        assertThat(find("--records", "csv", option).code()).isEqualTo(2);
        assertThat(queries()).isEmpty();
    }

    @Test
    void triesEveryCombinationOfQuotesOnce() {
        respondWith(EMPTY, ROW, EMPTY, EMPTY, ROW);
        assertThat(find("1", "a", "2").err()).contains("next: gramme find b i '\"1\"' a '\"2\"'\n");
        assertThat(queries()).hasSize(5).doesNotHaveDuplicates();
    }

    @Test
    void suggestsNoQuotesIfTheyFindNothingEither() {
        respondWith(EMPTY, ROW, EMPTY);
        assertThat(find("9000").err()).isEqualTo("no rows match\n");
    }

    @Test
    void explainsAPrefixOfAFieldThatHoldsNumbers() {
        respondWith(EMPTY, ROW);
        assertThat(find("--prefix", "9").err()).contains("a prefix matches only strings");
    }

    @Test
    void anEmptyPageWithACursorIsNotAnEmptyIndex() {
        respondWith(EMPTY, "{\"rows\":[],\"next\":\"c\"}");
        assertThat(find("9000").err()).isEqualTo("no rows match\n");
    }

    @Test
    void aFailedProbeDoesNotFailTheFind() {
        respondWith(EMPTY);
        node.enqueue(FIND, 502, Map.of(), "<html>");
        Result result = find("9000");
        assertThat(result.err()).isEqualTo("no rows match\n");
        assertThat(result.code()).isZero();
    }

    @Test
    void warnsOnceAboutSiblings() {
        String row = "{\"key\":\"a\",\"term\":[1],\"siblings\":[{\"value\":1},{\"value\":2}]}";
        respondWith("{\"rows\":[" + row + "," + row + "]}");
        assertThat(find().err()).containsOnlyOnce("gramme resolve");
    }

    @Test
    void printsANumberOfAnyLength() {
        String number = "9".repeat(2000);
        node.on(FIND, 200, Map.of(), "{\"rows\":[{\"key\":\"a\",\"term\":[" + number + "]}]}");
        assertThat(find("-o", "json").out()).contains(number);
    }

    @Test
    void repeatsAPageThatAnOverloadedNodeRefuses() {
        node.on(FIND, 503, Map.of("Retry-After", "0"), "{\"type\":\"x/overloaded\"}");
        node.enqueue(FIND, 200, Map.of(), ROW);

        assertThat(find("--keys-only").out()).isEqualTo("a\n");
    }

    @Test
    void doesNotWaitForAnOverloadedNodeBeyondTheTimeout() {
        node.on(FIND, 503, Map.of("Retry-After", "10"), "{\"type\":\"x/overloaded\"}");
        node.enqueue(FIND, 200, Map.of(), ROW);

        assertThat(find("--timeout", "9s").err()).contains("overloaded");
    }

    @Test
    void probesAnIndexWhoseNumbersHaveAnyExponent() {
        node.on("PUT /v1/indexes/b/i", 201, Map.of(), "{\"state\":\"ready\",\"fields\":[\"/x\",\"/y\"]}")
                .on(FIND, 200, Map.of(), "{\"rows\":[{\"key\":\"a\",\"term\":[7e98765432109,null]}]}")
                .on("GET /v1/kv/b", 200, Map.of(), "{\"keys\":[{\"siblings\":[{\"value\":{\"x\":7e98765432109}}]}]}");
        Result result = InProcessCli.run(List.of("index", "create", "b", "i", "/x", "/y", "-e", node.address()));
        assertThat(result.err()).contains("one value has these fields: /x").doesNotContain("internal error");
        assertThat(result.code()).isZero();
    }
}
