package io.gramme.chaos.http;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Clients that send changes one after another, as curl would. A client gives up after a request's timeout, and
 * continues at another node. Most are behind a proxy, which then keeps the abandoned connection open.
 */
public final class HttpClients {
    /** The time from a client's start to its first change after the setup. */
    public static final long SETUP_NANOS = 300_000_000;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final List<Integer> TIMEOUTS_MILLIS = List.of(100, 400, 1_000, Cluster.BUDGET_MILLIS, 6_000);

    private final Cluster cluster;
    private final SimLoop loop;
    private final DeadlineOracle oracle;
    private final Consumer<String> problems;
    private final CoverageCollector coverage;
    private int clientCount;
    private boolean stopped;

    /** @param clocksAgree whether the run has no clock steps */
    public HttpClients(Cluster cluster, boolean clocksAgree, Consumer<String> problems, CoverageCollector coverage) {
        this.cluster = cluster;
        this.loop = cluster.simulation().loop();
        this.oracle = new DeadlineOracle(cluster, clocksAgree, problems, coverage);
        this.problems = problems;
        this.coverage = coverage;
    }

    /** Whether a key belongs to these clients, and not to the other oracles. */
    public static boolean owns(Key key) {
        return Scripts.text(key.bucket()).startsWith(Scripts.BUCKET);
    }

    /** The keys that the clients may have changed. */
    public List<Key> keys() {
        return oracle.keys();
    }

    /** Starts a client that sends its changes to a machine, or to a neighbour that forwards them there. */
    public void start(int machine, boolean strongKeys, Randomness random) {
        if (cluster.machine(machine).isRunning() && cluster.node(machine).isServing()) {
            RunningNode target = cluster.node(machine);
            Scripts.Script script = new Scripts("c" + clientCount++, target, random).next(strongKeys);
            Client client = new Client(target, random);
            configure(client.neighbour, Scripts.LWW_BUCKET, Siblings.LWW);
            configure(client.neighbour, Scripts.DOCUMENT_BUCKET, Siblings.MERGE);
            loop.schedule(SETUP_NANOS / 2, "http", () -> client.send(List.of(script.setup()), client.neighbour));
            boolean isForwarded = script.changes().size() > 2 && random.nextInt(3) > 0;
            loop.schedule(
                    SETUP_NANOS, "http", () -> client.send(script.changes(), isForwarded ? client.neighbour : target));
        }
    }

    private static void configure(RunningNode node, String bucket, Siblings siblings) {
        if (!DocumentClients.hasSiblings(node, bucket, siblings)) {
            DocumentClients.setSiblings(node, bucket, siblings);
        }
    }

    /** Sends no further requests. */
    public void stop() {
        stopped = true;
    }

    /** Call once the replicated maps have converged. */
    public void check() {
        oracle.checkDefinitions();
    }

    private final class Client {
        private final RunningNode neighbour;
        private final int timeoutMillis;
        private final boolean isBehindProxy;
        private final List<DeadlineOracle.Sent> acknowledged = new ArrayList<>();

        Client(RunningNode target, Randomness random) {
            List<RunningNode> others = cluster.runningIn(target.region()).stream()
                    .filter(node -> node != target && node.isServing())
                    .toList();
            this.neighbour = others.isEmpty() ? target : others.get(random.nextInt(others.size()));
            this.timeoutMillis = TIMEOUTS_MILLIS.get(random.nextInt(TIMEOUTS_MILLIS.size()));
            this.isBehindProxy = random.nextInt(4) > 0;
        }

        /** Sends the first change, and each of the others after the end of the previous one. */
        void send(List<HttpChange> changes, RunningNode node) {
            if (stopped || changes.isEmpty() || !cluster.running().contains(node) || node.ring() == null) {
                return;
            }
            HttpChange change = changes.get(0);
            List<HttpChange> rest = changes.subList(1, changes.size());
            int millis = change.waitsForPeers() ? Cluster.BUDGET_MILLIS : timeoutMillis;
            DeadlineOracle.Sent sent = oracle.onSent(change, node, millis);
            HttpRequest request = new HttpRequest(
                    change.method(), change.path(), query(change, millis), change.headers(), change.body());
            ConnectionCall call = new ConnectionCall(request, (status, body) -> {
                oracle.checkDefinitions();
                if (!sent.isAbandoned) {
                    onResponse(sent, status);
                    loop.schedule(NANOS_PER_MILLI, "http", () -> send(rest, node));
                }
            });
            node.loops().get(0).execute(() -> {
                if (sent.isAbandoned) {
                    coverage.count(CoverageEvent.HTTP_CHANGE_READ_LATE);
                }
                node.serve(call);
            });
            loop.schedule((millis + 1) * NANOS_PER_MILLI, "http", () -> {
                if (!call.isFinished()) {
                    sent.isAbandoned = true;
                    if (!isBehindProxy) {
                        node.loops().get(0).execute(call::close);
                    }
                    send(rest, neighbour);
                }
            });
        }

        private void onResponse(DeadlineOracle.Sent sent, int status) {
            if (status / 100 == 2) {
                coverage.count(CoverageEvent.HTTP_CHANGE_ACKNOWLEDGED);
                // A batch also succeeds if its operations fail.
                if (!sent.change.method().equals("POST")) {
                    acknowledged.forEach(oracle::onSuperseded);
                    acknowledged.clear();
                    acknowledged.add(sent);
                }
            } else if (status == 500) {
                problems.accept(sent.change + " got status " + status);
            }
        }

        private static String query(HttpChange change, int millis) {
            String timeout = millis == Cluster.BUDGET_MILLIS ? "" : "timeout=" + millis;
            return change.query() + (change.query().isEmpty() || timeout.isEmpty() ? "" : "&") + timeout;
        }
    }
}
