package io.gramme.client;

import static io.gramme.client.FeedCluster.cursorLine;
import static io.gramme.client.FeedCluster.problem;
import static io.gramme.client.FeedCluster.valueLine;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.FeedCluster.Response;
import io.gramme.client.transport.RawAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a feed connects, reconnects and ends. */
class FeedReaderTest {
    private final FeedCluster cluster = new FeedCluster(builder -> builder.token("secret"));

    private FeedReader<String, String> open(From from, ChangeOptions options) {
        FeedReader<String, String> reader = new FeedReader<>(cluster.bucket.async(), from, options, () -> {});
        reader.start();
        cluster.advance(ofMillis(5));
        return reader;
    }

    /** Returns a feed whose opening cursor, c0, has been consumed. */
    private FeedReader<String, String> startedReader() {
        FeedReader<String, String> reader = open(From.now(), ChangeOptions.defaults());
        cluster.lastResponse().send(cursorLine("c0"));
        assertThat(drain(reader)).containsExactly("c0");
        return reader;
    }

    /** Returns the keys and cursors of the queued pages. */
    private static List<String> drain(FeedReader<String, String> reader) {
        List<String> keysAndCursors = new ArrayList<>();
        for (ChangePage<String, String> page = reader.poll(); page != null; page = reader.poll()) {
            page.forEach(change -> keysAndCursors.add(change.key()));
            keysAndCursors.add(page.cursor());
        }
        return keysAndCursors;
    }

    private void assertReconnectedOnce(String cursor) {
        cluster.advance(ofMillis(100));
        assertThat(cluster.responses).hasSize(2);
        assertThat(cluster.responses.get(0).closed).isTrue();
        assertThat(cluster.lastResponse().node).isNotEqualTo(cluster.responses.get(0).node);
        assertThat(cluster.lastResponse().request.target())
                .isEqualTo("/v1/changes/orders?cursor=" + cursor + "&heartbeat=5000ms");
    }

    @Test
    void theRequestHasTheOptionsAndTheToken() {
        ChangeOptions options = ChangeOptions.defaults()
                .withPrefix("a&b/")
                .withPart(2, 8)
                .withHeartbeat(ofSeconds(1))
                .withFollow(false);
        open(From.cursor("\uFEFFc+1\r\n"), options);

        assertThat(cluster.lastResponse().request.target())
                .isEqualTo("/v1/changes/orders?cursor=c%2B1&heartbeat=1000ms&prefix=a%26b%2F&part=2/8&follow=false");
        assertThat(cluster.lastResponse().request.headers()).containsEntry("Authorization", "Bearer secret");
    }

    @Test
    void invalidArgumentsAreRejectedWithARemedy() {
        ChangeOptions options = ChangeOptions.defaults();
        assertThatThrownBy(() -> From.cursor(" \n")).hasMessageContaining("From.start()");
        assertThatThrownBy(() -> options.withPart(0, 8)).hasMessageContaining("no part 0 of 8");
        assertThatThrownBy(() -> options.withPart(9, 8)).hasMessageContaining("no part 9 of 8");
        assertThatThrownBy(() -> options.withHeartbeat(ofMillis(999))).hasMessageContaining("1 to 60 seconds");
        assertThatThrownBy(() -> options.withHeartbeat(ofSeconds(61))).hasMessageContaining("1 to 60 seconds");
        assertThatThrownBy(() -> cluster.bucket.async().changes(null)).hasMessageContaining("From.now()");
    }

    @Test
    void resumesAtAnotherNodeAfterTheLastCompletePage() {
        FeedReader<String, String> reader = startedReader();
        Response first = cluster.lastResponse();
        first.send(
                valueLine("a", "1") + cursorLine("c1") + valueLine("unfinished", "2") + "{\"type\":\"synced\"}\n{\"ty");
        first.reset();

        assertReconnectedOnce("c1");
        first.send("pe\":\"x\"}\n" + cursorLine("late"));
        cluster.lastResponse().send(valueLine("b", "2") + cursorLine("c2"));
        assertThat(drain(reader)).containsExactly("a", "c1", "b", "c2");
    }

    @ParameterizedTest
    @CsvSource({"503,draining", "503,stale", "503,overloaded", "503,quorum-failed", "500,internal", "429,rate-limited"})
    void resumesAfterATemporaryError(int status, String type) {
        startedReader();
        cluster.lastResponse().send("{\"type\":\"error\",\"problem\":" + problem(status, type) + "}\n");
        assertReconnectedOnce("c0");
    }

    @Test
    void resumesWhenTheResponseEndsWithoutAnError() {
        startedReader();
        cluster.lastResponse().listener.onEnd(null);
        assertReconnectedOnce("c0");
    }

    @Test
    void doesNotAdvancePastAMalformedLine() {
        startedReader();
        cluster.lastResponse().send("{\"type\":\"value\",\n" + cursorLine("c1"));
        assertReconnectedOnce("c0");
    }

    @ParameterizedTest
    @CsvSource({
        "400,invalid-parameter,InvalidRequestException",
        "401,unauthenticated,AuthException",
        "403,forbidden,AuthException",
        "404,no-such-route,InvalidRequestException",
        "409,older-members,InvalidRequestException",
        "410,cursor-too-old,CursorTooOldException"
    })
    void aRejectionEndsTheFeedAfterItsQueuedPages(int status, String type, String exception) {
        FeedReader<String, String> rejected = open(From.start(), ChangeOptions.defaults());
        cluster.lastResponse().reject(status, type);
        FeedReader<String, String> running = startedReader();
        cluster.lastResponse()
                .send(cursorLine("c1") + "{\"type\":\"error\",\"problem\":" + problem(status, type) + "}\n");
        cluster.advance(ofMinutes(1));

        assertThat(cluster.responses).hasSize(2).allMatch(response -> response.closed);
        assertThat(running.isFinished()).isFalse();
        assertThat(drain(running)).containsExactly("c1");
        assertThat(List.of(rejected, running)).allSatisfy(reader -> {
            assertThat(reader.isFinished()).isTrue();
            assertThat(reader.fatalFailure().getClass().getSimpleName()).isEqualTo(exception);
            assertThat(reader.fatalFailure()).hasMessageContaining(status == 404 ? "release 0.4.0" : type);
        });
    }

    @Test
    void doesNotTreatAProxyErrorAsARejection() {
        FeedReader<String, String> reader = startedReader();
        cluster.lastResponse().reset();
        cluster.advance(ofMillis(100));
        cluster.lastResponse().listener.onHead(new RawAnswer(404, Map.of("server", "proxy"), new byte[0]));
        cluster.advance(ofMillis(100));

        assertThat(reader.isFinished()).isFalse();
        assertThat(cluster.responses)
                .extracting(response -> response.node)
                .hasSize(3)
                .doesNotHaveDuplicates();
    }

    @Test
    void waitsAsLongAsARateLimitRequires() {
        open(From.now(), ChangeOptions.defaults());
        Map<String, String> headers = Map.of("gramme-request-id", "q", "retry-after", "1");
        cluster.lastResponse().listener.onHead(new RawAnswer(429, headers, new byte[0]));

        cluster.advance(ofMillis(999));
        assertThat(cluster.responses).hasSize(1);
        cluster.advance(ofMillis(100));
        assertThat(cluster.responses).hasSize(2);
    }

    @Test
    void switchesNodeAfterThreeMissedHeartbeats() {
        startedReader();
        for (int i = 0; i < 5; i++) {
            cluster.advance(ofSeconds(14));
            cluster.lastResponse().send(cursorLine("c1"));
        }
        cluster.advance(ofMillis(14_999));
        assertThat(cluster.lastResponse().closed).isFalse();
        assertReconnectedOnce("c1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"60000|\"n2\",\"n3\"|true", "60000|\"n3\"|false", "100|\"n2\",\"n3\"|false"})
    void switchesFromALaggingNodeThatReportsMostMembersSilent(
            long behindMillis, String silentMembers, boolean reconnects) {
        startedReader();
        Response first = cluster.lastResponse();
        for (int i = 0; i < 3; i++) {
            assertThat(first.closed).isFalse();
            cluster.advance(ofSeconds(5));
            first.send(cursorLine("c1", "\"behindMillis\":" + behindMillis + ",\"silent\":[" + silentMembers + "]"));
        }
        assertThat(first.closed).isEqualTo(reconnects);
        if (reconnects) {
            assertReconnectedOnce("c1");
        }
    }

    @Test
    void aFeedThatCannotStartFailsAfterTheRequestTimeout() {
        cluster.onConnect = Response::reset;
        FeedReader<String, String> reader = open(From.now(), ChangeOptions.defaults());
        cluster.advance(ofMillis(1900));
        assertThat(reader.isFinished()).isFalse();

        cluster.advance(ofSeconds(3));
        assertThat(reader.fatalFailure())
                .isInstanceOf(TransportException.class)
                .hasMessageContaining("connection reset");
        assertThat(reader.fatalFailure().outcome()).isEqualTo(Outcome.NONE);
        assertThat(cluster.wire.pendingTimers()).isZero();
    }

    @Test
    void aSilentFirstNodeDoesNotFailTheStart() {
        FeedReader<String, String> reader = open(From.start(), ChangeOptions.defaults());
        cluster.onConnect = response -> response.send(cursorLine("c0"));
        cluster.advance(ofSeconds(16));

        assertThat(drain(reader)).containsExactly("c0");
        assertThat(cluster.lastResponse().request.target()).contains("?from=start&");
    }

    @Test
    void aStartedFeedOutlastsAnOutageAndReportsIt() {
        FeedReader<String, String> reader = startedReader();
        cluster.onConnect = Response::reset;
        cluster.lastResponse().reset();
        assertThat(reader.failure()).isNull();

        cluster.advance(ofMinutes(10));
        assertThat(reader.failure()).isInstanceOf(TransportException.class);
        assertThat(cluster.responses).hasSizeBetween(300, 900);

        cluster.onConnect = response -> response.send(cursorLine("c1"));
        cluster.advance(ofSeconds(3));
        assertThat(drain(reader)).containsExactly("c1");
        assertThat(reader.failure()).isNull();
    }

    @Test
    void backsOffFromNodesThatFailRightAfterTheOpeningCursor() {
        cluster.onConnect = response -> {
            response.send(cursorLine("c0"));
            response.reset();
        };
        open(From.now(), ChangeOptions.defaults());
        cluster.advance(ofMinutes(1));
        assertThat(cluster.responses).hasSizeBetween(30, 120);
    }

    @Test
    void aSlowConsumerPausesTheConnectionWithoutLosingIt() {
        FeedReader<String, String> reader = startedReader();
        String halfQueuePage = valueLine("a", "x".repeat(FeedReader.MAX_QUEUED_BYTES / 2)) + cursorLine("c1");
        cluster.lastResponse().send(halfQueuePage);
        assertThat(cluster.lastResponse().paused).isFalse();
        cluster.lastResponse().send(halfQueuePage);
        assertThat(cluster.lastResponse().paused).isTrue();

        cluster.advance(ofMinutes(1).minusSeconds(1));
        reader.poll();
        cluster.advance(ofSeconds(14));
        assertThat(cluster.responses).singleElement().matches(response -> !response.paused && !response.closed);
    }

    @Test
    void aNewConnectionIsNotReadWhileTheQueueIsFull() {
        FeedReader<String, String> reader = startedReader();
        cluster.lastResponse()
                .send(valueLine("a", "x".repeat(FeedReader.MAX_QUEUED_BYTES)) + cursorLine("c1") + "broken\n");
        assertReconnectedOnce("c1");
        assertThat(cluster.lastResponse().paused).isTrue();
        reader.poll();
        assertThat(cluster.lastResponse().paused).isFalse();
    }

    @Test
    void withoutFollowingTheFeedEndsOnlyOnceItHasCaughtUp() {
        FeedReader<String, String> reader =
                open(From.start(), ChangeOptions.defaults().withFollow(false));
        cluster.lastResponse().send(cursorLine("c0"));
        cluster.lastResponse().listener.onEnd(null);
        cluster.advance(ofMillis(100));
        cluster.lastResponse().send(valueLine("a", "1") + cursorLine("c1", "\"caughtUp\":true"));

        assertThat(drain(reader)).containsExactly("c0", "a", "c1");
        assertThat(reader.isFinished()).isTrue();
        assertThat(reader.fatalFailure()).isNull();
        assertThat(cluster.lastResponse().closed).isTrue();
    }

    @Test
    void closingDuringABackoffLeavesNoTimer() {
        FeedReader<String, String> reader = startedReader();
        cluster.lastResponse().reset();
        reader.close();
        assertThat(cluster.wire.pendingTimers()).isZero();
    }
}
