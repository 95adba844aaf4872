package io.gramme.node.replication.feed;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes feed cursors, without authentication. Consumers store them, so every later release must decode this format.
 * Numbers are varints unless they have a length.
 *
 * <pre>
 * cursor   = version | epoch (8) | complete | horizon | n position* | [order (1) | hash (8) | name]
 * version  = 1, or 2 and a region id other than 0, or 3 and a region id and strongSince
 * position = node index | generation | segment | offset | 0, or 1 + the gap's start
 * </pre>
 */
public final class FeedCursorCodec {
    private static final int VERSION = 1;
    private static final int REGION_VERSION = 2;
    private static final int STRONG_VERSION = 3;
    private static final int MIN_POSITION_BYTES = 5;

    private FeedCursorCodec() {}

    public static byte[] encode(FeedCursor cursor) {
        ByteSink sink = new ByteSink(32 + 16 * cursor.positions().size());
        if (cursor.strongSince() != 0) {
            sink.fixed8(STRONG_VERSION).varint(cursor.region()).varint(cursor.strongSince());
        } else if (cursor.region() == 0) {
            sink.fixed8(VERSION);
        } else {
            sink.fixed8(REGION_VERSION).varint(cursor.region());
        }
        sink.fixed64(cursor.epoch().packed());
        sink.varint(cursor.completeUntilMillis()).varint(cursor.purgeHorizonMillis());
        sink.varint(cursor.positions().size());
        cursor.positions().forEach((member, feedPosition) -> {
            sink.varint(member).varint(feedPosition.generation());
            sink.varint(LogPosition.segment(feedPosition.position()))
                    .varint(LogPosition.offset(feedPosition.position()));
            sink.varint(feedPosition.hasGap() ? 1 + feedPosition.gapStart() : 0);
        });
        ListPosition copyPosition = cursor.copyPosition();
        if (copyPosition != null) {
            sink.fixed8(copyPosition.order().code())
                    .fixed64(copyPosition.hash())
                    .array(copyPosition.name());
        }
        return sink.toByteArray();
    }

    /** Returns {@code null} if the bytes are not a cursor. */
    public static @Nullable FeedCursor decode(byte[] bytes) {
        try {
            return read(new ByteReader<>(bytes, IllegalArgumentException::new));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static @Nullable FeedCursor read(ByteReader<IllegalArgumentException> in) {
        int version = in.fixed8();
        if (version < VERSION || version > STRONG_VERSION) {
            return null;
        }
        int region = version == VERSION ? 0 : in.boundedInt(Region.MAX_IDS - 1);
        long strongSince = version == STRONG_VERSION ? in.varint() : 0;
        Epoch epoch = Epoch.unpack(in.fixed64());
        long completeMillis = in.varint();
        long horizonMillis = in.varint();
        SortedMap<Integer, FeedPosition> places = new TreeMap<>();
        for (int remaining = in.readCount(Member.MAX_INDICES, MIN_POSITION_BYTES); remaining > 0; remaining--) {
            int member = in.boundedInt(Member.MAX_INDICES - 1);
            int generation = in.boundedInt(Integer.MAX_VALUE);
            long position = LogPosition.of(in.boundedInt(Integer.MAX_VALUE), in.boundedInt(Integer.MAX_VALUE));
            long gap = in.varint();
            places.put(
                    member,
                    gap == 0 ? FeedPosition.at(generation, position) : new FeedPosition(generation, position, gap - 1));
        }
        return new FeedCursor(
                epoch,
                region,
                completeMillis,
                horizonMillis,
                places,
                in.remaining() == 0 ? null : readCopyPosition(in),
                strongSince);
    }

    private static ListPosition readCopyPosition(ByteReader<IllegalArgumentException> in) {
        int code = in.fixed8();
        ListPosition.Order order = Arrays.stream(ListPosition.Order.values())
                .filter(candidate -> candidate.code() == code)
                .findFirst()
                .orElseThrow(IllegalArgumentException::new);
        return new ListPosition(order, in.fixed64(), in.array(in.remaining()));
    }
}
