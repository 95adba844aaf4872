package io.gramme.chaos.system.storm;

import io.gramme.chaos.system.storm.Mix.Group;
import io.gramme.chaos.system.storm.Mix.Pace;
import io.gramme.chaos.system.storm.Mix.Protocol;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/** Runs the clients of a mix, one thread each. They ignore {@code Retry-After}, and reconnect after a failure. */
final class Clients {
    /** The statuses that a valid request may get under overload. 409 means that a key has too many siblings. */
    private static final Set<Integer> EXPECTED = Set.of(200, 201, 204, 300, 304, 408, 409, 503, 504);

    private static final int MAX_CONNECTING = 8;
    private static final int BACKOFF_MILLIS = 200;
    private static final int SMALL_WINDOW_BYTES = 16 << 10;

    final Map<String, Integer> statuses = new ConcurrentSkipListMap<>();
    final Set<String> violations = ConcurrentHashMap.newKeySet();
    private final StormCluster cluster;
    private final Workload workload;
    private final List<Thread> threads = new ArrayList<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final CountDownLatch started = new CountDownLatch(1);
    private final Semaphore connecting = new Semaphore(MAX_CONNECTING);
    private volatile boolean isStopped;

    Clients(StormCluster cluster, Workload workload) {
        this.cluster = cluster;
        this.workload = workload;
    }

    /** Connects the clients a few at a time, because handshakes are slow, and then releases them together. */
    void start(Mix mix) throws InterruptedException {
        for (Group group : mix.groups()) {
            for (int i = 0; i < group.clients(); i++) {
                int client = threads.size();
                Thread thread = new Thread(() -> run(group, client), "storm-" + client);
                thread.setDaemon(true);
                connecting.acquire();
                thread.start();
                threads.add(thread);
            }
        }
        connecting.acquire(MAX_CONNECTING);
        started.countDown();
    }

    private void run(Group group, int client) {
        try {
            while (!isStopped) {
                connect(group, client);
                Thread.sleep(BACKOFF_MILLIS);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | OutOfMemoryError e) {
            violations.add(group + " failed with " + e);
        }
    }

    private void connect(Group group, int client) throws InterruptedException {
        Socket socket = cluster.newSocket(cluster.setup.hasTls());
        sockets.add(socket);
        try (socket) {
            if (isStopped) {
                return;
            }
            converse(open(socket, group, client), group, client);
        } catch (IOException e) {
            if (!isStopped) {
                statuses.merge("closed", 1, Integer::sum);
            }
        } finally {
            sockets.remove(socket);
        }
    }

    private Connection open(Socket socket, Group group, int client) throws IOException, InterruptedException {
        try {
            // Half of the clients leave with a reset, and the others with their unsent data still on its way.
            socket.setSoLinger(client % 2 == 0, 0);
            socket.setTcpNoDelay(true);
            if (group.style().pace() != Pace.FAST) {
                socket.setReceiveBufferSize(SMALL_WINDOW_BYTES);
            }
            return cluster.connect(socket, cluster.nodeOf(group.node(), client).data(), group.style());
        } finally {
            connecting.release();
            started.await();
        }
    }

    private void converse(Connection connection, Group group, int client) throws IOException, InterruptedException {
        if (group.style().protocol() == Protocol.STREAM) {
            int status = connection.upgrade();
            if (status != 101) {
                count(group, status);
                return;
            }
        }
        while (!isStopped && connection.isReusable()) {
            for (int slot = 0; slot < group.style().depth(); slot++) {
                connection.send(workload.next(group, client, slot, connection.etag()));
            }
            connection.flush();
            boolean wasRefused = false;
            for (int slot = 0; slot < group.style().depth(); slot++) {
                int status =
                        connection.receive(group.route().name().equals("batch")).status();
                count(group, status);
                wasRefused |= status >= 400;
            }
            Thread.sleep(wasRefused ? BACKOFF_MILLIS : 0);
        }
    }

    private void count(Group group, int status) {
        statuses.merge(Integer.toString(status), 1, Integer::sum);
        if (!EXPECTED.contains(status) && !Workload.isIntended(group.route(), status)) {
            violations.add(group + " got " + status);
        }
    }

    /** Closes all connections, and waits for the threads. */
    void stop() throws IOException, InterruptedException {
        isStopped = true;
        threads.forEach(Thread::interrupt);
        for (Socket socket : sockets) {
            socket.close();
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
