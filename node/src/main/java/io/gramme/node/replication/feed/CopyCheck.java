package io.gramme.node.replication.feed;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.range.OwnerComparison;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Partitions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the versions in one page of an initial copy that only a minority of the owners hold. Confined to the
 * feed's event loop.
 *
 * <p>{@link FeedProgress} relies on each log reporting everything that its member holds, but a new feed skips the logs'
 * existing frames, and the copy's listing queries only a majority. This check therefore compares all owners, and treats
 * their differences as notices. If an owner cannot be compared, its log is read from the beginning instead.
 */
final class CopyCheck {
    private static final int MAX_CONCURRENT = 8;
    /** A key's least cost in the background budget. A majority read needs CPU time however small the key is. */
    private static final int MIN_KEY_BYTES = 8 << 10;
    /** Rereading a log is costly, so a member that still responds to polls gets a few seconds to recover. */
    private static final int MAX_FAILURES = 10;

    private static final int LIVENESS_CHECK_MILLIS = 1_000;

    private final FeedPorts ports;
    private final Feed feed;
    private final Runnable onChecked;
    private final Set<Key> listedKeys;
    private final Deque<Section> sections = new ArrayDeque<>();
    private int activeWorkers = MAX_CONCURRENT;

    /** @param onPage receives the rest of the names after one page of them */
    private record Section(int partition, NameRange names, Consumer<NameRange> onPage) {}

    CopyCheck(FeedPorts ports, Feed feed, List<ListedKey> page, Runnable onChecked) {
        this.listedKeys = page.stream().map(ListedKey::key).collect(Collectors.toSet());
        this.ports = ports;
        this.feed = feed;
        this.onChecked = onChecked;
    }

    /** Compares the first page of a range, and copies all its keys. The callback receives the rest of the range. */
    static void copyPage(FeedPorts ports, Feed feed, int partition, NameRange names, Consumer<NameRange> onCopied) {
        new CopyCheck(ports, feed, List.of(), () -> {}).compare(new Section(partition, names, onCopied), 0);
    }

    /** @param to the start of the next page, or {@code null} after the last */
    void start(ListPosition from, @Nullable ListPosition to) {
        FeedSelection selection = feed.selection();
        Partitions partitions = feed.ring().shape().partitions();
        int first = sectionOf(from, partitions);
        int last = to == null ? 2 * selection.endPartition(partitions) - 1 : sectionOf(to, partitions);
        for (int section = first; section <= last; section++) {
            NameRange fullRange = section % 2 == 0
                    ? NameRange.ofKeys(selection.bucket(), selection.prefix())
                    : NameRange.ofItems(selection.bucket(), selection.prefix());
            byte[] lower = section == first ? from.remainderOf(fullRange).from() : fullRange.from();
            byte[] upper =
                    section == last && to != null ? to.remainderOf(fullRange).from() : fullRange.to();
            sections.add(wholeSection(section / 2, new NameRange(lower, upper, false)));
        }
        for (int i = 0; i < MAX_CONCURRENT; i++) {
            compareNext();
        }
    }

    private Section wholeSection(int partition, NameRange names) {
        return new Section(partition, names, remainder -> compare(wholeSection(partition, remainder), 0));
    }

    /** Each partition has two sections: its plain keys, and then its items. */
    private static int sectionOf(ListPosition position, Partitions partitions) {
        return 2 * partitions.of(position.hash()) + (position.order() == ListPosition.Order.ITEMS ? 1 : 0);
    }

    private void compareNext() {
        if (!sections.isEmpty()) {
            compare(sections.remove(), 0);
        } else if (--activeWorkers == 0) {
            onChecked.run();
        }
    }

    private void compare(Section section, int failures) {
        if (section.names.isEmpty()) {
            compareNext();
        } else if (!feed.isClosed()) {
            ports.logs()
                    .compare(
                            section.partition,
                            section.names,
                            feed.rewoundMembers(),
                            result -> onCompared(section, failures, result));
        }
    }

    private void onCompared(Section section, int failures, OwnerComparison.@Nullable Result result) {
        if (result != null && result.failed().isEmpty()) {
            // The listing may have seen a delete that only one owner had, and that is lost now.
            List<ListedKey> omitted = result.agreed().stream()
                    .filter(listedKey -> !listedKeys.contains(listedKey.key()))
                    .toList();
            ScatterGather.<Map.Entry<Integer, List<Notice>>, Boolean>queryEach(
                    result.versions().entrySet(),
                    (ownerNotices, onEnd) -> new Delivery(ownerNotices.getKey(), () -> onEnd.accept(true))
                            .start(ownerNotices.getValue()),
                    results -> copy(omitted, result, () -> section.onPage.accept(result.remainder())));
            return;
        }
        for (int owner : result == null ? Set.<Integer>of() : result.failed()) {
            if (failures >= MAX_FAILURES || feed.isUnresponsive(owner)) {
                feed.rewind(owner);
            }
        }
        ports.retry(failures, () -> compare(section, failures + 1));
    }

    private void copy(List<ListedKey> omitted, OwnerComparison.Result result, Runnable onCopied) {
        if (feed.selection().strong()) {
            List<ListedKey> keys = new ArrayList<>(omitted);
            keys.addAll(result.undetermined());
            copyWithinBudget(keys, onCopied);
        } else {
            feed.reads().copy(omitted, onCopied);
        }
    }

    /** Starts the reads in steps, as the background budget grants them. A step does not wait for the previous one. */
    private void copyWithinBudget(List<ListedKey> keys, Runnable onCopied) {
        int count = 0;
        long bytes = 0;
        while (count < keys.size() && bytes < ports.background().stepBytes()) {
            bytes += Math.max(MIN_KEY_BYTES, keys.get(count++).bytes());
        }
        List<ListedKey> step = keys.subList(0, count);
        List<ListedKey> rest = keys.subList(count, keys.size());
        Runnable onGranted = () -> ScatterGather.<Consumer<Runnable>, Boolean>queryEach(
                List.of(done -> feed.reads().copy(step, done), done -> copyWithinBudget(rest, done)),
                (work, onEnd) -> work.accept(() -> onEnd.accept(true)),
                results -> onCopied.run());
        if (keys.isEmpty()) {
            onCopied.run();
        } else if (!feed.isClosed() && !ports.background().request(Task.FEED, bytes, onGranted)) {
            ports.retry(0, () -> copyWithinBudget(keys, onCopied));
        }
    }

    /** Waits until one owner's notices are processed. If the owner fails meanwhile, its log will repeat them. */
    private final class Delivery {
        private final int owner;
        private final Runnable onEnd;
        private boolean finished;

        Delivery(int owner, Runnable onEnd) {
            this.owner = owner;
            this.onEnd = onEnd;
        }

        void start(List<Notice> notices) {
            Member member = feed.ring().member(owner);
            if (member == null) {
                end();
            } else {
                feed.reads().process(member.id(), notices, this::end);
                ports.shard().timers().schedule(LIVENESS_CHECK_MILLIS, this::checkLiveness);
            }
        }

        private void checkLiveness() {
            if (finished || feed.isClosed()) {
                return;
            } else if (feed.isUnresponsive(owner)) {
                feed.rewind(owner);
                end();
            } else {
                ports.shard().timers().schedule(LIVENESS_CHECK_MILLIS, this::checkLiveness);
            }
        }

        private void end() {
            if (!finished) {
                finished = true;
                onEnd.run();
            }
        }
    }
}
