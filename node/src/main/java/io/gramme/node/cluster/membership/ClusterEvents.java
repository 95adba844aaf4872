package io.gramme.node.cluster.membership;

import io.gramme.node.base.runtime.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operator-facing history of cluster events seen by this node. Keeps the newest {@link #MAX_EVENTS} events and logs
 * each one. Confined to the control loop.
 */
public final class ClusterEvents {
    /** The number of events retained. */
    public static final int MAX_EVENTS = 1_000;
    /** Maximum number of concurrent followers. */
    public static final int MAX_FOLLOWERS = 64;

    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.cluster");

    private final Clock clock;
    private final Deque<Event> history = new ArrayDeque<>();
    private final List<Consumer<Event>> followers = new ArrayList<>();
    private final Map<NodeWarning, Raised> warnings = new EnumMap<>(NodeWarning.class);
    private long sequence;

    /** Starts the sequence at the wall clock's milliseconds, so that it keeps rising across restarts. */
    public ClusterEvents(Clock clock) {
        this.clock = clock;
        this.sequence = clock.wallMillis();
    }

    /**
     * A cluster event.
     *
     * @param sequence increases by one per event, and by more across a restart
     * @param wallMillis the time since the Unix epoch
     * @param alarm whether the event needs an operator's attention
     * @param routine whether the event announces a ring version, of which one move has many
     */
    public record Event(long sequence, long wallMillis, boolean alarm, boolean routine, String text) {}

    /** The latest alarm of one kind, raised at a time of the wall clock and of the monotonic clock. */
    public record Raised(NodeWarning warning, String text, long wallMillis, long monotonicMillis) {}

    /** Records a normal event. */
    public void report(String text) {
        add(false, false, text);
        LOG.info("{}", text);
    }

    /** Records a new ring version. */
    public void reportRoutine(String text) {
        add(false, true, text);
        LOG.info("{}", text);
    }

    /** Records an alarm, which is also one of the {@link #warnings} until it is resolved or expires. */
    public void raise(NodeWarning warning, String text) {
        warnings.put(warning, new Raised(warning, text, clock.wallMillis(), clock.monotonicMillis()));
        reportAlarm(text);
    }

    public void resolve(NodeWarning warning) {
        warnings.remove(warning);
    }

    public List<Raised> warnings() {
        long nowMillis = clock.monotonicMillis();
        warnings.values().removeIf(raised -> raised.warning.hasExpiredAfter(nowMillis - raised.monotonicMillis));
        return List.copyOf(warnings.values());
    }

    /** Records an alarm whose cause health reports by other means, or that needs no action. Otherwise use {@link #raise}. */
    public void reportAlarm(String text) {
        add(true, false, text);
        LOG.warn("{}", text);
    }

    /** Records a change of a member's liveness. A death raises an alarm; a graceful stop does not. */
    void reportLiveness(String name, Liveness liveness) {
        String text = name + (liveness == Liveness.LEFT ? " has stopped" : " is " + liveness.text());
        if (liveness == Liveness.DEAD) {
            reportAlarm(text);
        } else {
            report(text);
        }
    }

    private void add(boolean alarm, boolean routine, String text) {
        if (history.size() == MAX_EVENTS) {
            history.removeFirst();
        }
        Event event = new Event(++sequence, clock.wallMillis(), alarm, routine, text);
        history.addLast(event);
        List.copyOf(followers).forEach(follower -> follower.accept(event));
    }

    /**
     * Delivers all future events to the follower, until {@link #unfollow}.
     *
     * @return {@code false} if the follower limit is reached
     */
    public boolean follow(Consumer<Event> follower) {
        return followers.size() < MAX_FOLLOWERS && followers.add(follower);
    }

    /** Stops delivering events to the follower. */
    public void unfollow(Consumer<Event> follower) {
        followers.remove(follower);
    }

    /**
     * Returns the retained events with a higher sequence number, oldest first. A number from the future returns all
     * events, because it comes from an earlier process whose clock was ahead.
     */
    public List<Event> eventsAfter(long sequenceSeen) {
        long afterSequence = sequenceSeen > sequence ? 0 : sequenceSeen;
        List<Event> events = new ArrayList<>();
        for (Event event : history) {
            if (event.sequence() > afterSequence) {
                events.add(event);
            }
        }
        return events;
    }
}
