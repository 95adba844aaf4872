package io.gramme.chaos.documents;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Builds the body of a change, and records its facts and removals. Paths need no escaping. */
final class PatchBuilder {
    final DocumentChange change;
    private final ObjectNode body = JsonNodeFactory.instance.objectNode();
    private boolean isPutOrDelete;

    PatchBuilder(DocumentChange change) {
        this.change = change;
    }

    void increment(String path, long amount) {
        body.withObjectProperty("inc").put(path, amount);
        change.facts.add(new Fact(change, Fact.Kind.INCREMENT, path, Long.toString(amount)));
    }

    void add(String path, String element, Fact.Kind kind) {
        body.withObjectProperty("add").withArrayProperty(path).add(element);
        change.facts.add(new Fact(change, kind, path, quoted(element)));
    }

    void remove(String path, String element) {
        body.withObjectProperty("remove").withArrayProperty(path).add(element);
        change.removals.add(new DocumentChange.Removal(path, quoted(element)));
    }

    /** Sets a field to a unique string. */
    void set(String path) {
        String value = "v" + change.number;
        merge(path, body.textNode(value));
        change.facts.add(new Fact(change, Fact.Kind.FIELD, path, quoted(value)));
    }

    void setToZero(String path) {
        merge(path, body.numberNode(0));
    }

    void unset(String path) {
        merge(path, body.nullNode());
    }

    /** Replaces an object by one with a single field. */
    void replaceObject(String path) {
        String value = "v" + change.number;
        body.withObjectProperty("replace").putObject(path).put("field", value);
        change.removals.add(new DocumentChange.Removal(path, null));
        change.facts.add(new Fact(change, Fact.Kind.FIELD, path + "/field", quoted(value)));
    }

    void renew(long expiryMillis) {
        body.put("renew", true);
        change.renewedExpiryMillis = expiryMillis;
    }

    private void merge(String path, JsonNode value) {
        int slash = path.lastIndexOf('/');
        if (!change.usesPaths) {
            body.withObject("/merge" + path.substring(0, slash)).set(path.substring(slash + 1), value);
        } else if (value.isNull()) {
            body.withArrayProperty("unset").add(path);
        } else {
            body.withObjectProperty("set").set(path, value);
        }
        change.removals.add(new DocumentChange.Removal(path, null));
    }

    /** Adds operations for which the whole patch must be refused. */
    void makeInvalid() {
        body.withObjectProperty("merge").put("text", "x");
        if (change.usesPaths) {
            body.withObjectProperty("set").put("/text/field", 1);
        } else {
            body.withObjectProperty("inc").put("/text", 1);
        }
        change.invalid = true;
    }

    /** Makes the change a put of the fields that it sets, or a delete if there are none. */
    void replace() {
        isPutOrDelete = true;
        change.removals.add(new DocumentChange.Removal("", null));
    }

    /** Whether the change is a put or a delete, which no sender can number. */
    boolean isPutOrDelete() {
        return isPutOrDelete;
    }

    boolean deletes() {
        return isPutOrDelete && !body.has("merge");
    }

    Preconditions preconditions() {
        DocumentView conditionView = change.conditionView;
        if (conditionView == null) {
            return Preconditions.NONE;
        }
        String etag = conditionView.etag();
        return new Preconditions(etag == null ? List.of() : List.of(etag), etag == null, false);
    }

    Mutation mutation(long expiryMillis, boolean sequenced) {
        return mutation(body, expiryMillis, sequenced);
    }

    /** Returns the same change, with the members of all objects in reverse order. */
    Mutation reserializedMutation(long expiryMillis, boolean sequenced) {
        return mutation(reversed(body), expiryMillis, sequenced);
    }

    private static JsonNode reversed(JsonNode json) {
        if (!json.isObject()) {
            return json;
        }
        ObjectNode result = JsonNodeFactory.instance.objectNode();
        List<Map.Entry<String, JsonNode>> members = new ArrayList<>(json.properties());
        Collections.reverse(members);
        members.forEach(member -> result.set(member.getKey(), reversed(member.getValue())));
        return result;
    }

    private Mutation mutation(JsonNode body, long expiryMillis, boolean sequenced) {
        JsonNode merge = body.get("merge");
        if (isPutOrDelete && merge == null) {
            return new Mutation.Delete(change.wallMillis, change.contextView == null);
        }
        if (isPutOrDelete) {
            Content json = Content.value(ValueBytes.of(merge.toString()), "application/json", change.wallMillis);
            return Mutation.of(json.expiringAt(expiryMillis), false);
        }
        boolean mergeOnly = merge != null && body.size() == 1;
        try {
            return Mutation.Patch.of(
                    mergeOnly ? Patch.Format.MERGE : Patch.Format.OPERATIONS,
                    ValueBytes.of((mergeOnly ? merge : body).toString()),
                    change.wallMillis,
                    expiryMillis,
                    sequenced);
        } catch (InvalidPatchException e) {
            throw new IllegalStateException("the workload built the invalid patch " + body, e);
        }
    }

    private static String quoted(String text) {
        return '"' + text + '"';
    }
}
