package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rows and pages of {@code /v1/find}. */
@Tag("full")
class FindRouteTest {
    private final FindFixture finds = FindFixture.start(3);
    private final SimHttpClient client = finds.client(0);

    @Test
    void findsByEqualityPrefixAndRange() {
        finds.put("ann", "{'city':'Ghent','age':17}");
        finds.put("bob", "{'city':'Genk','age':18}");
        finds.create("city", "/city");
        finds.create("age", "/age");
        finds.put("cy", "{'city':'Ghent','age':64.5}");
        finds.put("dee", "{'city':9000,'age':65}");
        finds.put("eve", "{'city':'','age':'20'}");
        finds.put("text", "not JSON");

        assertThat(finds.keys("city", "eq=['Ghent']")).containsExactly("ann", "cy");
        assertThat(finds.keys("city", "eq=[9e3]")).containsExactly("dee");
        assertThat(finds.keys("city", "eq=['9000']")).isEmpty();
        assertThat(finds.keys("city", "prefix=G")).containsExactly("bob", "ann", "cy");
        assertThat(finds.keys("city", "prefix=")).containsExactly("eve", "bob", "ann", "cy");
        assertThat(finds.keys("city", "prefix=G", "from='Gf'")).containsExactly("ann", "cy");
        assertThat(finds.keys("city", "prefix=G", "from='X'")).isEmpty();
        assertThat(finds.keys("city")).containsExactly("dee", "eve", "bob", "ann", "cy");
        assertThat(finds.keys("city", "eq=[]")).hasSize(5);
        assertThat(finds.keys("age", "from=18", "to=65")).containsExactly("bob", "cy");
        assertThat(finds.keys("age", "from=18", "reverse=true")).containsExactly("dee", "cy", "bob");
        assertThat(finds.keys("age", "from=18", "to=18")).isEmpty();
    }

    @Test
    void listsAKeyOnceAtItsFirstMatchingElement() {
        finds.create("tags", "/tags");
        finds.put("one", "{'tags':['a','z']}");
        finds.put("two", "{'tags':['m','n']}");

        assertThat(finds.keys("tags", "eq=['z']")).containsExactly("one");
        assertThat(finds.keys("tags", "limit=1")).containsExactly("one", "two");
        assertThat(finds.keys("tags", "from='b'", "limit=1")).containsExactly("two", "one");
        assertThat(finds.page("tags", "reverse=true", "values=false").text())
                .isEqualTo(json("{'bucket':'b','index':'tags','rows':"
                        + "[{'key':'one','term':['z']},{'key':'two','term':['n']}]}"));
    }

    @Test
    void pagesThroughACompoundIndexInBothDirectionsOnAnyNode() {
        finds.create("status", "/status", "/date");
        List<String> open = new ArrayList<>(List.of("undated"));
        finds.put("undated", "{'status':'open'}");
        for (int day = 10; day < 30; day++) {
            String key = "user" + day % 3 + (day % 2 == 0 ? "/" : "-") + day;
            finds.put(key, "{'status':'open','date':'2026-03-" + day + "'}");
            finds.put("paid" + day, "{'status':'paid','date':'2026-03-" + day + "'}");
            open.add(key);
        }

        assertThat(finds.keys("status", "eq=['open']", "limit=4")).isEqualTo(open);
        assertThat(finds.keys("status", "eq=['open']", "prefix=2026-03-2", "limit=3"))
                .isEqualTo(open.subList(11, 21));
        assertThat(finds.keys("status", "eq=['open',null]")).containsExactly("undated");
        Collections.reverse(open);
        assertThat(finds.keys("status", "eq=['open']", "reverse=true", "limit=4"))
                .isEqualTo(open);
    }

    @Test
    void aRowIsAnEntryOfTheBucketListWithItsTermAndItsContextReplacesTheSiblings() {
        finds.create("city", "/city");
        finds.put("ann/home", "{'city':'Ghent'}");
        finds.put("ann/home", "{'city':'Genk'}");

        ObjectNode row = (ObjectNode) finds.page("city", "eq=['Ghent']").json().at("/rows/0");

        assertThat(row.remove("term")).hasToString("[\"Ghent\"]");
        assertThat(row.path("siblings")).hasSize(2);
        assertThat(row)
                .isEqualTo(client.expect(200, "GET /v1/kv/b?items=true&values=true")
                        .json()
                        .at("/keys/0"));
        client.expect(
                204,
                json("PUT /v1/items/b/ann/home {'city':'Mons'}"),
                "Gramme-Context",
                row.path("context").asText());
        assertThat(finds.keys("city", "prefix=G")).isEmpty();
        assertThat(finds.keys("city", "eq=['Mons']")).containsExactly("ann/home");
    }

    @Test
    void findsOnlyTheLastWriteInAnLwwBucket() {
        client.expect(201, json("PUT /v1/buckets/b {'siblings':'lww'}"));
        finds.create("city", "/city");
        finds.put("ann", "{'city':'Ghent'}");
        finds.cluster().run(Duration.ofSeconds(1));
        finds.put("ann", "{'city':'Genk'}");

        assertThat(finds.keys("city", "eq=['Ghent']")).isEmpty();
        assertThat(finds.keys("city", "eq=['Genk']")).containsExactly("ann");
    }

    @Test
    void ordersDocumentsByTheirCounters() {
        client.expect(201, json("PUT /v1/buckets/b {'siblings':'merge'}"));
        finds.create("score", "/score");
        for (String player : List.of("ann", "bob", "bob", "cy", "bob", "ann")) {
            client.expect(
                    204,
                    json("PATCH /v1/kv/b/" + player + "?w=3 {'inc':{'/score':5}}"),
                    "Content-Type",
                    "application/vnd.gramme.patch+json");
        }

        assertThat(finds.page("score", "reverse=true", "limit=2").json().path("rows"))
                .extracting(row -> row.path("key").asText() + row.path("term") + row.at("/siblings/0/value"))
                .containsExactly("bob[15]{\"score\":15}", "ann[10]{\"score\":10}");
    }

    @Test
    void termsKeepTheirDigitsAndCharacters() {
        finds.create("v", "/v");
        List<String> terms = List.of(
                "null", "false", "-0", "1.50", "9007199254740993", "1e999999999", "'\\u0000\\n\\\\'", "'\\uD800'");
        for (int i = 0; i < terms.size(); i++) {
            finds.put("k" + i, "{'v':" + terms.get(i) + "}");
        }

        for (int i = 0; i < terms.size(); i++) {
            assertThat(finds.page("v", "eq=[" + terms.get(i) + "]", "values=false")
                            .text())
                    .endsWith(json("'rows':[{'key':'k" + i + "','term':[" + terms.get(i) + "]}]}"));
        }
        assertThat(finds.keys("v", "eq=[9007199254740992]")).isEmpty();
    }

    @Test
    void theNextLinkKeepsEveryParameterAndPassesOddKeys() {
        finds.create("v", "/v");
        for (String key : List.of("%00", "%2E%2E", "a%2Fb", "a%2Fb/%FF", "%FF")) {
            finds.put(key, "{'v':'+&=% >é'}");
        }
        finds.put("other", "{'v':'z'}");

        Response page =
                finds.page("v", "prefix=+&=% >é", "reverse=true", "values=false", "r=3", "timeout=9s", "limit=1");
        assertThat(FindFixture.linkOf(page)).contains("&r=3&", "&timeout=9s&");
        List<String> rows = new ArrayList<>();
        while (rows.size() < 10) {
            assertThat(page.json().path("rows")).hasSizeLessThan(2);
            for (JsonNode row : page.json().path("rows")) {
                rows.add(((ObjectNode) row).without("term").toString().replace('"', '\''));
            }
            if (page.header("Link") == null) {
                break;
            }
            page = client.expect(200, "GET " + FindFixture.linkOf(page));
        }

        assertThat(rows)
                .containsExactly(
                        "{'key':'a/b','sortBase64':'/w=='}",
                        "{'keyBase64':'/w=='}",
                        "{'key':'a/b'}",
                        "{'key':'..'}",
                        "{'key':'\\u0000'}");
    }

    @Test
    void continuesAfterTheRowOfTheCursorIsDeleted() {
        finds.create("v", "/v");
        List.of("a", "b", "c").forEach(key -> finds.put(key, "{'v':1}"));
        Response ascending = finds.page("v", "limit=2");
        Response descending = finds.page("v", "limit=2", "reverse=true");

        client.expect(204, "DELETE /v1/kv/b/b?force=true");

        assertThat(client.expect(200, "GET " + FindFixture.linkOf(ascending))
                        .json()
                        .findValuesAsText("key"))
                .containsExactly("c");
        assertThat(client.expect(200, "GET " + FindFixture.linkOf(descending))
                        .json()
                        .findValuesAsText("key"))
                .containsExactly("a");
    }

    @Test
    void longTermsEndAPageEvenWithoutValues() {
        finds.create("v", "/v");
        for (int i = 10; i < 40; i++) {
            finds.put("k" + i, "{'v':'" + "x".repeat(1_000_000) + "'}");
        }

        JsonNode page = finds.page("v", "values=false", "timeout=60s").json();

        assertThat(page.path("rows").size()).isBetween(1, 29);
        assertThat(page.has("next")).isTrue();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
