package io.gramme.chaos.named;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.WriteResult.Written;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds and executes a scenario's write. By default it has no context and uses the default options. */
final class Put {
    private final ScenarioFixture fixture;
    private final int machine;
    private final @Nullable String value;
    private Key key;
    private @Nullable CausalContext context;
    private @Nullable RequestId id;
    private @Nullable Integer w;
    private @Nullable Integer pw;
    private boolean returnBody;
    private long ttlMillis;
    private long startByMillis;
    private Preconditions conditions = Preconditions.NONE;
    private int budgetMillis = Cluster.BUDGET_MILLIS;

    Put(ScenarioFixture fixture, int machine, @Nullable String value) {
        this.fixture = fixture;
        this.machine = machine;
        this.value = value;
        this.key = fixture.key();
    }

    Put forKey(Key other) {
        key = other;
        return this;
    }

    Put context(@Nullable CausalContext newContext) {
        context = newContext;
        return this;
    }

    Put id(long number) {
        id = new RequestId(number, number);
        return this;
    }

    Put w(int acks) {
        w = acks;
        return this;
    }

    Put pw(int owners) {
        pw = owners;
        return this;
    }

    Put returnBody() {
        returnBody = true;
        return this;
    }

    Put ttlMillis(long millis) {
        ttlMillis = millis;
        return this;
    }

    /** Makes this an attempt that a hedge replaces after the given time. */
    Put startWithin(long millis) {
        startByMillis = fixture.machine(machine).clock().wallMillis() + millis;
        return this;
    }

    Put ifExists() {
        conditions = new Preconditions(List.of("*"), false, false);
        return this;
    }

    Put budgetMillis(int millis) {
        budgetMillis = millis;
        return this;
    }

    Call<WriteResult> send() {
        long nowMillis = fixture.machine(machine).clock().wallMillis();
        Content content = value == null
                ? Content.deletion(nowMillis)
                : Content.value(ValueBytes.of(value), "text/plain", nowMillis);
        Content withExpiry = ttlMillis == 0 ? content : content.expiringAt(nowMillis + ttlMillis);
        WriteRequest.Options options = new WriteRequest.Options(w, pw, conditions, returnBody);
        return fixture.cluster()
                .node(machine)
                .write(
                        new WriteRequest(
                                key,
                                Mutation.of(withExpiry, context == null),
                                context,
                                id,
                                options,
                                "play",
                                Deadline.after(budgetMillis)),
                        startByMillis,
                        result -> {});
    }

    WriteResult execute() {
        return fixture.cluster().await(send());
    }

    /** Executes the write, which must succeed. */
    Written mustSucceed() {
        WriteResult result = execute();
        fixture.check(result instanceof Written, "%s of %s to n%s ended with %s", this, key, machine + 1, result);
        return (Written) result;
    }

    /** Executes the write, which must fail. */
    RequestFailure mustFail() {
        WriteResult result = execute();
        fixture.check(result instanceof RequestFailure, "%s to n%s was acknowledged: %s", this, machine + 1, result);
        return (RequestFailure) result;
    }

    @Override
    public String toString() {
        return value == null ? "delete" : "put of " + (value.length() > 20 ? value.length() + " bytes" : value);
    }
}
