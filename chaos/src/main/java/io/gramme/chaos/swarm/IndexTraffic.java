package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.oracle.FindCheck;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.oracle.ReadCheck;
import io.gramme.chaos.oracle.TermIndexAudit;
import io.gramme.chaos.oracle.TermQuery;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.indexes.ShardIndexes;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.find.FindRequest;
import io.gramme.node.replication.find.IndexStatus;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.document.DocumentRenderer;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.IndexSpec.Extractor;
import io.gramme.node.store.terms.Match;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The secondary indexes of a run, through all its phases. Does nothing if the plan has none. */
final class IndexTraffic {
    private static final List<String> NAMES = List.of("first", "second");
    private static final List<String> VALUE_FIELDS = List.of(
            "/city",
            "/tags",
            "/tags",
            "/n",
            "/city /n",
            "/n /tags /city",
            "/shops/city",
            "/tags/1",
            "/shops/0/city /shops/n");
    private static final String COUNTER = "/n0-0";
    private static final String POSITION = "/tags/0";
    private static final List<String> DOCUMENT_FIELDS =
            List.of("/field", "/tags", "/a/tags", COUNTER, POSITION, "/a/field /tags");
    private static final List<String> PREFIXES = List.of("Gh", "G", "v1", "e");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_INSPECTED_KEYS = 24;
    private static final int MAX_FAILURES = 6;
    private static final int MAX_PAGES = 1_000;
    private static final long RETRY_MILLIS = 500;

    private final RunContext run;
    private final Cluster cluster;
    private final TermIndexAudit audit;
    private final List<String> buckets = new ArrayList<>(KeySpace.BUCKETS);
    private Phase phase = Phase.FAULTS;

    private enum Phase {
        FAULTS,
        HEALED,
        /** Restores or a recovery have lost writes that the keys' histories still expect. */
        RECOVERED
    }

    IndexTraffic(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
        this.audit = new TermIndexAudit(run.oracle, run.plan.hasBitRot());
        if (run.plan.steps().stream().anyMatch(step -> step.action().isDocumentOperation())) {
            buckets.add(DocumentClients.BUCKET);
        }
    }

    void apply(Step step) {
        Randomness random = step.randomness();
        List<RunningNode> nodes =
                cluster.running().stream().filter(node -> node.node().isReady()).toList();
        RunningNode node = nodes.isEmpty() ? null : pick(nodes, random);
        if (node != null && step.action() == Action.INDEX_CHANGE) {
            change(node, random);
        } else if (node != null && !definitions(node).isEmpty()) {
            new Walk(randomQuery(pick(definitions(node), random), random), random).continueAfter(0);
        }
        if (node != null && random.nextInt(4) == 0) {
            audit.check(node, definitions(node), random.nextInt(2) == 0);
        }
    }

    /** Creates an index, or drops one and usually defines it again, with the same fields or others. */
    private void change(RunningNode node, Randomness random) {
        String bucket = pick(buckets, random);
        String fields = pick(bucket.equals(DocumentClients.BUCKET) ? DOCUMENT_FIELDS : VALUE_FIELDS, random);
        Extractor extractor = random.nextInt(4) == 0 ? Extractor.IGNORE_CASE : Extractor.STANDARD;
        IndexSpec spec = new IndexSpec(PagedQuery.bytes(bucket), List.of(fields.split(" ", -1)), extractor);
        String name = pick(NAMES, random);
        ShardIndexes indexes = node.node().indexes(0);
        Runnable create =
                () -> indexes.create(name, spec, List.of(), Deadline.NONE, result -> checkLevel(node, result));
        Runnable drop = () -> indexes.drop(spec.bucket(), name, Deadline.NONE, result -> {
            run.coverage.count(CoverageEvent.INDEX_DROPPED);
            if (random.nextInt(3) > 0) {
                create.run();
            }
        });
        node.loops().get(0).execute(indexes.get(spec.bucket(), name) == null || phase != Phase.FAULTS ? create : drop);
    }

    /** An older release can read neither the definition nor the entries of an index with a newer extractor. */
    private void checkLevel(RunningNode node, ShardIndexes.EditResult result) {
        IndexSpec created = result instanceof ShardIndexes.Saved saved && saved.changed() ? saved.spec() : null;
        Ring ring = node.ring();
        if (created != null
                && created.entersArrays()
                && ring != null
                && !ring.level().allows(FeatureLevel.INDEX_EXTRACTORS)) {
            run.oracle.reportProblem(node.machine() + " created " + created + " at feature level " + ring.level());
        }
    }

    private List<IndexSpec> definitions(RunningNode node) {
        return buckets.stream()
                .flatMap(bucket -> node.node().indexes(0).of(PagedQuery.bytes(bucket)).values().stream())
                .toList();
    }

    private static TermQuery randomQuery(IndexSpec index, Randomness random) {
        boolean reverse = random.nextInt(2) == 0;
        List<String> equalTo = random.nextInt(4) == 0 ? List.of(pick(KeySpace.SCALARS, random)) : List.of();
        return switch (equalTo.size() < index.fields().size() ? random.nextInt(6) : -1) {
            case 0 -> new TermQuery(index, equalTo, pick(PREFIXES, random), null, null, reverse);
            case 1 -> new TermQuery(index, equalTo, null, "1", Integer.toString(random.nextInt(9)), reverse);
            case 2 -> new TermQuery(index, equalTo, null, pick(KeySpace.SCALARS, random), null, reverse);
            default -> new TermQuery(index, equalTo, null, null, null, reverse);
        };
    }

    /** Ends the walks that the steps began. */
    void stop() {
        phase = Phase.HEALED;
    }

    /** Like {@link #checkSettled}, after a phase that has restored or lost machines. */
    void checkRecovered() {
        phase = Phase.RECOVERED;
        checkSettled();
    }

    /** Creates one more index, waits until all are ready, and walks through each in both directions. */
    void checkSettled() {
        Ring ring = cluster.newestRing();
        if (!run.plan.usesIndexes()
                || ring == null
                || !ring.level().allows(FeatureLevel.INDEXES)
                || !run.oracle.hasNoProblems()) {
            return;
        }
        run.enterPhase("checking the indexes");
        Randomness random = run.simulation.fork("settled indexes");
        change(pick(members(), random), random);
        boolean mustComplete = run.deadMachine() < 0;
        if (mustComplete && !awaitReady()) {
            // An unreadable index is rebuilt at the next start.
            run.faults.restartDamaged();
            if (!awaitReady()) {
                run.oracle.reportProblem("the indexes of a settled cluster are not ready: " + unreadyIndexes());
                return;
            }
        }
        members().forEach(node -> audit.check(node, definitions(node), random.nextInt(2) == 0));
        members().forEach(node -> audit.checkSizes(node, definitions(node)));
        List<Walk> walks = definitions(members().get(0)).stream()
                .flatMap(index -> Stream.of(new TermQuery(index, false), new TermQuery(index, true)))
                .map(query -> new Walk(query, random))
                .toList();
        walks.forEach(walk -> walk.continueAfter(0));
        cluster.runUntil(
                TIMEOUT, () -> walks.stream().allMatch(walk -> walk.complete || walk.failures == MAX_FAILURES));
        walks.stream()
                .filter(walk -> mustComplete && !walk.complete)
                .forEach(walk -> run.oracle.reportProblem(
                        walk.check + " did not end in a settled cluster: " + walk.lastFailure));
    }

    private boolean awaitReady() {
        long deadlineNanos = run.loop.nowNanos() + TIMEOUT.toNanos();
        do {
            cluster.run(Duration.ofMillis(RETRY_MILLIS));
            if (unreadyIndexes().isEmpty()) {
                return true;
            }
        } while (run.loop.nowNanos() < deadlineNanos);
        return false;
    }

    /** Describes the members with other definitions than the first, and the indexes that some owner has not built. */
    private Set<String> unreadyIndexes() {
        Set<String> unready = new TreeSet<>();
        Set<String> regions = new HashSet<>();
        List<Call<Optional<IndexStatus>>> polls = new ArrayList<>();
        List<RunningNode> members = members();
        for (RunningNode node : members) {
            if (!definitions(node).equals(definitions(members.get(0)))) {
                unready.add(node.machine() + " has the definitions " + definitions(node));
            } else if (regions.add(node.effectiveRegion())) {
                definitions(node).forEach(index -> polls.add(node.indexStatus(index)));
            }
        }
        polls.stream()
                .map(cluster::await)
                .filter(status -> status.filter(
                                known -> known.isReady() && known.pendingNodes().isEmpty())
                        .isEmpty())
                .forEach(status -> unready.add(status.toString()));
        return unready;
    }

    private List<RunningNode> members() {
        Ring ring = cluster.newestRing();
        return cluster.running().stream()
                .filter(node -> ring != null && ring.members().byId(node.id()).isPresent())
                .toList();
    }

    private static <T> T pick(List<T> choices, Randomness random) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** One client's walk. It requests each page from a random node, even if that has another definition by now. */
    private final class Walk {
        private final Phase startPhase = phase;
        private final boolean settled = phase != Phase.FAULTS;
        private final Match match;
        private final Randomness random;
        private final boolean ofDocuments;
        private final @Nullable Integer r;
        private final FindCheck check;
        private byte @Nullable [] position;
        private @Nullable FindResult lastFailure;
        private int failures;
        private int pages;
        private boolean complete;

        Walk(TermQuery query, Randomness random) {
            IndexSpec index = query.index();
            this.match = query.match();
            this.random = random;
            this.ofDocuments = DocumentClients.isDocument(Key.of(index.bucket(), new byte[1]));
            this.r = settled || random.nextInt(2) == 0 ? null : 1 + random.nextInt(3);
            List<Key> keys = new ArrayList<>(ofDocuments ? run.documents.keys() : run.oracle.keys());
            keys.removeIf(key -> !Arrays.equals(key.bucket(), index.bucket()));
            while (!settled && keys.size() > MAX_INSPECTED_KEYS) {
                keys.remove(random.nextInt(keys.size()));
            }
            SiblingsMode mode = Arrays.equals(index.bucket(), PagedQuery.bytes(Cluster.LWW_BUCKET))
                    ? SiblingsMode.LWW
                    : SiblingsMode.KEEP;
            ReadCheck reads = run.workload.readCheck();
            FindCheck.RowCheck rowCheck = ofDocuments
                    ? (read, quorum, view, hasTerm, source) ->
                            run.documents.clients().checkRow(read, view, source)
                    : reads::checkListed;
            FindCheck.Rules rules = new FindCheck.Rules(
                    ofDocuments ? DocumentRenderer::view : (record, millis) -> record.liveAt(millis, mode),
                    ofDocuments
                            && (index.fields().size() > 1
                                    || List.of(COUNTER, POSITION).containsAll(index.fields())),
                    !settled && !run.plan.clocksAgree(),
                    phase == Phase.RECOVERED ? (read, quorum, view, hasTerm, source) -> {} : rowCheck);
            this.check = new FindCheck(cluster, reads, query, rules, keys);
        }

        void continueAfter(long delayMillis) {
            run.loop.schedule(delayMillis * 1_000_000, "client", () -> {
                List<RunningNode> nodes = (settled || failures > 0 ? members() : cluster.running())
                        .stream()
                                .filter(node -> node.node().isReady()
                                        && (!ofDocuments || DocumentClients.hasDocumentBucket(node)))
                                .toList();
                if (phase == startPhase && failures < MAX_FAILURES && !nodes.isEmpty()) {
                    requestPage(pick(nodes, random));
                }
                complete |= ofDocuments && !run.documents.clients().canStart();
            });
        }

        private void requestPage(RunningNode node) {
            int limit = 1 + random.nextInt(settled ? 80 : 12);
            int budgetMillis = settled ? Cluster.BUDGET_MILLIS : Workload.randomTimeoutMillis(random);
            FindRequest request =
                    new FindRequest(match, position, limit, random.nextInt(3) > 0, r, budgetMillis, "find", "");
            Consumer<FindResult.Page> pageCheck = check.onRequest(node, request).andThen(this::onPage);
            Call<FindResult> call = node.find(request, result -> {
                if (result instanceof FindResult.Page page) {
                    pageCheck.accept(page);
                    return;
                } else if (((RequestFailure) result).reason() == RequestFailure.Reason.INDEX_BUILDING) {
                    run.coverage.count(CoverageEvent.FIND_MET_A_BUILD);
                }
                lastFailure = result;
                failures++;
                continueAfter(RETRY_MILLIS);
            });
            run.workload
                    .open()
                    .put(
                            call,
                            cluster.machines().stream()
                                    .map(SimNode::name)
                                    .toList()
                                    .indexOf(node.machine()));
        }

        private void onPage(FindResult.Page page) {
            failures = 0;
            position = page.next();
            complete = position == null;
            if (complete && check.checkComplete() > 0) {
                run.coverage.count(settled ? CoverageEvent.INDEX_COMPARED : CoverageEvent.FIND_ENDED);
            } else if (!complete && ++pages == MAX_PAGES) {
                run.oracle.reportProblem(check + " has not ended after " + pages + " pages");
            } else if (!complete) {
                continueAfter(settled ? 0 : random.nextInt(random.nextInt(4) == 0 ? 200 : 3));
            }
        }
    }
}
