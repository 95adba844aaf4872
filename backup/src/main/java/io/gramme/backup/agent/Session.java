package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.catalog.Ranges;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Commit;
import io.gramme.backup.format.Names;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.StoreRefusedException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An agent's work from a takeover until it yields or stops. It decides which generations are written: a new one begins
 * when there is none or the current one is old, and its predecessor continues until it is restorable.
 */
final class Session {
    private static final int MAX_REPORTED_RANGES = 20;
    private static final int OBJECTS_PER_INSPECTION = 10_000;

    private final AgentContext context;
    private final String id;
    private final Maintainer maintainer;
    private final List<GenerationWriter> writers = new ArrayList<>();
    /** The objects that the store has listed or accepted, and must list again. */
    private Set<String> knownObjects = new HashSet<>();

    private Source source;
    private @Nullable String newestGeneration;
    private @Nullable Commit lastRestorable;
    private long completeMillis;
    private long highestToken;
    private long activeMillis;
    private long nextGenerationMillis;
    private long nextInspectionMillis;
    private boolean stopping;
    private boolean ended;

    /**
     * The commits that a session continues from: the newest, preceded by the newest restorable one if that is another.
     */
    record Takeover(List<Commit> heads, @Nullable String newestGeneration, long highestToken, Home home) {
        static Takeover read(Repository repository) throws IOException {
            repository.requireNewestKey();
            repository.repairMarker();
            NavigableSet<String> generations = repository.generations();
            List<Commit> heads = new ArrayList<>();
            long highestToken = 0;
            Home home = Home.UNKNOWN;
            for (String generation : generations.descendingSet()) {
                Commit head = repository.newestCommit(generation);
                if (head != null && (head.hasMarks() || generation.equals(generations.last()))) {
                    heads.add(0, head);
                }
                highestToken = Math.max(highestToken, head == null ? 0 : head.highestToken());
                home = head == null ? home : home.orNewer(Home.of(head));
                if (head != null && head.hasMarks()) {
                    break;
                }
            }
            return new Takeover(heads, generations.isEmpty() ? null : generations.last(), highestToken, home);
        }
    }

    Session(AgentContext context, Source source, Takeover takeover) {
        this.context = context;
        this.id = context.ports().randomId();
        this.maintainer = new Maintainer(context, this);
        this.source = source;
        this.newestGeneration = takeover.newestGeneration;
        this.highestToken = takeover.highestToken;
        this.activeMillis = context.now();
        this.nextGenerationMillis = activeMillis;
        this.nextInspectionMillis = activeMillis + context.settings().inspectionMillis();
        for (Commit head : takeover.heads) {
            context.ports().log("Continuing from " + head.name());
            completeMillis = head.hasMarks() ? head.lastMark().complete() : completeMillis;
            writers.add(new GenerationWriter(context, this, head.generation(), head));
        }
    }

    String id() {
        return id;
    }

    Source source() {
        return source;
    }

    void onSource(Source fresh) {
        source = fresh;
        writers.forEach(writer -> writer.onSource(fresh));
    }

    long highestToken() {
        return highestToken;
    }

    void onToken(long token) {
        highestToken = Math.max(highestToken, token);
    }

    /** Whether the last commit, or the takeover, is recent enough to keep other agents waiting. */
    boolean isCommitting() {
        return context.now() - activeMillis < context.settings().takeoverMillis();
    }

    boolean hasEnded() {
        return ended;
    }

    Set<String> generationsInUse() {
        return writers.stream().map(GenerationWriter::name).collect(Collectors.toCollection(TreeSet::new));
    }

    void tick() {
        List.copyOf(writers).forEach(GenerationWriter::tick);
        writers.removeIf(GenerationWriter::isDone);
        if (stopping) {
            if (writers.isEmpty() && !ended) {
                ended = true;
                context.ports().log("The backup " + describeEnd() + ".");
                report(false);
            }
            return;
        }
        if (needsGeneration() && context.now() >= nextGenerationMillis) {
            nextGenerationMillis = context.now() + context.settings().commitMillis();
            newestGeneration =
                    Names.nextGeneration(newestGeneration, context.ports().randomId());
            context.ports().log("Copying the cluster into the new generation " + newestGeneration);
            writers.add(new GenerationWriter(context, this, newestGeneration));
        }
        maintainer.tick();
        if (context.now() >= nextInspectionMillis) {
            inspect();
        }
    }

    private boolean needsGeneration() {
        if (writers.size() != 1) {
            return writers.isEmpty();
        }
        Commit head = writers.get(0).head();
        if (head == null || !head.hasMarks() || writers.get(0).isFinished()) {
            return false;
        }
        long ageMillis = head.at() - head.totals().started();
        return ageMillis >= context.settings().maxGenerationMillis()
                || (ageMillis >= context.settings().minGenerationMillis()
                        && head.totals().changeBytes() > head.totals().copyBytes());
    }

    /** Commits the buffered pages, and then lets another agent take over at once. */
    void stop(String reason) {
        stopping = true;
        writers.forEach(writer -> writer.finish(reason));
    }

    /** Ends the session at once. Uploads that are in flight still leave a valid backup. */
    void abort(String reason) {
        if (!ended) {
            context.ports().log("Stopped writing: " + reason);
            ended = true;
            writers.forEach(GenerationWriter::abort);
        }
    }

    /** Gives up the last commit, and returns what the backup lacks. */
    String abandon() {
        String problem = "the agent stopped before its last commit, so the backup " + describeEnd();
        ended = true;
        writers.forEach(GenerationWriter::abort);
        context.report(progress().put("problem", problem));
        return problem;
    }

    private String describeEnd() {
        return completeMillis == 0
                ? "has no complete copy"
                : "is complete until " + Instant.ofEpochMilli(completeMillis) + ", and lacks later changes";
    }

    void onDamaged(String generation) {
        writers.stream().filter(writer -> writer.name().equals(generation)).forEach(GenerationWriter::abort);
    }

    void onCommitted(Commit commit, Ranges ranges, boolean completesCopy) {
        activeMillis = context.now();
        knownObjects.addAll(List.of(commit.name(), commit.metadata().name()));
        commit.data().forEach(object -> knownObjects.add(object.name()));
        maintainer.onCommitted(commit.generation(), ranges, completesCopy);
        if (commit.hasMarks()) {
            lastRestorable = commit;
            completeMillis = commit.lastMark().complete();
        }
        if (completesCopy) {
            context.ports().log("The generation " + commit.generation() + " is restorable.");
            writers.stream()
                    .filter(writer -> writer.name().compareTo(commit.generation()) < 0)
                    .forEach(writer -> writer.finish("its successor is restorable"));
        }
        report(true);
    }

    /** @param active whether other agents should keep waiting */
    void report(boolean active) {
        context.report(active ? progress().put("agent", id) : progress());
    }

    private ObjectNode progress() {
        ObjectNode progress = JsonNodeFactory.instance.objectNode();
        if (lastRestorable != null) {
            progress.put("generation", lastRestorable.generation());
            progress.put("complete", lastRestorable.lastMark().complete());
        }
        Ranges ranges = maintainer.ranges();
        if (ranges != null) {
            ArrayNode list = progress.putArray("ranges");
            ranges.last(MAX_REPORTED_RANGES)
                    .list()
                    .forEach(range -> list.addObject().put("from", range.from()).put("until", range.until()));
        }
        for (GenerationWriter writer : writers) {
            Commit head = writer.head();
            if (head != null && !head.hasMarks()) {
                double copied =
                        head.parts().stream().mapToDouble(Commit.Part::copied).sum();
                progress.put("copied", copied / head.parts().size());
            }
        }
        Stream.concat(writers.stream().map(GenerationWriter::problem), Stream.of(maintainer.problem()))
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(problem -> progress.put("problem", problem));
        return progress;
    }

    private record Inspection(NavigableSet<String> generations, Set<String> objects, boolean suspectsDamage) {}

    /** Uploads succeed beside another agent's newer generation too, and after a lost object has made them useless. */
    private void inspect() {
        nextInspectionMillis = Long.MAX_VALUE;
        Repository repository = context.repository();
        Set<String> inUse = generationsInUse();
        Set<String> expected = knownObjects;
        knownObjects = new HashSet<>();
        expected.removeIf(object -> !inUse.contains(Names.generationOf(object)));
        AgentPorts.StoreTask<Inspection> task = () -> {
            boolean lostMarker = repository.repairMarker();
            Set<String> objects = new HashSet<>();
            for (String generation : inUse) {
                objects.addAll(repository.commits(generation).keySet());
                objects.addAll(repository.dataObjects(generation).keySet());
            }
            return new Inspection(repository.generations(), objects, lostMarker || !objects.containsAll(expected));
        };
        context.ports().run(task, this::onInspected, failure -> {
            knownObjects.addAll(expected);
            scheduleInspection();
            if (failure instanceof BackupException) {
                abort(String.valueOf(failure.getMessage()));
            } else if (failure instanceof StoreRefusedException) {
                maintainer.runSoon();
            }
        });
    }

    /** A large generation is listed less often, because stores charge for each page of a list. */
    private void scheduleInspection() {
        nextInspectionMillis = context.now()
                + context.settings().inspectionMillis() * (1 + knownObjects.size() / OBJECTS_PER_INSPECTION);
    }

    private void onInspected(Inspection inspection) {
        knownObjects.addAll(inspection.objects);
        scheduleInspection();
        if (newestGeneration != null && inspection.generations.higher(newestGeneration) != null) {
            abort("another agent has begun a newer generation");
        } else if (inspection.suspectsDamage) {
            maintainer.runSoon();
        }
    }
}
