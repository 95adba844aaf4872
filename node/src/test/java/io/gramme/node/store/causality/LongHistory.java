package io.gramme.node.store.causality;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Three replicas of one key after more writes with ids than a record remembers, some of them retried very late. */
final class LongHistory {
    private record Attempt(String value, Dot dot, CausalContext context) {}

    private final List<ScenarioNode> nodes;
    private final List<Attempt> attempts = new ArrayList<>();

    /** @param retriesReadAgain whether a retry gets a new context, as that of a conditional write does */
    LongHistory(long seed, SiblingsMode mode, boolean retriesReadAgain) {
        Random random = new Random(seed);
        nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> new ScenarioNode(i, mode))
                .toList();
        List<CausalContext> contextById = new ArrayList<>();
        for (int step = 0; step < 40; step++) {
            // The first node is the busiest, so it forgets ids that the others still remember.
            ScenarioNode node = nodes.get(Math.max(0, random.nextInt(6) - 3)).at(1_000 + step + random.nextInt(10));
            int roll = random.nextInt(10);
            if (roll < 6 || contextById.isEmpty()) {
                contextById.add(node.get());
                write(node, contextById.size() - 1, node.get());
            } else if (roll < 8) {
                int id = random.nextInt(contextById.size());
                write(node, id, retriesReadAgain ? node.get() : contextById.get(id));
            } else {
                node.receive(nodes.get(random.nextInt(3)));
            }
        }
    }

    private void write(ScenarioNode node, int id, CausalContext context) {
        if (node.write("t" + id, context, new RequestId(0, id)) instanceof LocalWriteResult.Accepted accepted) {
            attempts.add(new Attempt("t" + id, accepted.dot(), context));
        }
    }

    List<KeyRecord> records() {
        return nodes.stream().map(ScenarioNode::record).toList();
    }

    /** Whether the context of any write covered this dot. */
    boolean isReplaced(Dot dot) {
        return attempts.stream().anyMatch(attempt -> attempt.context.covers(dot));
    }

    /** Returns the values of the requests of which no attempt was replaced. */
    List<String> unreplacedValues() {
        List<String> values =
                new ArrayList<>(attempts.stream().map(Attempt::value).toList());
        values.removeAll(attempts.stream()
                .filter(attempt -> isReplaced(attempt.dot))
                .map(Attempt::value)
                .toList());
        return values;
    }
}
