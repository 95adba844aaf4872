package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.Await;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Finds through the HTTP parser of a real node. */
class FindRouteIT {
    @RegisterExtension
    static final ClusterExtension NODES = new ClusterExtension(1);

    private static Response get(String target) throws IOException {
        return RawHttp.get(NODES.dataPort(), target);
    }

    private static void put(String target, String json) throws IOException {
        Response response = RawHttp.send(NODES.dataPort(), "PUT", target, json.replace('\'', '"'));
        assertThat(response.status()).as(response.text()).isIn(201, 204);
    }

    private static void create(String index, String fields) throws Exception {
        put("/v1/indexes/" + index, "{'fields':" + fields + "}");
        Await.until(
                "the index is ready",
                ClusterExtension.WAIT,
                () -> get("/v1/find/" + index),
                page -> page.status() == 200);
    }

    @Test
    void acceptsQuotesAndBracketsThatAreNotPercentEncoded() throws Exception {
        put("/v1/kv/users/ann", "{'city':'Ghent'}");
        create("users/by-city", "['/city']");

        assertThat(get("/v1/find/users/by-city?eq=[\"Ghent\"]").json().findValuesAsText("key"))
                .containsExactly("ann");
    }

    @Test
    void theLongestConditionLeavesRoomForTheLongestPathAndCursor() throws Exception {
        String bucket = "%FF".repeat(128);
        String index = bucket + "/" + "%6E".repeat(64);
        String value = "x".repeat(4_084);
        for (String sort : new String[] {"1", "2"}) {
            put(
                    "/v1/items/" + bucket + "/" + "%00".repeat(1_023) + "/" + sort,
                    "{'a':'%s','b':'%s','c':'%s'}".formatted(value, value, value));
        }
        create(index, "['/a','/b','/c']");
        String query = "?eq=%5B%22" + value + "%22%2C%22" + value + "%22%2C%22" + value + "%22%5D";

        Response first = get("/v1/find/" + index + query + "&limit=1&values=false&reverse=false&r=1&timeout=60s");
        Response second = get(FindFixture.linkOf(first));
        Response tooLong = get("/v1/find/" + index + query.replace("%5D", "%20%5D"));

        assertThat(first.json().findValuesAsText("sort")).as(first.text()).containsExactly("1");
        assertThat(second.json().findValuesAsText("sort")).as(second.text()).containsExactly("2");
        StatusTableTest.assertProblem(tooLong, 414, "key-too-long", "none");
    }
}
