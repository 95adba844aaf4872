package io.gramme.chaos.named;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds and executes a scenario's read. */
final class Get {
    private final ScenarioFixture fixture;
    private final int machine;
    private Key key;
    private @Nullable Integer r;
    private @Nullable Integer pr;
    private boolean consistent;
    private @Nullable CausalContext readAfter;

    Get(ScenarioFixture fixture, int machine) {
        this.fixture = fixture;
        this.machine = machine;
        this.key = fixture.key();
    }

    /**
     * The result of a read.
     *
     * @param values the siblings' values, sorted; empty if the key is absent
     * @param context {@code null} if no replica has a record of the key
     */
    record Result(List<String> values, @Nullable CausalContext context, AchievedQuorum achieved) {}

    Get forKey(Key other) {
        key = other;
        return this;
    }

    Get r(int replies) {
        r = replies;
        return this;
    }

    Get pr(int owners) {
        pr = owners;
        return this;
    }

    Get consistent() {
        consistent = true;
        return this;
    }

    Get after(CausalContext context) {
        readAfter = context;
        return this;
    }

    ReadResult execute() {
        ReadRequest request =
                new ReadRequest(key, r, pr, Deadline.after(Cluster.BUDGET_MILLIS), consistent, readAfter, "play");
        return fixture.cluster().await(fixture.cluster().node(machine).read(request, result -> {}));
    }

    /** Executes the read, which must succeed. */
    Result mustSucceed() {
        ReadResult result = execute();
        if (result instanceof ReadResult.Found found) {
            return new Result(
                    ScenarioFixture.sortedValues(found.view().siblings()),
                    found.view().context(),
                    found.achievedQuorum());
        }
        fixture.check(result instanceof ReadResult.NotFound, "get at n%s ended with %s", machine + 1, result);
        ReadResult.NotFound notFound = (ReadResult.NotFound) result;
        return new Result(List.of(), notFound.context(), notFound.achievedQuorum());
    }

    /** Executes the read, which must return exactly these values, in any order. */
    Result mustReturn(String... values) {
        Result actual = mustSucceed();
        List<String> expected = List.of(values).stream().sorted().toList();
        fixture.check(
                actual.values().equals(expected),
                "get at n%s returned %s, not %s",
                machine + 1,
                actual.values(),
                expected);
        return actual;
    }

    /** Executes the read, which must fail. */
    RequestFailure mustFail() {
        ReadResult result = execute();
        fixture.check(result instanceof RequestFailure, "get at n%s unexpectedly succeeded: %s", machine + 1, result);
        return (RequestFailure) result;
    }
}
