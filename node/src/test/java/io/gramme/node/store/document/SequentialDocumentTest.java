package io.gramme.node.store.document;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.store.document.DocumentEditor.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Without concurrency, a document must behave like an ordinary JSON tree, including its empty objects and fields that
 * change their kind. Patches go to any of three owners, which restart and fold in between.
 */
class SequentialDocumentTest {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<String> LEAVES = List.of("null", "null", "7", "'x'", "1.5", "{}", "[]", "['q','p','q']");

    /** Holds the expected document as its member "root", so that the root needs no special case. */
    private ObjectNode expected = NODES.objectNode();

    @Test
    void patchesGiveTheSameResultsAsOnAPlainJsonTree() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
            DocumentReplica[] owners = {
                new DocumentReplica(0, clock), new DocumentReplica(1, clock), new DocumentReplica(2, clock)
            };
            expected = NODES.objectNode();
            List<String> trace = new ArrayList<>(List.of("seed " + seed));
            for (int step = 0; step < 60; step++) {
                DocumentReplica owner = owners[random.nextInt(3)];
                trace.add(applyRandomRequest(random, random.nextInt(10) == 0 ? owner.restart() : owner));
                DocumentReplica.exchange(owners);
                if (random.nextInt(8) == 0 && !owner.isEmpty()) {
                    owner.fold();
                    DocumentReplica.exchange(owners);
                }
                String view = owners[random.nextInt(3)].get();
                assertThat(view.equals(DocumentReplica.ABSENT) ? null : JsonTree.parse(view))
                        .as(trace::toString)
                        .isEqualTo(expected.get("root"));
            }
        }
    }

    private String applyRandomRequest(Random random, DocumentReplica owner) {
        int roll = random.nextInt(20);
        String json = randomJson(random, 0);
        if (roll == 0) {
            owner.delete();
            expected.removeAll();
            return "DELETE";
        } else if (roll == 1) {
            owner.put(json);
            expected.set("root", JsonTree.parse(json));
            return "PUT " + json;
        } else if (roll < 10) {
            owner.mergePatch(json);
            expected.set("root", mergePatch(expected.path("root"), JsonTree.parse(json)));
            return "merge " + json;
        }
        return applyRandomOperation(random, owner, json);
    }

    private static String randomJson(Random random, int depth) {
        if (random.nextInt(depth == 0 ? 20 : 3) < depth + 1) {
            return LEAVES.get(random.nextInt(LEAVES.size()));
        }
        List<String> members = new ArrayList<>();
        NAMES.stream()
                .filter(name -> random.nextInt(5) < 2)
                .forEach(name -> members.add("'" + name + "':" + randomJson(random, depth + 1)));
        return "{" + String.join(",", members) + "}";
    }

    /** RFC 7396, section 2. */
    private static JsonNode mergePatch(JsonNode target, JsonNode patch) {
        if (!patch.isObject()) {
            return patch;
        }
        ObjectNode result = target instanceof ObjectNode object ? object : NODES.objectNode();
        for (var member : patch.properties()) {
            if (member.getValue().isNull()) {
                result.remove(member.getKey());
            } else {
                result.set(member.getKey(), mergePatch(result.path(member.getKey()), member.getValue()));
            }
        }
        return result;
    }

    /** Changes a field by its path, increments a counter, or removes an item from an array that was set. */
    private String applyRandomOperation(Random random, DocumentReplica owner, String json) {
        List<String> names = new ArrayList<>(List.of("root"));
        String path = "";
        boolean parentIsNotAnObject = false;
        for (int depth = random.nextInt(4); depth > 0; depth--) {
            JsonNode parent = expected.at("/root" + path);
            parentIsNotAnObject |= !parent.isObject() && !isAbsent(parent);
            names.add(NAMES.get(random.nextInt(NAMES.size())));
            path += "/" + names.get(names.size() - 1);
        }
        JsonNode field = expected.at("/root" + path);
        String operation = !field.isArray() ^ (random.nextInt(5) == 0) ? "inc" : "remove";
        if (!path.isEmpty() && random.nextBoolean()) {
            operation = List.of("unset", "replace", json.equals("null") ? "replace" : "set")
                    .get(random.nextInt(3));
        }
        String operand = operation.equals("inc") ? "3" : operation.equals("remove") ? "['q']" : json;
        String body = operation.equals("unset")
                ? "{'unset':['" + path + "']}"
                : "{'" + operation + "':{'" + path + "':" + operand + "}}";
        boolean fits = operation.equals("inc") ? field.isInt() : !operation.equals("remove") || field.isArray();
        if (parentIsNotAnObject || !(isAbsent(field) || fits)) {
            assertThat(owner.assertRefused(body).reason()).isEqualTo(Reason.WRONG_TYPE);
            return "refused " + body;
        }
        owner.patch(body);
        expect(operation, names, field, JsonTree.parse(operand));
        return body;
    }

    private static boolean isAbsent(JsonNode field) {
        return field.isMissingNode() || field.isNull();
    }

    private void expect(String operation, List<String> names, JsonNode field, JsonNode operand) {
        if (operation.equals("remove")) {
            for (int i = field.size() - 1; i >= 0; i--) {
                if (field.get(i).asText().equals("q")) {
                    ((ArrayNode) field).remove(i);
                }
            }
            return;
        } else if (operation.equals("unset") && field.isMissingNode()) {
            return;
        }
        ObjectNode parent = expected;
        for (String name : names.subList(0, names.size() - 1)) {
            parent = parent.get(name) instanceof ObjectNode object ? object : parent.putObject(name);
        }
        String name = names.get(names.size() - 1);
        switch (operation) {
            case "inc" -> parent.put(name, field.asInt() + 3);
            case "unset" -> parent.remove(name);
            case "replace" -> parent.set(name, operand);
            default -> parent.set(name, mergePatch(field, operand));
        }
    }
}
