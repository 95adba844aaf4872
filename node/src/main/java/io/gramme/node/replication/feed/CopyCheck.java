package io.gramme.node.replication.feed;

import io.gramme.node.base.runtime.Gather;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListResult.Listed;
import io.gramme.node.replication.coordinator.range.OwnerComparison;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Partitions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the versions in one page of an initial copy that only a minority of the owners hold. Confined to the
 * feed's event loop.
 *
 * <p>{@link FeedProgress} relies on each log reporting everything that its member holds, but a new feed skips the logs'
 * existing frames, and the copy's listing asks only a majority. This check therefore compares all owners, and treats
 * their differences as notices. If an owner cannot be compared, its log is read from the beginning instead.
 */
final class CopyCheck {
    private static final int MAX_CONCURRENT = 8;
    /** Rereading a log is costly, so a member that still responds to polls gets a few seconds to recover. */
    private static final int MAX_FAILURES = 10;

    private static final int SILENCE_CHECK_MILLIS = 1_000;

    private final FeedPorts ports;
    private final Feed feed;
    private final Runnable onChecked;
    private final Set<Key> listed;
    private final Deque<Section> sections = new ArrayDeque<>();
    private int lanes = MAX_CONCURRENT;

    private record Section(int partition, NameRange names) {}

    CopyCheck(FeedPorts ports, Feed feed, List<Listed> page, Runnable onChecked) {
        this.listed = page.stream().map(Listed::key).collect(Collectors.toSet());
        this.ports = ports;
        this.feed = feed;
        this.onChecked = onChecked;
    }

    /** @param to the start of the next page, or {@code null} after the last */
    void start(ListPosition from, @Nullable ListPosition to) {
        FeedSelection keys = feed.selection();
        Partitions partitions = feed.ring().shape().partitions();
        int first = sectionOf(from, partitions);
        int last = to == null ? 2 * keys.endPartition(partitions) - 1 : sectionOf(to, partitions);
        for (int section = first; section <= last; section++) {
            NameRange all = section % 2 == 0
                    ? NameRange.ofKeys(keys.bucket(), keys.prefix())
                    : NameRange.ofItems(keys.bucket(), keys.prefix());
            byte[] lower = section == first ? from.remainderOf(all).from() : all.from();
            byte[] upper = section == last && to != null ? to.remainderOf(all).from() : all.to();
            sections.add(new Section(section / 2, new NameRange(lower, upper, false)));
        }
        for (int i = 0; i < MAX_CONCURRENT; i++) {
            next();
        }
    }

    /** Each partition has two sections: its plain keys, and then its items. */
    private static int sectionOf(ListPosition position, Partitions partitions) {
        return 2 * partitions.of(position.hash()) + (position.order() == ListPosition.Order.ITEMS ? 1 : 0);
    }

    private void next() {
        if (!sections.isEmpty()) {
            compare(sections.remove(), 0);
        } else if (--lanes == 0) {
            onChecked.run();
        }
    }

    private void compare(Section section, int failures) {
        if (section.names.isEmpty()) {
            next();
        } else if (!feed.isClosed()) {
            ports.logs()
                    .compare(
                            section.partition,
                            section.names,
                            feed.rewound(),
                            result -> onCompared(section, failures, result));
        }
    }

    private void onCompared(Section section, int failures, OwnerComparison.@Nullable Result result) {
        if (result != null && result.failed().isEmpty()) {
            // The listing may have seen a delete that only one owner had, and that is lost now.
            List<Listed> omitted = result.agreed().stream()
                    .filter(each -> !listed.contains(each.key()))
                    .toList();
            Gather.<Map.Entry<Integer, List<Notice>>, Boolean>each(
                    result.versions().entrySet(),
                    (held, onEnd) -> new Delivery(held.getKey(), () -> onEnd.accept(true)).start(held.getValue()),
                    all -> feed.reads()
                            .copy(omitted, () -> compare(new Section(section.partition, result.remainder()), 0)));
            return;
        }
        for (int owner : result == null ? Set.<Integer>of() : result.failed()) {
            if (failures >= MAX_FAILURES || feed.isSilent(owner)) {
                feed.rewind(owner);
            }
        }
        ports.retry(failures, () -> compare(section, failures + 1));
    }

    /** Waits until one owner's notices are passed. If the owner fails meanwhile, its log will repeat them. */
    private final class Delivery {
        private final int owner;
        private final Runnable onEnd;
        private boolean over;

        Delivery(int owner, Runnable onEnd) {
            this.owner = owner;
            this.onEnd = onEnd;
        }

        void start(List<Notice> notices) {
            Member member = feed.ring().member(owner);
            if (member == null) {
                end();
            } else {
                feed.reads().pass(member.id(), notices, this::end);
                ports.shard().timers().schedule(SILENCE_CHECK_MILLIS, this::checkSilence);
            }
        }

        private void checkSilence() {
            if (over || feed.isClosed()) {
                return;
            } else if (feed.isSilent(owner)) {
                feed.rewind(owner);
                end();
            } else {
                ports.shard().timers().schedule(SILENCE_CHECK_MILLIS, this::checkSilence);
            }
        }

        private void end() {
            if (!over) {
                over = true;
                onEnd.run();
            }
        }
    }
}
