package io.gramme.node.store.document;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.store.document.Patch.Format;
import io.gramme.node.store.document.ReferenceDocument.Fact;
import io.gramme.node.store.document.ReferenceDocument.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/** A seeded request, both as a {@link Patch} and as the facts that it adds to and removes from the reference. */
final class RandomPatch {
    private static final List<String> OBJECT_PATHS = List.of("", "", "/a", "/a/b");
    private static final List<String> ELEMENTS = List.of("p", "q", "r");

    final List<Fact> added = new ArrayList<>();

    /** The paths whose fields the request removes or replaces. */
    final List<String> clearedPaths = new ArrayList<>();

    final Patch patch;

    private final List<Fact> removedElements = new ArrayList<>();
    private final ObjectNode body = JsonNodeFactory.instance.objectNode();
    private final Random random;
    private final int requestNumber;
    private final boolean mixesKinds;
    private final String description;

    /** @param mixesKinds whether any operation may meet any path; the reference does not define the result then */
    RandomPatch(Random random, int requestNumber, boolean mixesKinds) {
        this.random = random;
        this.requestNumber = requestNumber;
        this.mixesKinds = mixesKinds;
        int roll = random.nextInt(100);
        if (roll < 6) {
            clearedPaths.add("");
            patch = Patch.DELETE;
            description = "DELETE";
        } else if (roll < 10) {
            clearedPaths.add("");
            setField();
            description = "PUT " + body.get("merge");
            patch = DocumentReplica.parse(Format.REPLACEMENT, body.get("merge").toString());
        } else {
            chooseOperations();
            description = body.toString();
            patch = DocumentReplica.parse(Format.OPERATIONS, description);
        }
    }

    private void chooseOperations() {
        while (body.isEmpty()) {
            int roll = random.nextInt(100);
            if (roll < 15) {
                setField();
            } else if (roll < 25) {
                removeField();
            }
            if (random.nextInt(100) < 15) {
                removedElements.add(addSetOperation("remove"));
            }
            if (random.nextInt(100) < 20) {
                added.add(addSetOperation("add"));
            }
            while (random.nextInt(100) < 40) {
                increment();
            }
        }
    }

    private void increment() {
        String path = randomPath("n");
        int amount = random.nextInt(1_000) - 200;
        if (!body.withObjectProperty("inc").has(path)) {
            body.withObjectProperty("inc").put(path, amount);
            added.add(new Fact(requestNumber, Kind.INCREMENT, path, String.valueOf(amount), 0));
        }
    }

    private String randomPath(String name) {
        String objectPath = OBJECT_PATHS.get(random.nextInt(OBJECT_PATHS.size()));
        return objectPath + "/" + (mixesKinds ? List.of("a", "b", "n").get(random.nextInt(3)) : name);
    }

    private ObjectNode parentOf(String path) {
        return body.withObject("/merge" + path.substring(0, path.lastIndexOf('/')));
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private void setField() {
        String kind = List.of("n", "s", "t").get(random.nextInt(3));
        String path = randomPath(kind);
        clearedPaths.add(path);
        if (kind.equals("n")) {
            parentOf(path).put(nameOf(path), 10_000 * requestNumber);
            added.add(new Fact(requestNumber, Kind.SCALAR, path, String.valueOf(10_000 * requestNumber), 0));
        } else if (kind.equals("t")) {
            parentOf(path).put(nameOf(path), "v" + requestNumber);
            added.add(new Fact(requestNumber, Kind.SCALAR, path, "'v" + requestNumber + "'", 0));
        } else {
            List<String> items = new ArrayList<>(ELEMENTS);
            Collections.shuffle(items, random);
            ArrayNode array = parentOf(path).putArray(nameOf(path));
            added.add(new Fact(requestNumber, Kind.ARRAY, path, "", 0));
            for (String item : items.subList(0, random.nextInt(items.size() + 1))) {
                added.add(new Fact(requestNumber, Kind.ITEM, path, "'" + item + "'", array.size()));
                array.add(item);
            }
        }
    }

    private void removeField() {
        String path = random.nextInt(4) == 0
                ? List.of("/a", "/a/b").get(random.nextInt(2))
                : randomPath(List.of("n", "n", "s", "t").get(random.nextInt(4)));
        parentOf(path).putNull(nameOf(path));
        clearedPaths.add(path);
    }

    private Fact addSetOperation(String operation) {
        String path = randomPath("s");
        String element = ELEMENTS.get(random.nextInt(ELEMENTS.size()));
        body.withObjectProperty(operation).putArray(path).add(element);
        return new Fact(requestNumber, Kind.ELEMENT, path, "'" + element + "'", 0);
    }

    /** Applies the request to a coordinator's reference, for a writer that has seen the given facts. */
    void applyTo(ReferenceDocument reference, ReferenceDocument writer, long timestamp, long expiryMillis) {
        Predicate<Fact> isRemovedElement = fact -> fact.kind() != Kind.WITHDRAWAL && isAmong(fact, removedElements);
        // Adding an element again supersedes its earlier adds.
        reference.remove(
                reference,
                fact -> fact.kind() == Kind.ELEMENT
                        && isAmong(
                                fact,
                                added.stream()
                                        .filter(each -> each.kind() == Kind.ELEMENT)
                                        .toList()));
        removedElements.forEach(each -> reference.add(
                new Fact(requestNumber, Kind.WITHDRAWAL, each.path(), each.json(), timestamp), timestamp, 0));
        reference.remove(
                writer, isRemovedElement.or(fact -> clearedPaths.stream().anyMatch(fact::isUnder)));
        reference.recordAttempt(timestamp);
        added.stream()
                .filter(fact -> fact.kind() != Kind.ITEM || !isRemovedElement.test(fact))
                .forEach(fact -> reference.add(fact, timestamp, expiryMillis));
    }

    private static boolean isAmong(Fact fact, List<Fact> elements) {
        return elements.stream()
                .anyMatch(each -> each.path().equals(fact.path()) && each.json().equals(fact.json()));
    }

    @Override
    public String toString() {
        return "#" + requestNumber + " " + description;
    }
}
