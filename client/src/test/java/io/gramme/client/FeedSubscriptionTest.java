package io.gramme.client;

import static io.gramme.client.FeedCluster.cursorLine;
import static io.gramme.client.FeedCluster.problem;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests the demand, cancellation and final signals of a feed's publisher. */
class FeedSubscriptionTest {
    private final FeedCluster cluster = new FeedCluster();

    /** Records each page's cursor and the final signal. */
    private static final class Recorder implements Flow.Subscriber<ChangePage<String, String>> {
        final List<String> signals = new ArrayList<>();
        Consumer<Flow.Subscription> onStart = subscription -> {};
        Consumer<Flow.Subscription> onPage = subscription -> {};
        Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription newSubscription) {
            subscription = newSubscription;
            onStart.accept(newSubscription);
        }

        @Override
        public void onNext(ChangePage<String, String> page) {
            onPage.accept(subscription);
            signals.add(page.cursor());
        }

        @Override
        public void onError(Throwable failure) {
            signals.add(failure.getClass().getSimpleName());
        }

        @Override
        public void onComplete() {
            signals.add("complete");
        }
    }

    private static Recorder subscribe(FeedCluster cluster, Recorder recorder) {
        ChangeOptions options = ChangeOptions.defaults().withFollow(false);
        cluster.bucket.async().changes(From.start(), options).subscribe(recorder);
        return recorder;
    }

    private Recorder subscribe() {
        return subscribe(cluster, new Recorder());
    }

    @Test
    void deliversOnlyWhatWasRequestedAndCompletesWithoutFurtherDemand() {
        Recorder recorder = subscribe();
        cluster.lastResponse().send(cursorLine("c0") + cursorLine("c1") + cursorLine("c2", "\"caughtUp\":true"));
        assertThat(recorder.signals).isEmpty();

        recorder.subscription.request(2);
        assertThat(recorder.signals).containsExactly("c0", "c1");
        recorder.subscription.request(1);
        recorder.subscription.request(1);
        assertThat(recorder.signals).containsExactly("c0", "c1", "c2", "complete");
    }

    @Test
    void demandDoesNotOverflow() {
        Recorder recorder = subscribe();
        recorder.subscription.request(Long.MAX_VALUE);
        recorder.subscription.request(Long.MAX_VALUE);
        cluster.lastResponse().send(cursorLine("c0"));
        assertThat(recorder.signals).containsExactly("c0");
    }

    @Test
    void requestingFromWithinOnNextDoesNotRecurse() {
        Recorder recorder = subscribe();
        recorder.onPage = subscription -> subscription.request(1);
        cluster.lastResponse().send(cursorLine("first") + cursorLine("c").repeat(20_000));
        recorder.subscription.request(1);
        assertThat(recorder.signals).hasSize(20_001).startsWith("first");
    }

    @Test
    void anErrorFollowsThePagesBeforeIt() {
        Recorder recorder = subscribe();
        cluster.lastResponse()
                .send(cursorLine("c0") + "{\"type\":\"error\",\"problem\":" + problem(410, "cursor-too-old") + "}\n");
        assertThat(recorder.signals).isEmpty();
        recorder.subscription.request(1);
        assertThat(recorder.signals).containsExactly("c0", "CursorTooOldException");
    }

    @Test
    void cancellingClosesTheConnectionAndEndsAllSignals() {
        Recorder recorder = subscribe();
        recorder.onPage = Flow.Subscription::cancel;
        cluster.lastResponse().send(cursorLine("c0") + cursorLine("c1"));
        recorder.subscription.request(5);
        recorder.subscription.request(-1);

        assertThat(recorder.signals).containsExactly("c0");
        assertThat(cluster.lastResponse().closed).isTrue();
    }

    @Test
    void cancellingInOnSubscribeOpensNoConnection() {
        Recorder recorder = new Recorder();
        recorder.onStart = Flow.Subscription::cancel;
        assertThat(subscribe(cluster, recorder).signals).isEmpty();
        assertThat(cluster.responses).isEmpty();
    }

    @Test
    void requestingZeroPagesIsAnError() {
        Recorder recorder = subscribe();
        recorder.subscription.request(0);
        assertThat(recorder.signals).containsExactly("IllegalArgumentException");
        assertThat(cluster.lastResponse().closed).isTrue();
    }

    @Test
    void aSubscriberThatThrowsReceivesNoLaterPage() {
        Recorder recorder = subscribe();
        recorder.onPage = subscription -> {
            recorder.onPage = ignored -> {};
            throw new IllegalStateException("expected by the test");
        };
        recorder.subscription.request(5);
        cluster.lastResponse().send(cursorLine("c0") + cursorLine("c1"));

        assertThat(recorder.signals).isEmpty();
        assertThat(cluster.lastResponse().closed).isTrue();
    }

    @Test
    void closingTheClientFailsCurrentAndLaterSubscribersWithoutDemand() {
        Recorder recorder = subscribe();
        cluster.lastResponse().send(cursorLine("c0"));
        cluster.client.close();

        assertThat(recorder.signals).containsExactly("TransportException");
        assertThat(subscribe().signals).containsExactly("TransportException");
        assertThat(cluster.responses).singleElement().matches(response -> response.closed);
    }

    @Test
    void eachPageIsATaskOfTheCallbackExecutor() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        FeedCluster queuingCluster = new FeedCluster(builder -> builder.executor(tasks::add));
        Recorder recorder = subscribe(queuingCluster, new Recorder());
        recorder.subscription.request(5);
        queuingCluster.lastResponse().send(cursorLine("c0") + cursorLine("c1"));
        assertThat(recorder.signals).isEmpty();
        assertThat(tasks).hasSize(1);

        tasks.remove().run();
        assertThat(recorder.signals).containsExactly("c0");
        tasks.remove().run();
        assertThat(recorder.signals).containsExactly("c0", "c1");
    }
}
