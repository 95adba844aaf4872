package io.gramme.chaos.system.pauses;

import static io.gramme.chaos.system.SystemCheck.log;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gramme.chaos.system.SystemCheck;
import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Responses;
import io.gramme.testkit.load.Threads;
import io.gramme.testkit.measure.CommandOptions;
import io.gramme.testkit.real.ProxyProcess;
import io.gramme.testkit.real.ProxyProcess.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * The command {@code ./chaos/run pauses}: three nodes behind HAProxy and nginx are paused under load, one at a time.
 * After each pause, the last acknowledged write of every {@link Writer} must still be in effect.
 */
public final class PausesMain {
    private static final String DEFAULTS = "pauses=50 seed=1 build=";
    private static final double MIN_PAUSE_MILLIS = 300;
    private static final double MAX_PAUSE_MILLIS = 10_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** A change of settings reaches a resumed node by gossip. An undone write stays undone, so waiting hides none. */
    private static final Duration CONVERGENCE = Duration.ofSeconds(5);

    private final RealCluster cluster;
    private final PlainHttp plainHttp = new PlainHttp();
    private final List<Writer> writers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private int undone;

    private PausesMain(RealCluster cluster) {
        this.cluster = cluster;
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit(
                "usage: ./chaos/run pauses [--pauses N] [--seed N] [--build DIR]",
                () -> parse(arguments),
                PausesMain::check);
    }

    private static CommandOptions parse(String[] arguments) {
        CommandOptions options = new CommandOptions(DEFAULTS, List.of(arguments));
        if (!options.text("build").isEmpty()) {
            log("the nodes run " + options.distribution("build"));
        }
        return options;
    }

    private static boolean check(CommandOptions options) throws IOException {
        RealCluster cluster = RealCluster.builder().create();
        boolean passed = false;
        try {
            if (!options.text("build").isEmpty()) {
                cluster.nodes().forEach(node -> node.release(options.distribution("build")));
            }
            cluster.heal();
            passed = new PausesMain(cluster).run(options);
            return passed;
        } finally {
            if (!passed) {
                cluster.keep();
            }
            cluster.close();
        }
    }

    private boolean run(CommandOptions options) throws IOException {
        byte[] lww = "{\"siblings\":\"lww\"}".getBytes(UTF_8);
        retry(cluster.node(1), new RawRequest("PUT", "/v1/buckets/lww", Map.of(), lww), status -> status < 300);
        try (ProxyProcess haproxy = ProxyProcess.asRecommended(cluster, Program.HAPROXY);
                ProxyProcess nginx = ProxyProcess.asRecommended(cluster, Program.NGINX);
                GrammeClient client = cluster.clientBuilder().build()) {
            addWriters("haproxy", haproxy);
            addWriters("nginx", nginx);
            writers.add(ClientWriters.java(client));
            writers.addAll(ClientWriters.scripted(
                    "direct",
                    cluster.nodes().stream().map(node -> node.data().toString()).toList()));
            warmUp();
            SplittableRandom random = new SplittableRandom(options.number("seed"));
            for (int i = 0; i < options.number("pauses"); i++) {
                RealNode node = cluster.node(1 + random.nextInt(3));
                double millis = MIN_PAUSE_MILLIS * Math.pow(MAX_PAUSE_MILLIS / MIN_PAUSE_MILLIS, random.nextDouble());
                pauseUnderLoad(node, Math.round(millis), random.nextBoolean());
                verify(node);
                log("%s paused for %.1f s; %s", node.name(), millis / 1_000, counts());
            }
        }
        System.out.println(options.number("pauses") + " pauses, " + counts());
        List<Writer> starved = writers.stream()
                .filter(writer -> writer.acknowledged() * 4 < writer.attempted())
                .toList();
        starved.forEach(
                writer -> System.out.println("FAILED: fewer than a quarter of the writes succeeded: " + writer));
        return undone == 0 && starved.isEmpty();
    }

    private void addWriters(String name, ProxyProcess proxy) throws IOException {
        writers.addAll(plainHttp.writers(name, proxy.address()));
        writers.addAll(ClientWriters.scripted(name, List.of(proxy.address().toString())));
    }

    /** Fails if a writer cannot write at all, because it would then have nothing to lose. */
    private void warmUp() {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        for (Writer writer : writers) {
            while (writer.acknowledged() == 0) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new AssertionError("no write of " + writer + " succeeds");
                }
                writer.writeWhile(() -> writer.acknowledged() == 0 && System.nanoTime() - endNanos < 0);
            }
        }
    }

    /** @param outlastsPause whether fresh writes race with the late ones, at the risk of hiding their effect */
    private void pauseUnderLoad(RealNode node, long millis, boolean outlastsPause) {
        AtomicBoolean isWriting = new AtomicBoolean(true);
        List<CompletableFuture<Void>> load = writers.stream()
                .map(writer -> CompletableFuture.runAsync(() -> writer.writeWhile(isWriting::get), threads))
                .toList();
        Threads.sleep(500);
        node.pause();
        Threads.sleep(millis);
        isWriting.set(outlastsPause);
        node.resume();
        Threads.sleep(300);
        isWriting.set(false);
        load.forEach(CompletableFuture::join);
        plainHttp.awaitResponses();
        cluster.awaitReady();
        retry(node, RawRequest.of("PUT", "/v1/kv/lww/resumed?w=3", Map.of()), status -> status == 204);
    }

    private void verify(RealNode resumed) {
        long endNanos = System.nanoTime() + CONVERGENCE.toNanos();
        for (Writer writer : writers) {
            List<String> values = read(resumed, writer.path());
            while (!writer.isPreservedBy(values) && System.nanoTime() - endNanos < 0) {
                Threads.sleep(100);
                values = read(resumed, writer.path());
            }
            if (!writer.isPreservedBy(values)) {
                undone++;
                log("UNDONE: " + writer + " has " + values);
                writer.accept(values);
            }
        }
    }

    private List<String> read(RealNode node, String path) {
        boolean isSettings = path.startsWith("/v1/buckets/");
        RawRequest get = RawRequest.of("GET", isSettings ? path : path + "?r=3", Map.of());
        RawAnswer response = retry(node, get, status -> status < 500);
        return isSettings
                ? List.of(Responses.json(response).path("maxValueBytes").asText())
                : Responses.texts(Responses.values(response));
    }

    private RawAnswer retry(RealNode node, RawRequest request, Predicate<Integer> isExpectedStatus) {
        AtomicReference<RawAnswer> last = new AtomicReference<>();
        Await.until(request.target() + " fails at " + node.name(), TIMEOUT, () -> {
            last.set(cluster.exchange(node, request));
            return isExpectedStatus.test(last.get().status()) ? "" : Responses.describe(last.get());
        });
        return last.get();
    }

    private String counts() {
        return "%d writes, %d acknowledged, %d late refusals of plain HTTP requests, %d undone"
                .formatted(
                        writers.stream().mapToInt(Writer::attempted).sum(),
                        writers.stream().mapToInt(Writer::acknowledged).sum(),
                        plainHttp.lateRefusals(),
                        undone);
    }
}
