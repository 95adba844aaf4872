package io.gramme.chaos.system.storm;

import io.gramme.chaos.system.storm.Load.Access;
import io.gramme.chaos.system.storm.Mix.Group;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Responses;
import io.gramme.testkit.real.ProxyProcess;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * One run of a {@link Load} on a cluster. The load is complete if all its clients finish within a limit, and every node
 * then responds to {@code /health/live} and accepts a put.
 */
final class Trial {
    final StormCluster cluster;
    final Workload workload;
    final LongAdder refusals = new LongAdder();
    private final Load load;
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();
    private final CompletableFuture<Optional<String>> failure = new CompletableFuture<>();
    private Optional<ProxyProcess> proxy = Optional.empty();

    Trial(StormCluster cluster, Workload workload, Load load) {
        this.cluster = cluster;
        this.workload = workload;
        this.load = load;
    }

    /** Returns the reason why the load was not completed. */
    Optional<String> run(Duration limit) throws IOException, InterruptedException {
        if (hasProxy()) {
            proxy = Optional.of(ProxyProcess.asRecommended(cluster.nodes, ProxyProcess.Program.HAPROXY));
        }
        unfinished.set(load.crowds().stream().mapToInt(Crowd::clients).sum());
        List<Thread> threads = new ArrayList<>();
        for (Crowd crowd : load.crowds()) {
            for (int i = 0; i < crowd.clients(); i++) {
                int client = i;
                threads.add(new Thread(() -> runClient(crowd, client), "client-" + threads.size()));
            }
        }
        try {
            threads.forEach(Thread::start);
            String late = "clients are unfinished after " + limit.toSeconds() + " s";
            failure.completeOnTimeout(Optional.of(late), limit.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } finally {
            threads.forEach(Thread::interrupt);
            for (Socket socket : sockets) {
                socket.close();
            }
            proxy.ifPresent(ProxyProcess::close);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return checkNodes().or(failure::join);
    }

    private void runClient(Crowd crowd, int client) {
        try {
            crowd.run(this, client);
            if (unfinished.decrementAndGet() == 0) {
                failure.complete(Optional.empty());
            }
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            failure.complete(Optional.of(crowd + ": " + (e instanceof AssertionError ? e.getMessage() : e)));
        }
    }

    private Optional<String> checkNodes() {
        try {
            cluster.requireRunning();
            for (RealNode node : cluster.nodes.nodes()) {
                Optional<String> silence = cluster.probe(node, StormCluster.TIMEOUT);
                if (silence.isPresent()) {
                    return silence;
                }
            }
            cluster.awaitPuts();
            return Optional.empty();
        } catch (AssertionError e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    boolean hasProxy() {
        return load.access() == Access.PROXY;
    }

    URI address(int node, int client) {
        return proxy.map(ProxyProcess::address)
                .orElse(cluster.nodeOf(node, client).data());
    }

    /** Returns a socket that is closed at the end of the trial, if not before. */
    Socket newSocket() throws InterruptedException {
        cluster.requireRunning();
        Socket socket = cluster.newSocket(load.access() == Access.TLS);
        sockets.add(socket);
        if (failure.isDone()) {
            throw new InterruptedException("the trial has ended");
        }
        return socket;
    }

    Connection connect(Socket socket, Group group, int client) throws IOException {
        socket.setTcpNoDelay(true);
        return cluster.connect(socket, address(group.node(), client), group.style());
    }

    String etagOf(String path) {
        return Responses.header(cluster.require("GET", path, List.of()), "ETag");
    }
}
