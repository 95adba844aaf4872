package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.Credentials;
import io.gramme.cli.api.TargetCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NameCompletionsIT {
    @Test
    void completesBucketsAndKeysFromTheCluster() throws IOException {
        try (FakeNode node = new FakeNode()) {
            node.on(
                    "GET /v1/buckets",
                    200,
                    Map.of(),
                    "{\"buckets\":[{\"bucket\":\"cart\"},{\"bucketBase64\":\"/w==\"}]}");
            node.on("GET /v1/kv/cart", 200, Map.of(), """
                    {"keys":[{"key":"bob"},{"key":"alice"},{"keyBase64":"/w=="},{"key":"two words"}],"cursor":null}
                    """);
            Shell.TreeCompleter completer = CliPartsTest.completer(() ->
                    new TargetCluster(List.of(TargetCluster.parseAddress(node.address())), null, Credentials.NONE));
            assertThat(completer.candidates(List.of("get"), "ca")).containsExactly("cart/");
            assertThat(completer.candidates(List.of("get"), "cart/")).containsExactly("cart/alice", "cart/bob");
            assertThat(node.requests.get(1).line()).isEqualTo("GET /v1/kv/cart?prefix=&limit=50&timeout=30000ms");
            assertThat(completer.candidates(List.of("list"), "")).containsExactly("cart");
            assertThat(completer.candidates(List.of("bucket", "show"), "c")).containsExactly("cart");
            assertThat(completer.candidates(List.of("put", "cart/alice"), "c"))
                    .as("values are not completed")
                    .isEmpty();
        }
    }

    @Test
    void completesTheIndexesOfABucket() throws IOException {
        try (FakeNode node = new FakeNode()) {
            node.on("GET /v1/indexes/users", 200, Map.of(), "{\"indexes\":[{\"name\":\"by-city\"}]}");
            Shell.TreeCompleter completer = CliPartsTest.completer(() ->
                    new TargetCluster(List.of(TargetCluster.parseAddress(node.address())), null, Credentials.NONE));
            assertThat(completer.candidates(List.of("find", "users"), "b")).containsExactly("by-city");
            assertThat(completer.candidates(List.of("index", "drop", "users"), ""))
                    .containsExactly("by-city");
            assertThat(completer.candidates(List.of("index", "create", "users"), ""))
                    .isEmpty();
            assertThat(completer.candidates(List.of("find", "users", "users"), ""))
                    .isEmpty();
        }
    }

    @Test
    void completesCollectionsAndTheirSortKeys() throws IOException {
        try (FakeNode node = new FakeNode()) {
            node.on("GET /v1/kv/chat", 200, Map.of(), "{\"keys\":[{\"key\":\"rules\"}]}");
            node.enqueue("GET /v1/kv/chat", 200, Map.of(), """
                    {"keys":[{"key":"room7","sort":"a"},{"key":"room7","sort":"b"}]}
                    """);
            node.on("GET /v1/items/chat/room7", 200, Map.of(), """
                    {"items":[{"sort":"a1"},{"sort":"a\\u001b[2J"},{"sortBase64":"Yf8="}]}
                    """);
            Shell.TreeCompleter completer = CliPartsTest.completer(() ->
                    new TargetCluster(List.of(TargetCluster.parseAddress(node.address())), null, Credentials.NONE));
            assertThat(completer.candidates(List.of("clear"), "chat/r")).containsExactly("chat/room7", "chat/rules");
            assertThat(node.requests.get(1).line()).endsWith("&items=true");
            assertThat(completer.candidates(List.of("get", "chat/room7", "--sort"), "a"))
                    .containsExactly("a1");
            assertThat(node.requests.get(2).line()).startsWith("GET /v1/items/chat/room7?prefix=a&");
            assertThat(completer.candidates(List.of("range", "chat/room7", "--from"), ""))
                    .containsExactly("a1");
            assertThat(completer.candidates(List.of("get", "--sort"), "")).isEmpty();
        }
    }
}
