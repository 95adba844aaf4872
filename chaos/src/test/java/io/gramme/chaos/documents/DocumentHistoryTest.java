package io.gramme.chaos.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.documents.DocumentHistory.ViewConditions;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.VersionVector;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A delete without a context removes an increment, and is then retried at another coordinator. */
class DocumentHistoryTest {
    private static final Key KEY = Key.of(DocumentClients.BUCKET, "counter");
    private static final Dot INCREMENT = new Dot(1, 1);
    private static final Dot FIRST_COPY = new Dot(1, 2);
    private static final Dot SECOND_COPY = new Dot(2, 1);

    private final List<String> problems = new ArrayList<>();
    // The clocks matter only for documents that expire.
    private final DocumentHistory history = new DocumentHistory(KEY, new ClockSkewMonitor(null), problems::add);
    private final DocumentChange delete = new DocumentChange(2, KEY, null, 0, 0);

    @BeforeEach
    void incrementAndDelete() {
        DocumentChange increment = new DocumentChange(1, KEY, null, 0, 0);
        increment.facts.add(new Fact(increment, Fact.Kind.INCREMENT, "", "1"));
        history.begin(increment, 0);
        acknowledge(increment, INCREMENT, context(INCREMENT));
        delete.removals.add(new DocumentChange.Removal("", null));
        history.begin(delete, 0);
        acknowledge(delete, FIRST_COPY, context(INCREMENT, FIRST_COPY));
        history.recordSeen(delete, fact -> true);
    }

    private static void acknowledge(DocumentChange change, Dot dot, CausalContext context) {
        change.attempts++;
        change.acks.add(new WriteResult.Written(dot, context, "", null, new AchievedQuorum(2, 3, 2, 2, 0, Epoch.NONE)));
    }

    private static CausalContext context(Dot... dots) {
        return CausalContext.of(VersionVector.EMPTY, List.of(dots), 0);
    }

    /** Whether the oracle accepts a view that shows the increment, and that must include some copies. */
    private boolean accepts(CausalContext context, Dot... required) {
        AckPredicate mustInclude =
                (change, ack) -> List.of(required).contains(change.acks.get(ack).dot());
        problems.clear();
        history.check(
                new DocumentView(Map.of(Fact.name("", "1"), 1), Set.of(""), context, "", 0),
                new ViewConditions("a read", mustInclude, 0));
        return problems.isEmpty();
    }

    @Test
    void aRetryThatLackedTheIncrementDoesNotRemoveItButTheFirstCopyDoes() {
        acknowledge(delete, SECOND_COPY, context(SECOND_COPY));

        assertThat(accepts(context(INCREMENT, SECOND_COPY), SECOND_COPY)).isTrue();
        assertThat(accepts(context(INCREMENT, FIRST_COPY, SECOND_COPY))).isFalse();
        assertThat(accepts(context(INCREMENT, SECOND_COPY), FIRST_COPY))
                .as("the first copy is lost")
                .isFalse();
    }

    @Test
    void aRecognizedRetryRemovesNothingThatArrivedAfterItsCopy() {
        acknowledge(delete, SECOND_COPY, context(SECOND_COPY));
        acknowledge(delete, SECOND_COPY, context(INCREMENT, SECOND_COPY));

        assertThat(accepts(context(INCREMENT, SECOND_COPY), SECOND_COPY)).isTrue();
    }

    @Test
    void aRetryThatHadTheIncrementRemovesIt() {
        acknowledge(delete, SECOND_COPY, context(INCREMENT, SECOND_COPY));

        assertThat(accepts(context(INCREMENT))).isTrue();
        assertThat(accepts(context(INCREMENT), SECOND_COPY)).isFalse();
        assertThat(accepts(context(INCREMENT, SECOND_COPY))).isFalse();
    }

    @Test
    void aRetryWhoseReadHadToFindTheIncrementRemovesIt() {
        acknowledge(delete, SECOND_COPY, context(SECOND_COPY));
        history.recordSeen(delete, fact -> true);

        assertThat(accepts(context(INCREMENT, SECOND_COPY))).isFalse();
    }
}
