package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.RetryPolicy;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.UnexpectedErrors;
import io.gramme.cli.data.BatchNodes;
import io.gramme.cli.data.BulkWriter;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * Sends the operations of a {@link RestorePlan} through a {@link BulkWriter}. A batch has one
 * operation per key, so a key's other siblings follow only once its conditional write has succeeded. Every operation
 * keeps its request id across retries. Only the command's thread calls the methods.
 */
final class RestoreWriter implements AutoCloseable {

    private static final int MAX_REPORTED_CONFLICTS = 100;

    /** The statuses that concern one key, and do not stop the restore. */
    private static final Set<Integer> KEY_FAILURES = Set.of(400, 409, 412, 413, 431);

    /** Sends a batch's operations. */
    @FunctionalInterface
    interface Sender {
        /** @param turn the node to try first: the batch's owner, and the next one for each repetition */
        BatchNodes.Response send(int turn, ArrayNode operations);
    }

    /** One key's remaining operations. */
    private record Change(ArrayNode operations) {
        ObjectNode next() {
            return (ObjectNode) operations.get(0);
        }

        boolean isFinished() {
            return operations.isEmpty();
        }
    }

    private final Sender sender;
    private final ToIntFunction<KeyName> ownerOf;
    private final Console console;
    private final ProgressBar bar;
    private final LongSupplier totalKeys;
    private final BulkWriter<Change> batches = new BulkWriter<>(BulkWriter.DEFAULT_WRITES_IN_FLIGHT, new Changes());
    private final String runId = UUID.randomUUID().toString();
    private final AtomicLong requestIds = new AtomicLong();
    private final AtomicLong conflictCount = new AtomicLong();
    private final AtomicLong oversizedCount = new AtomicLong();
    private final Queue<String> conflicts = new ConcurrentLinkedQueue<>();
    private final AtomicLong finishedKeys = new AtomicLong();

    /** @param totalKeys the number of keys to write, or an estimate */
    RestoreWriter(Sender sender, ToIntFunction<KeyName> ownerOf, Console console, LongSupplier totalKeys) {
        this.sender = sender;
        this.ownerOf = ownerOf;
        this.console = console;
        this.totalKeys = totalKeys;
        this.bar = new ProgressBar(console, "restore", "keys");
    }

    /** Adds one key's operations, which have about this size as JSON. Blocks while too much is in flight. */
    void add(ArrayNode operations, int bytes) {
        batches.add(ownerOf.applyAsInt(LiveCluster.keyOf(operations.get(0))), new Change(operations), bytes);
        bar.follow(finishedKeys::get, totalKeys);
    }

    /** Returns once every key so far is written or has a conflict. */
    void awaitWritten() {
        batches.finish();
    }

    void finish() {
        awaitWritten();
        bar.close();
    }

    long conflictCount() {
        return conflictCount.get();
    }

    /** The conflicts of keys whose saved siblings do not fit into a record. */
    long oversizedCount() {
        return oversizedCount.get();
    }

    /** The first keys that were not written. */
    List<String> conflicts() {
        return List.copyOf(conflicts);
    }

    private final class Changes implements BulkWriter.Batches<Change> {
        /** Each round sends the next operation of every change. */
        @Override
        public List<Change> attempt(int turn, List<Change> changes) {
            List<Change> remaining = new ArrayList<>(changes);
            try {
                while (!remaining.isEmpty() && send(turn, remaining).isSuccess()) {
                    remaining.removeIf(Change::isFinished);
                }
            } catch (RuntimeException failure) {
                // The change that is written alone reports a failure that lasts.
            }
            remaining.removeIf(Change::isFinished);
            return remaining;
        }

        @Override
        public int operationsLeft(Change change) {
            return change.operations.size();
        }

        @Override
        public void writeAlone(int turn, Change change) {
            try {
                while (!change.isFinished()) {
                    new RetryPolicy()
                            .outlastingOverload()
                            .send((number, headers) -> send(turn + number, List.of(change)))
                            .orFail();
                }
            } catch (RuntimeException e) {
                CommandFailure cause = UnexpectedErrors.toFailure(e);
                throw new CommandFailure(
                        cause.exitCode(),
                        "the restore is incomplete: " + cause.getMessage(),
                        (cause.exitCode() == ExitCodes.BUCKET_REFUSED
                                        ? "have the bucket opened or its quota raised, then "
                                        : "")
                                + "resume it with the command that it printed");
            }
        }
    }

    /** Sends each change's next operation. Returns the failure of one that remains as if it were the response. */
    private CliResponse send(int turn, List<Change> pending) {
        ArrayNode operations = Json.array();
        for (Change change : pending) {
            ObjectNode next = change.next();
            operations.add(
                    next.has("idempotencyKey")
                            ? next.put("repeat", true)
                            : next.put("idempotencyKey", runId + requestIds.incrementAndGet()));
        }
        BatchNodes.Response sent = sender.send(turn, operations);
        CliResponse response = sent.batch();
        if (!response.isSuccess()) {
            return response;
        }
        Iterator<Change> changes = pending.iterator();
        for (JsonNode result : sent.results()) {
            Change change = changes.next();
            if (settle(change, result)) {
                finishedKeys.addAndGet(change.isFinished() ? 1 : 0);
            } else if (response.isSuccess() || response.isRetryable()) {
                response = asResponse(response, change, result);
            }
        }
        if (changes.hasNext()) {
            throw new CommandFailure(ExitCodes.ERROR, response.baseUri() + " returned too few results for a batch");
        }
        return response;
    }

    /** Presents one operation's failure as the response to its batch, for the retry policy. */
    private static CliResponse asResponse(CliResponse batch, Change change, JsonNode result) {
        String detail =
                describe(change.next()) + ": " + result.at("/problem/detail").asText();
        ObjectNode problem = Json.object().put("detail", detail);
        String type = result.at("/problem/type").asText();
        if (type.matches(".*/(overloaded|attempt-expired|quorum-timeout|quota-exceeded|bucket-.*)")) {
            problem.put("type", type);
        }
        byte[] body = Json.compact(problem).getBytes(StandardCharsets.UTF_8);
        return new CliResponse(batch.baseUri(), result.path("status").asInt(), batch.headers(), body);
    }

    /** Returns false if the result is a failure that does not concern only this key. */
    private boolean settle(Change change, JsonNode result) {
        int status = result.path("status").asInt();
        String detail = result.path("problem").path("detail").asText();
        String type = result.at("/problem/type").asText();
        if (status / 100 == 2 || (status == 412 && isAlreadyApplied(change))) {
            change.operations.remove(0);
        } else if (DocumentSupport.isInvalidDocument(type) && change.next().remove("document") != null) {
            // A document that has outgrown every limit is still readable as a plain value, which is another write.
            change.next().remove(List.of("idempotencyKey", "repeat"));
            console.warn(describe(change.next()) + " is restored as a plain value, not as a document: " + detail);
        } else if (KEY_FAILURES.contains(status) && ExitCodes.ofProblem(status, type) != ExitCodes.BUCKET_REFUSED) {
            String key = describe(change.next());
            console.warn("conflict: " + key + ": " + (status == 412 ? "it changed during the restore" : detail));
            if (type.endsWith("too-many-siblings")) {
                oversizedCount.incrementAndGet();
            }
            if (conflictCount.incrementAndGet() <= MAX_REPORTED_CONFLICTS) {
                conflicts.add(key);
            }
            change.operations.removeAll();
        } else {
            return false;
        }
        return true;
    }

    /** Whether a failed condition hides a success: a node forgot an earlier attempt, or a key to delete has expired. */
    private boolean isAlreadyApplied(Change change) {
        boolean isPut = change.next().path("op").asText().equals("put");
        if (isPut && !change.next().has("repeat")) {
            return false;
        }
        ObjectNode get = Json.object().put("op", "get");
        change.next().properties().stream()
                .filter(member -> member.getKey().matches("(bucket|key|sort)(Base64)?|strong|pw"))
                .forEach(member -> get.set(member.getKey().replace("pw", "r"), member.getValue()));
        JsonNode current = new RetryPolicy()
                .outlastingOverload()
                .send((number, headers) -> {
                    int turn = ownerOf.applyAsInt(LiveCluster.keyOf(get)) + number;
                    BatchNodes.Response read = sender.send(turn, Json.array().add(get));
                    CliResponse result =
                            asResponse(read.batch(), change, read.results().path(0));
                    return result.isRetryable() ? result : read.batch();
                })
                .orFail()
                .storedJson()
                .at("/results/0");
        return isPut
                ? Json.list(current.path("siblings"), StoredValue::of).equals(List.of(StoredValue.of(change.next())))
                : current.path("status").asInt() == ExitCodes.HTTP_NOT_FOUND;
    }

    private static String describe(JsonNode operation) {
        return LiveCluster.describe(LiveCluster.keyOf(operation));
    }

    @Override
    public void close() {
        batches.close();
        bar.close();
    }
}
