package io.gramme.client;

import static io.gramme.client.FeedCluster.cursorLine;
import static io.gramme.client.FeedCluster.problem;
import static io.gramme.client.FeedCluster.valueLine;
import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the blocking feed over real sockets, against a server whose bytes the test writes. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ChangesIT {
    private static final ChangeOptions LONG_HEARTBEAT = ChangeOptions.defaults().withHeartbeat(Duration.ofSeconds(60));
    private static final String HEAD = "HTTP/1.1 200 OK\r\nGramme-Request-Id: q\r\nTransfer-Encoding: chunked\r\n\r\n";

    @AutoClose
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));

    @AutoClose
    private final GrammeClient client = GrammeClient.builder()
            .endpoint("127.0.0.1:" + server.getLocalPort())
            .requestTimeout(WAIT_LIMIT)
            .build();

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final Bucket<String, String> bucket = client.bucket("orders", Codec.utf8(), Codec.utf8());
    private String requestLine;

    @AutoClose
    private Socket socket = new Socket();

    ChangesIT() throws IOException {}

    /** Waits for the next feed request, and closes the client's other connections. */
    private void accept() throws IOException {
        do {
            socket.close();
            socket = server.accept();
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            requestLine = head.isEmpty() ? "" : head.get(0);
        } while (!requestLine.contains("/v1/changes/"));
    }

    private void write(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    private static String chunk(String text) {
        return Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
    }

    /** Opens a feed and consumes its first page. */
    private Changes<String, String> open(ChangeOptions options) throws Exception {
        Future<Changes<String, String>> opening = threads.submit(() -> bucket.changes(From.now(), options));
        accept();
        assertThat(opening).isNotDone();
        write(HEAD + chunk(cursorLine("c0")));
        Changes<String, String> feed = opening.get();
        assertThat(feed.poll(Duration.ZERO).orElseThrow().cursor()).isEqualTo("c0");
        return feed;
    }

    @Test
    void deliversPagesAsTheyArriveAndResumesAfterABrokenConnection() throws Exception {
        Changes<String, String> feed = open(LONG_HEARTBEAT);
        write(chunk(valueLine("a", "1")));
        assertThat(feed.poll(Duration.ofMillis(20))).isEmpty();
        assertThat(feed.isFinished()).isFalse();
        write(chunk(cursorLine("c1")) + "ff\r\n" + valueLine("unfinished", "2"));
        assertThat(feed.iterator().next()).extracting(Change::key).containsExactly("a");

        accept();
        assertThat(requestLine).contains("?cursor=c1&");
        write(HEAD + chunk(valueLine("b", "2") + cursorLine("c2")));
        assertThat(feed.poll(Duration.ofSeconds(Long.MAX_VALUE)).orElseThrow())
                .extracting(Change::key)
                .containsExactly("b");
    }

    @Test
    void deliversMuchMoreThanItsQueueHolds() throws Exception {
        Changes<String, String> feed = open(LONG_HEARTBEAT.withFollow(false));
        String large = "x".repeat(FeedReader.MAX_QUEUED_BYTES);
        Future<?> writing = threads.submit(() -> {
            for (int i = 0; i < 20; i++) {
                write(chunk(valueLine("k" + i, large) + cursorLine("c", "\"caughtUp\":" + (i == 19))));
            }
            return null;
        });
        List<String> keys = new ArrayList<>();
        for (ChangePage<String, String> page : feed) {
            page.forEach(change -> keys.add(change.value().equals(large) ? change.key() : "damaged"));
        }
        writing.get();
        assertThat(keys).hasSize(20).doesNotHaveDuplicates().doesNotContain("damaged");
        assertThat(feed.isFinished()).isTrue();
    }

    @Test
    void openingThrowsARejection() throws Exception {
        Future<?> opening = threads.submit(() -> bucket.changes(From.cursor("old"), LONG_HEARTBEAT));
        accept();
        String body = problem(410, "cursor-too-old");
        write("HTTP/1.1 410 Gone\r\nGramme-Request-Id: q\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
        assertThatThrownBy(opening::get).hasCauseInstanceOf(CursorTooOldException.class);
    }

    @Test
    void closingEndsTheIterationAndTheConnection() throws Exception {
        Changes<String, String> feed = open(LONG_HEARTBEAT);
        CompletableFuture<Boolean> hasNext = startBlockedHasNext(feed);
        feed.close();

        assertThat(hasNext.get()).isFalse();
        assertThat(feed.isFinished()).isTrue();
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void closingTheClientFailsTheIteration() throws Exception {
        Changes<String, String> feed = open(LONG_HEARTBEAT);
        CompletableFuture<Boolean> hasNext = startBlockedHasNext(feed);
        client.close();

        assertThatThrownBy(hasNext::get)
                .hasCauseInstanceOf(TransportException.class)
                .hasMessageContaining("the client is closed");
        assertThat(feed.isFinished()).isFalse();
        assertThat(feed.failure()).isPresent();
    }

    /** Returns the result of {@code hasNext()}, once a thread is waiting in it. */
    private static CompletableFuture<Boolean> startBlockedHasNext(Changes<String, String> feed)
            throws InterruptedException {
        CompletableFuture<Boolean> hasNext = new CompletableFuture<>();
        Thread consumer = new Thread(() -> hasNext.completeAsync(feed.iterator()::hasNext, Runnable::run));
        consumer.start();
        while (consumer.getState() != Thread.State.TIMED_WAITING) {
            Thread.sleep(1);
        }
        return hasNext;
    }

    @Test
    void anInterruptEndsTheWaitButNotTheFeed() throws Exception {
        Changes<String, String> feed = open(LONG_HEARTBEAT);
        Thread.currentThread().interrupt();
        assertThatThrownBy(feed.iterator()::hasNext).isInstanceOf(CancellationException.class);
        assertThat(Thread.interrupted()).isTrue();

        write(chunk(cursorLine("c1")));
        assertThat(feed.iterator().next().cursor()).isEqualTo("c1");
    }
}
