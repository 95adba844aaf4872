package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.catalog.Ranges;
import io.gramme.backup.format.Commit;
import io.gramme.backup.format.Commit.Mark;
import io.gramme.backup.format.DataBuffer;
import io.gramme.backup.format.DataObject;
import io.gramme.backup.format.Entry;
import io.gramme.backup.format.Names;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes one generation: it merges the pages of the feed's parts into one sequence, and commits it at intervals.
 *
 * <p>Each page gets the latest time of any page so far. Times therefore never decrease, a restore reads a prefix of the
 * sequence, and no entry has a time before its read. Once all parts have finished their copies, a mark records for each
 * second how complete that prefix is. A commit takes its cursors, marks and entries at one instant.
 */
final class GenerationWriter {
    /** The feed pauses at this number of waiting uploads, which bounds the agent's memory. */
    private static final int MAX_UPLOADS = 3;

    private final AgentContext context;
    private final Session session;
    private final String name;
    private final List<FeedPart> parts = new ArrayList<>();
    private final Uploads uploads;
    private final List<DataObject> stored = new ArrayList<>();
    private DataBuffer buffer = new DataBuffer();
    private List<Mark> marks = new ArrayList<>();
    private Commit.Totals totals;
    private long atMillis;
    private Home home;
    private @Nullable Commit head;
    private @Nullable Source pendingSource;
    private Source adoptedSource;
    private @Nullable JsonNode storedMetadata;
    private @Nullable DataObject metadataObject;
    private long commitDueMillis;
    private boolean hasNewPages;
    private boolean committing;
    private boolean finished;

    /** Begins a generation. */
    GenerationWriter(AgentContext context, Session session, String name) {
        this(context, session, name, null);
    }

    /** @param head the commit to continue from */
    GenerationWriter(AgentContext context, Session session, String name, @Nullable Commit head) {
        this.context = context;
        this.session = session;
        this.name = name;
        this.head = head;
        this.adoptedSource = session.source();
        this.uploads = new Uploads(context, this::proceed);
        this.totals = head == null ? new Commit.Totals(0, 0, 0) : head.totals();
        this.home = head == null ? Home.UNKNOWN : Home.of(head);
        this.atMillis = head == null ? 0 : head.at();
        this.commitDueMillis = context.now() + context.settings().pollMillis();
        List<Commit.Part> positions =
                head == null ? Collections.nCopies(session.source().parts(), Commit.Part.START) : head.parts();
        for (int number = 1; number <= positions.size(); number++) {
            parts.add(new FeedPart(context, this, number, positions, atMillis));
        }
    }

    String name() {
        return name;
    }

    /** The last commit that is known to be stored. */
    @Nullable
    Commit head() {
        return head;
    }

    boolean isRestorable() {
        return head != null && head.hasMarks();
    }

    /** Whether the writer has stopped reading; its uploads may still be running. */
    boolean isFinished() {
        return finished;
    }

    boolean isDone() {
        return finished && uploads.size() == 0;
    }

    @Nullable
    String problem() {
        return uploads.problem() != null
                ? uploads.problem()
                : parts.stream()
                        .map(FeedPart::problem)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
    }

    void tick() {
        uploads.proceed();
        if (hasNewPages && !committing && context.now() >= commitDueMillis) {
            commit();
        }
        proceed();
    }

    private void proceed() {
        if (!finished && uploads.size() < MAX_UPLOADS) {
            parts.forEach(FeedPart::proceed);
        }
    }

    /** Commits the buffered pages, and reads no more. */
    void finish(String reason) {
        if (!finished) {
            context.ports().log("Stopped writing the generation " + name + ": " + reason);
            finished = true;
            parts.forEach(FeedPart::disconnect);
            if (hasNewPages) {
                commit();
            }
        }
    }

    /** Stops without another commit. */
    void abort() {
        finished = true;
        hasNewPages = false;
        parts.forEach(FeedPart::disconnect);
        uploads.cancel();
    }

    void onPage(Page page) {
        // A commit's time is its alone, so that a restore to that time needs no later commit.
        atMillis = Math.max(hasNewPages ? atMillis : atMillis + 1, page.atMillis());
        home = page.home();
        hasNewPages = true;
        long sizeBefore = buffer.size();
        for (Entry entry : page.entries()) {
            buffer.add(atMillis, entry);
            session.onToken(entry.fence());
        }
        long bytes = buffer.size() - sizeBefore;
        boolean isCopy = page.position().copying();
        totals = new Commit.Totals(
                totals.started() == 0 ? atMillis : totals.started(),
                totals.copyBytes() + (isCopy ? bytes : 0),
                totals.changeBytes() + (isCopy ? 0 : bytes));
        adoptMetadata();
        mark();
        if (buffer.size() >= context.settings().objectBytes()) {
            storeBuffer();
        }
        proceed();
    }

    void onSource(Source source) {
        if (pendingSource == null || source.timeMillis() < pendingSource.timeMillis()) {
            pendingSource = source;
        }
    }

    /** Settings and tokens join the sequence only at their own time, and a change is committed at once. */
    private void adoptMetadata() {
        if (pendingSource != null && pendingSource.timeMillis() <= atMillis) {
            commitDueMillis =
                    adoptedSource.metadata().equals(pendingSource.metadata()) ? commitDueMillis : context.now();
            adoptedSource = pendingSource;
            pendingSource = null;
        }
    }

    private void mark() {
        // The feed may advance while no admin port responds, but the backup then lacks newer settings and tokens.
        long completeMillis = Math.min(
                atMillis, adoptedSource.timeMillis() + context.settings().sourceLifetimeMillis());
        for (FeedPart part : parts) {
            if (part.position().copying()) {
                return;
            }
            completeMillis = Math.min(completeMillis, part.position().complete());
        }
        // The end of a copy, or of catching up after an outage, is committed at once.
        long committedMillis = head != null && head.hasMarks() ? head.lastMark().complete() : 0;
        if (!committing
                && completeMillis - committedMillis > 2 * context.settings().commitMillis()) {
            commitDueMillis = context.now();
        }
        int last = marks.size() - 1;
        if (last >= 0 && marks.get(last).at() / 1_000 == atMillis / 1_000) {
            marks.remove(last);
        }
        marks.add(new Mark(atMillis, completeMillis));
    }

    private void storeBuffer() {
        DataBuffer full = buffer;
        buffer = new DataBuffer();
        String object = Names.data(name, context.ports().randomId());
        uploads.add(() -> () -> context.repository().putData(object, full), stored::add);
    }

    private void commit() {
        hasNewPages = false;
        committing = true;
        commitDueMillis = context.now() + context.settings().commitMillis();
        if (buffer.size() > 0) {
            storeBuffer();
        }
        JsonNode current = adoptedSource.metadata();
        if (!current.equals(storedMetadata)) {
            storedMetadata = current;
            String object = Names.data(name, context.ports().randomId());
            uploads.add(() -> () -> context.repository().putMetadata(object, current), put -> metadataObject = put);
        }
        Draft draft = new Draft(
                context.ports().randomId(),
                atMillis,
                marks,
                session.source().regionLagMillis(),
                totals,
                parts.stream().map(FeedPart::position).toList());
        marks = new ArrayList<>();
        uploads.add(() -> putCommit(draft), this::onCommitted);
    }

    /** The part of a commit that is fixed before its objects are stored. */
    private record Draft(
            String id,
            long at,
            List<Mark> marks,
            Map<String, Long> regionLagMillis,
            Commit.Totals totals,
            List<Commit.Part> parts) {}

    private AgentPorts.StoreTask<Commit> putCommit(Draft draft) {
        Commit commit = new Commit(
                Names.commit(name, head == null ? 1 : head.sequence() + 1, draft.id),
                head == null ? null : head.name(),
                context.repository().cluster(),
                home.term(),
                home.ring(),
                home.region(),
                draft.at,
                List.copyOf(stored),
                draft.marks,
                Objects.requireNonNull(metadataObject),
                draft.regionLagMillis,
                session.highestToken(),
                draft.totals,
                draft.parts);
        return () -> {
            context.repository().putCommit(commit);
            return commit;
        };
    }

    private void onCommitted(Commit commit) {
        List<Mark> covered = new ArrayList<>();
        if (head != null && head.hasMarks()) {
            covered.add(head.lastMark());
        }
        boolean wasRestorable = isRestorable();
        covered.addAll(commit.marks());
        head = commit;
        stored.clear();
        committing = false;
        session.onCommitted(commit, Ranges.of(covered), !wasRestorable && isRestorable());
    }
}
