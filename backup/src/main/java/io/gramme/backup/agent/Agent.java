package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Repository;
import io.gramme.backup.format.StoreId;
import org.jspecify.annotations.Nullable;

/**
 * Backs up a cluster continuously, unless another agent does. Its shell calls {@link #tick} several times a second.
 *
 * <p>The active agent reports each commit to the cluster, and the others take over when those reports stop. This only
 * saves work. Safety needs no lock: object names are unique, each commit names its parent, and every chain is a valid
 * backup. Of two active agents, the one with the higher id yields.
 */
public final class Agent {
    private final AgentContext context;
    private final Standby standby;
    private @Nullable Session session;
    private long pollDueMillis;
    private long reportDueMillis;
    private long lookupDueMillis;
    private String lookedUp = "";
    private boolean polling;
    private boolean takingOver;
    private boolean stopping;
    private String loggedState = "";

    public Agent(AgentPorts ports, Repository repository, AgentSettings settings) {
        this.context = new AgentContext(ports, repository, settings);
        this.standby = new Standby(context);
        this.pollDueMillis = context.now();
        this.reportDueMillis = pollDueMillis;
        this.lookupDueMillis = pollDueMillis;
    }

    public void tick() {
        if (session != null && session.hasEnded()) {
            session = null;
        }
        if (session != null) {
            session.tick();
        }
        if (!polling && !stopping && context.now() >= pollDueMillis) {
            polling = true;
            context.ports().fetchSource(context.home(), this::onSource, reason -> {
                endPoll();
                logState("Cannot reach the cluster: " + reason);
            });
        }
    }

    /** Commits the buffered pages. The agent needs further ticks until {@link #hasStopped}. */
    public void stop() {
        stopping = true;
        if (session != null) {
            session.stop("the agent is stopping");
        }
    }

    public boolean hasStopped() {
        return stopping && (session == null || session.hasEnded());
    }

    /** Ends a {@link #stop} that takes too long. Returns what the backup lacks, or {@code null} if it has finished. */
    public @Nullable String abandon() {
        return session == null || session.hasEnded() ? null : session.abandon();
    }

    /** @param problem why the key file could not restore what the agent writes, or {@code null} once it can again */
    public void onKeyFileChecked(@Nullable String problem) {
        context.setKeyProblem(problem);
        if (session != null && !session.hasEnded()) {
            session.report(session.isCommitting());
        }
    }

    private void endPoll() {
        polling = false;
        pollDueMillis = context.now() + context.settings().pollMillis();
    }

    private void onSource(JsonNode json) {
        endPoll();
        Source source = Source.parse(json, context.ports().wallMillis());
        Session active = session == null || session.hasEnded() ? null : session;
        try {
            context.repository().requireCluster(source.cluster());
        } catch (BackupException e) {
            logState("Ignoring a node: " + e.getMessage());
            return;
        }
        if (!context.accepts(source.home())) {
            logState("Ignoring a node whose ring is older than the backup's.");
            return;
        } else if (!isStoreKnown(source.requiredLocation())) {
            return;
        }
        boolean hasRival = source.agent() != null
                && source.agentSilentMillis() < context.settings().takeoverMillis()
                && (active == null || !active.id().equals(source.agent()));
        String idleReason = idleReason(source);
        if (idleReason != null) {
            logState("Idle: " + idleReason);
            if (active != null) {
                active.stop(idleReason);
            }
        } else if (active != null) {
            continueSession(active, source, hasRival);
        } else if (hasRival) {
            logState("Another agent has reported within the last "
                    + context.settings().takeoverMillis() / 1_000 + " s; " + standby.describe());
            standby.onSource(source);
        } else if (!takingOver && !stopping) {
            takeOver(source);
        }
    }

    /** Looks for the id of the required location in the store. Returns false until the first result. */
    private boolean isStoreKnown(@Nullable String required) {
        String location = context.repository().location();
        if (required == null || required.equals(location)) {
            context.setRecordedLocation(location);
            return true;
        } else if (required.equals(context.recordedLocation())
                || !StoreId.locationOf(required).equals(location)) {
            return true;
        } else if (context.now() >= lookupDueMillis
                || (lookupDueMillis != Long.MAX_VALUE && !required.equals(lookedUp))) {
            lookupDueMillis = Long.MAX_VALUE;
            context.ports()
                    .run(
                            () -> context.repository().isAt(required),
                            isOwn -> onLookedUp(required, isOwn),
                            failure -> onLookedUp(required, false));
        }
        return required.equals(lookedUp);
    }

    private void onLookedUp(String required, boolean isOwn) {
        lookedUp = required;
        lookupDueMillis = context.now() + context.settings().commitMillis();
        if (isOwn) {
            context.setRecordedLocation(required);
            pollDueMillis = context.now();
        }
    }

    private @Nullable String idleReason(Source source) {
        String required = source.requiredLocation();
        if (source.stopped()) {
            return "backups are stopped; gramme backup start resumes them";
        } else if (required != null && !required.equals(context.recordedLocation())) {
            return "the cluster's backup is at " + required + "; to use this agent's store instead,"
                    + " run gramme backup stop, then gramme backup start --no-agent with its location and options";
        }
        return null;
    }

    private void continueSession(Session active, Source source, boolean hasRival) {
        active.onSource(source);
        logState("Backing up to " + context.repository().location());
        if (hasRival && (!active.isCommitting() || active.id().compareTo(String.valueOf(source.agent())) > 0)) {
            active.abort("another agent is active");
        } else if (hasRival) {
            // The rival's report has replaced this agent's, so the rival may not know that it has to yield.
            active.report(true);
        } else if (!active.isCommitting() && isReportDue()) {
            active.report(false);
        }
    }

    private void takeOver(Source source) {
        takingOver = true;
        context.ports()
                .run(
                        () -> Session.Takeover.read(context.repository()),
                        takeover -> {
                            takingOver = false;
                            context.note(takeover.home());
                            if (!stopping && context.accepts(source.home())) {
                                logState("Backing up to " + context.repository().location());
                                session = new Session(context, source, takeover);
                            }
                        },
                        failure -> {
                            takingOver = false;
                            onTakeoverFailed("cannot read the backup: " + failure.getMessage());
                        });
    }

    private void onTakeoverFailed(String problem) {
        logState("Not backing up: " + problem);
        if (isReportDue()) {
            context.report(JsonNodeFactory.instance.objectNode().put("problem", problem));
        }
    }

    /** Limits the reports that no commit causes. */
    private boolean isReportDue() {
        boolean due = context.now() >= reportDueMillis;
        reportDueMillis = due ? context.now() + context.settings().takeoverMillis() : reportDueMillis;
        return due;
    }

    private void logState(String state) {
        if (!state.equals(loggedState)) {
            loggedState = state;
            context.ports().log(state);
        }
    }
}
