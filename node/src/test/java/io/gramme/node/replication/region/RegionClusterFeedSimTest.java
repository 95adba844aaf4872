package io.gramme.node.replication.region;

import static io.gramme.node.replication.feed.FeedStart.Initial.COPY;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.StrongRegionFixture;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Feeds with strong keys in a cluster of two regions, of which {@code eu} is the home region at first. */
@Tag("full")
class RegionClusterFeedSimTest {
    private final StrongRegionFixture strong = new StrongRegionFixture("eu:3,us:3");
    private final RegionFixture fixture = strong.regionFixture;
    private final FeedConsumer consumer = FeedConsumer.ofCluster(fixture.cluster);

    @Test
    void onlyTheHomeRegionServesTheClustersFeed() {
        assertThat(consumer.open(fixture.process(3), COPY).failure.detail()).endsWith("use a node of eu");
        consumer.open(fixture.process(0), COPY).awaitCaughtUp();

        fixture.commit(0, new Edit.SetHome(strong.regionId("us")));
        fixture.runUntil("the feed ends", () -> consumer.failure != null);

        assertThat(consumer.failure.reason()).isEqualTo(RequestFailure.Reason.REGION_NOT_SERVING);
        assertThat(consumer.failure.detail()).endsWith("use a node of us");
    }

    @Test
    void aNewHomeRegionIsNotCompleteBeforeItHasTakenOverTheStrongKeys() {
        strong.blockReplication(node -> true);
        strong.put(0, "1");
        fixture.commit(0, new Edit.SetHome(strong.regionId("us")));
        fixture.runUntil("us knows the change", () -> fixture.ring(3).isHome());
        fixture.cut("us");

        consumer.open(fixture.process(3), COPY);
        fixture.run(Duration.ofSeconds(15));
        assertThat(consumer.lastPage().caughtUp()).isFalse();

        fixture.heal();
        assertThat(consumer.awaitCaughtUp().events).containsExactly("k=1");
    }

    @Test
    void aBucketsFeedInAnotherRegionReadsItsStrongKeysInTheHomeRegion() {
        FeedSelection selection = new FeedSelection(new byte[] {'b'}, new byte[0], 1, 1, true);
        strong.put(0, "1");
        fixture.run(Duration.ofSeconds(1));
        FeedConsumer remote = new FeedConsumer(fixture.cluster, selection)
                .open(fixture.process(3), COPY)
                .awaitCaughtUp();

        strong.put(1, "2");
        fixture.run(Duration.ofSeconds(2));

        assertThat(remote.events).containsExactly("k=1", "k=2");
    }
}
