package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.catalog.GenerationSummary;
import io.gramme.backup.catalog.Maintenance;
import io.gramme.backup.catalog.Ranges;
import io.gramme.backup.store.StoreRefusedException;
import io.gramme.common.time.Backoff;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link Maintenance} after a takeover, after each completed copy, after a failed verification and once a day. It
 * tracks the restorable times in between, and reports damage to the cluster.
 */
final class Maintainer {
    private static final long MAX_CLOCK_OFFSET_MILLIS = 60_000;
    private static final int MAX_REPORTED_OBJECTS = 20;

    private final AgentContext context;
    private final Session session;

    /** By generation, as the last round found them and as commits have added since it began. */
    private final Map<String, Ranges> examined = new TreeMap<>();

    private Map<String, Ranges> committedBefore = new TreeMap<>();
    private Map<String, Ranges> committed = new TreeMap<>();
    private final Set<String> unverifiedGenerations = new TreeSet<>();

    /** Objects that have failed a verification. Each round reads them again, because a list does not show damage. */
    private final Set<String> suspects = new TreeSet<>();

    private final SortedMap<String, String> unreported = new TreeMap<>();
    private long dueMillis;
    private long reportDueMillis;
    private int roundsWithFailedDelete;
    private boolean running;
    private boolean hasExamined;
    private boolean isUnreadable;
    private @Nullable String problem;

    Maintainer(AgentContext context, Session session) {
        this.context = context;
        this.session = session;
        this.dueMillis = context.now();
        this.reportDueMillis = dueMillis;
    }

    /**
     * The restorable times, or {@code null} before the first round has ended. There are none while the store refuses to
     * be read or listed in full, because a restore would fail in the same way.
     */
    @Nullable
    Ranges ranges() {
        if (isUnreadable) {
            return Ranges.NONE;
        } else if (!hasExamined) {
            return null;
        }
        Ranges all = Ranges.NONE;
        for (Map<String, Ranges> source : List.of(examined, committedBefore, committed)) {
            all = source.values().stream().reduce(all, Ranges::union);
        }
        return all;
    }

    @Nullable
    String problem() {
        return problem;
    }

    void runSoon() {
        dueMillis = context.now();
    }

    void onCommitted(String generation, Ranges ranges, boolean completesCopy) {
        committed.merge(generation, ranges, Ranges::union);
        if (completesCopy) {
            unverifiedGenerations.add(generation);
            runSoon();
        }
    }

    void tick() {
        if (suspects.addAll(session.source().damaged())) {
            runSoon();
        }
        if (!running && context.now() >= dueMillis) {
            run();
        }
        if (!unreported.isEmpty() && context.now() >= reportDueMillis) {
            reportDamage();
        }
    }

    private void run() {
        running = true;
        dueMillis = context.now() + context.settings().maintenanceMillis();
        committed.forEach((generation, ranges) -> committedBefore.merge(generation, ranges, Ranges::union));
        committed = new TreeMap<>();
        Set<String> readBack = new TreeSet<>(suspects);
        readBack.addAll(unverifiedGenerations);
        Source source = session.source();
        long keepMillis = context.settings().keepMillis();
        boolean deletes = keepMillis != AgentSettings.FOREVER;
        boolean clocksAgree = Math.abs(source.clockOffsetMillis()) <= MAX_CLOCK_OFFSET_MILLIS;
        String clockProblem = deletes && !clocksAgree
                ? "old generations are not deleted, because the cluster's clock differs from the agent's by "
                        + Math.abs(source.clockOffsetMillis()) / 1_000 + " s"
                : null;
        Maintenance maintenance = new Maintenance(
                readBack,
                session.generationsInUse(),
                deletes && clocksAgree ? OptionalLong.of(source.timeMillis() - keepMillis) : OptionalLong.empty());
        context.ports()
                .run(
                        () -> maintenance.run(context.repository()),
                        report -> {
                            unverifiedGenerations.removeAll(readBack);
                            onReport(report);
                            onEnded(clockProblem == null ? report.deleteFailure() : clockProblem);
                            roundsWithFailedDelete = report.deleteFailure() == null ? 0 : roundsWithFailedDelete + 1;
                        },
                        failure -> {
                            isUnreadable |= failure instanceof StoreRefusedException;
                            onEnded("cannot check the backup: " + failure.getMessage());
                        });
    }

    private void onEnded(@Nullable String failure) {
        running = false;
        if (failure != null) {
            // A round reads every commit, so it is repeated much less often than an upload. Before a delete, it also
            // reads a whole generation back, and a write-once store may refuse that delete for weeks.
            Backoff retry = new Backoff(
                    10 * context.settings().inspectionMillis(),
                    context.settings().maintenanceMillis());
            dueMillis = Math.min(dueMillis, context.now() + retry.delay(roundsWithFailedDelete));
            if (!failure.equals(problem)) {
                context.ports().log("Maintenance is incomplete: " + failure);
            }
        }
        problem = failure;
    }

    private void onReport(Maintenance.Report report) {
        hasExamined = true;
        isUnreadable = false;
        examined.clear();
        committedBefore = new TreeMap<>();
        report.deleted().forEach(generation -> context.ports().log("Deleted the generation " + generation));
        for (GenerationSummary generation : report.generations()) {
            examined.put(generation.name(), generation.ranges());
            if (generation.isDamaged()) {
                committed.remove(generation.name());
                session.onDamaged(generation.name());
                onDamage(generation.damage());
            }
        }
    }

    /** Reports each generation's damage once, so that the alert ends a day after the agent has replaced it. */
    private void onDamage(SortedMap<String, String> damage) {
        damage.entrySet().stream().limit(MAX_REPORTED_OBJECTS).forEach(object -> {
            if (suspects.add(object.getKey())) {
                context.ports().log("Verification failed: " + object.getKey() + " " + object.getValue());
                unreported.put(object.getKey(), object.getValue());
            }
        });
    }

    private void reportDamage() {
        reportDueMillis = context.now() + context.settings().commitMillis();
        Set<String> reported = new TreeSet<>(unreported.keySet());
        ObjectNode verification = JsonNodeFactory.instance.objectNode();
        verification.put("detail", unreported.firstKey() + " " + unreported.get(unreported.firstKey()));
        ArrayNode objects = verification.putArray("damaged");
        reported.stream().limit(MAX_REPORTED_OBJECTS).forEach(objects::add);
        context.ports().reportDamage(verification, () -> unreported.keySet().removeAll(reported));
    }
}
