package io.gramme.cli.backup;

import io.gramme.cli.FakeNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A fake node that serves what the backup commands need: a ring, the backup routes and one page of the feed. */
final class FakeCluster implements AutoCloseable {
    static final String PROBLEM = "application/problem+json";

    final FakeNode node = new FakeNode();
    private String id;

    FakeCluster(String id) throws IOException {
        become(id);
        for (String route : List.of("", "/progress", "/verification")) {
            on("PUT /v1/admin/backup" + route, "{}");
        }
        on("DELETE /v1/admin/backup", "{}");
        on("GET /v1/admin/config", "{\"settings\":[]}");
    }

    void become(String clusterId) {
        id = clusterId;
        node.on("OPTIONS /v1/ring", 204, Map.of("Gramme-Cluster", id), "");
        setMembers(node.address());
        setStatus("{\"state\":\"off\"}");
        setFeed("");
    }

    void setMembers(String... addresses) {
        List<String> members =
                List.of(addresses).stream().map(FakeCluster::member).toList();
        on("GET /v1/ring", "{\"cluster\":\"%s\",\"members\":%s}".formatted(id, members));
    }

    static String member(String address) {
        return "{\"id\":\"1\",\"name\":\"n1\",\"state\":\"alive\",\"data\":\"%1$s\",\"admin\":\"%1$s\"}"
                .formatted(address);
    }

    void setStatus(String status) {
        on("GET /v1/admin/backup", status);
        on("GET /v1/admin/backup/source", """
                {"cluster":"%s","time":%d,"members":1,"partitions":1,"buckets":[],"tokens":{},"backup":%s}
                """.formatted(id, System.currentTimeMillis(), status));
    }

    void setFeed(String events) {
        on("GET /v1/changes", events + cursor());
    }

    String cursor() {
        return """
                {"type":"cursor","cursor":"C","cluster":"%1$s","at":%2$d,"complete":%2$d,"copying":false}
                """.formatted(id, System.currentTimeMillis());
    }

    static String value(String key, String text) {
        return "{\"type\":\"value\",\"bucket\":\"b\",\"key\":\"%s\",\"siblings\":[{\"text\":\"%s\"}]}\n"
                .formatted(key, text);
    }

    void on(String request, String body) {
        node.on(request, 200, Map.of(), body);
    }

    void refuse(String request, int status, String type) {
        node.on(
                request,
                status,
                Map.of("Content-Type", PROBLEM),
                "{\"type\":\"x/%1$s\",\"detail\":\"%1$s\"}".formatted(type));
    }

    List<FakeNode.Request> requests(String start) {
        return node.requests.stream()
                .filter(request -> request.line().startsWith(start))
                .toList();
    }

    @Override
    public void close() {
        node.close();
    }
}
