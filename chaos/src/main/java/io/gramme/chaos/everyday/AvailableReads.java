package io.gramme.chaos.everyday;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.http.HttpRequest;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and lists a key that all its owners hold. No get reports it as absent, and no list succeeds without it. A get
 * fails only at a node through which no put reaches an owner either.
 */
final class AvailableReads {
    private static final Pattern NEXT_CURSOR = Pattern.compile("\"next\":\"([^\"]+)\"");

    private final Client client;
    private final Key key;
    private boolean hasWrittenAgain;

    AvailableReads(Client client) {
        this.client = client;
        this.key = client.newKey(client.anyKind());
    }

    void start() {
        RetriedWrite put = client.put(key, "value").onAllOwners();
        put.send(client.anyMachine(), () -> {
            for (int i = 0; put.isAcknowledged() && i < 6; i++) {
                client.after(client.random.nextInt(12_000), () -> get(client.anyMachine()));
            }
            if (put.isAcknowledged() && !key.isItem()) {
                client.after(client.random.nextInt(12_000), () -> list(""));
            }
        });
    }

    /** Uses the data route, because that decides whether a list with missing partitions succeeds. */
    private void list(String cursorParameter) {
        String name = new String(key.name(), StandardCharsets.UTF_8);
        String path = "/v1/kv/" + new String(key.bucket(), StandardCharsets.UTF_8);
        HttpRequest request = new HttpRequest("GET", path, "prefix=" + name + cursorParameter, Map.of(), "");
        client.send(client.victim, request, (status, body) -> {
            if (status != 200 || body.contains("\"key\":\"" + name + "\"")) {
                return;
            }
            Matcher next = NEXT_CURSOR.matcher(body);
            if (next.find()) {
                String cursor = next.group(1);
                client.after(0, () -> list("&cursor=" + cursor));
            } else {
                client.reportProblem(key, "is missing from a list that succeeded, although all its owners hold it");
            }
        });
    }

    private void get(int machine) {
        long startNanos = client.nowNanos();
        client.get(machine, key, result -> {
            if (result instanceof ReadResult.NotFound) {
                client.reportProblem(key, "was reported as absent, although all its owners hold it");
            } else if (result instanceof RequestFailure failure && !hasWrittenAgain) {
                hasWrittenAgain = true;
                checkPutFailsToo(machine, startNanos, failure);
            }
        });
    }

    private void checkPutFailsToo(int machine, long startNanos, RequestFailure failure) {
        Content value = Content.value(ValueBytes.of(Client.json("probe")), Client.JSON, client.wallMillis());
        WriteRequest put = new WriteRequest(
                key,
                new Mutation.Put(value),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                "everyday",
                Deadline.after(Cluster.BUDGET_MILLIS));
        client.send(machine, put, result -> {
            if (result instanceof Written written
                    && written.achievedQuorum().owners() > 0
                    && client.faults().isUnchangedSince(startNanos)) {
                client.reportProblem(key, "cannot be read at a node whose put reaches an owner: " + failure.detail());
            }
        });
    }
}
