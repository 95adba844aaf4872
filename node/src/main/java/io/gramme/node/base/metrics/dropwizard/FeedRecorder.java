package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.FeedMetrics;

/** Records the metrics of change feeds. */
final class FeedRecorder implements FeedMetrics {
    private final Counter open;
    private final Counter notices;
    private final Counter events;
    private final Counter cursorsTooOld;
    private final Distribution.Cell lag;

    FeedRecorder(Instruments instruments) {
        this.open = instruments.counter(Families.FEEDS_OPEN);
        this.notices = instruments.counter(Families.FEED_NOTICES);
        this.events = instruments.counter(Families.FEED_EVENTS);
        this.cursorsTooOld = instruments.counter(Families.FEED_TOO_OLD);
        this.lag = instruments.cell(Families.FEED_LAG);
    }

    @Override
    public void opened() {
        open.inc();
    }

    @Override
    public void closed() {
        open.dec();
    }

    @Override
    public void noticesReceived(int count) {
        notices.inc(count);
    }

    @Override
    public void delivered(int count, long lagMillis) {
        events.inc(count);
        lag.record(lagMillis * 1_000);
    }

    @Override
    public void cursorTooOld() {
        cursorsTooOld.inc();
    }
}
