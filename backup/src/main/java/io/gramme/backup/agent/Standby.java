package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.jspecify.annotations.Nullable;

/** Reports that a waiting agent could take over, as long as its key is usable and its store accepts a test write. */
final class Standby {
    private final AgentContext context;
    private long dueMillis = Long.MIN_VALUE;
    private long writableUntilMillis = Long.MIN_VALUE;

    /** The first of consecutive failures. Their messages name different objects, and would each be logged. */
    private @Nullable String writeProblem;

    Standby(AgentContext context) {
        this.context = context;
    }

    /** The end of a sentence for the log. */
    String describe() {
        return writeProblem == null
                ? "waiting to take over."
                : "this one does not count as a standby until it can write to its store: " + writeProblem;
    }

    /** Called while another agent is active. */
    void onSource(Source source) {
        if (!source.countsStandbys() || !context.isKeyUsable() || context.now() < dueMillis) {
            return;
        }
        if (context.now() < writableUntilMillis) {
            dueMillis = context.now() + context.settings().takeoverMillis();
            context.report(JsonNodeFactory.instance.objectNode().put("standbyFor", source.agent()));
        } else {
            testWrite();
        }
    }

    private void testWrite() {
        dueMillis = Long.MAX_VALUE;
        String id = context.ports().randomId();
        context.ports()
                .run(
                        () -> {
                            context.repository().testWrite(id);
                            return id;
                        },
                        written -> {
                            writeProblem = null;
                            dueMillis = context.now();
                            writableUntilMillis = dueMillis + context.settings().writeTestMillis();
                        },
                        failure -> {
                            writeProblem = writeProblem == null ? failure.getMessage() : writeProblem;
                            dueMillis = context.now() + context.settings().takeoverMillis();
                        });
    }
}
