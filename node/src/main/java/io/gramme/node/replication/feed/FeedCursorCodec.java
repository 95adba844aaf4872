package io.gramme.node.replication.feed;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.transport.FeedMessage.Place;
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
 * cursor = 1, or 2 and a region id other than 0 | epoch (8) | complete | horizon | n place* | [order (1) | hash (8) | name]
 * place  = node index | generation | segment | offset | 0, or 1 + the gap's start
 * </pre>
 */
public final class FeedCursorCodec {
    private static final int VERSION = 1;
    private static final int REGION_VERSION = 2;
    private static final int MIN_PLACE_BYTES = 5;

    private FeedCursorCodec() {}

    public static byte[] encode(FeedCursor cursor) {
        ByteSink sink = new ByteSink(32 + 16 * cursor.places().size());
        if (cursor.region() == 0) {
            sink.raw(VERSION);
        } else {
            sink.raw(REGION_VERSION).varint(cursor.region());
        }
        sink.fixed64(cursor.epoch().packed());
        sink.varint(cursor.completeMillis()).varint(cursor.horizonMillis());
        sink.varint(cursor.places().size());
        cursor.places().forEach((member, place) -> {
            sink.varint(member).varint(place.generation());
            sink.varint(LogPosition.segment(place.position())).varint(LogPosition.offset(place.position()));
            sink.varint(place.hasGap() ? 1 + place.gapStart() : 0);
        });
        ListPosition copy = cursor.copy();
        if (copy != null) {
            sink.raw(copy.order().code()).fixed64(copy.hash()).array(copy.name());
        }
        return sink.toByteArray();
    }

    /** Returns {@code null} if the bytes are not a cursor. */
    public static @Nullable FeedCursor decode(byte[] bytes) {
        try {
            return read(new ByteReader<>(bytes, IllegalArgumentException::new));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static @Nullable FeedCursor read(ByteReader<IllegalArgumentException> in) {
        int version = in.raw();
        if (version != VERSION && version != REGION_VERSION) {
            return null;
        }
        int region = version == VERSION ? 0 : in.upTo(Region.MAX_IDS - 1);
        Epoch epoch = Epoch.unpack(in.fixed64());
        long completeMillis = in.varint();
        long horizonMillis = in.varint();
        SortedMap<Integer, Place> places = new TreeMap<>();
        for (int left = in.count(Member.MAX_INDICES, MIN_PLACE_BYTES); left > 0; left--) {
            int member = in.upTo(Member.MAX_INDICES - 1);
            int generation = in.upTo(Integer.MAX_VALUE);
            long position = LogPosition.of(in.upTo(Integer.MAX_VALUE), in.upTo(Integer.MAX_VALUE));
            long gap = in.varint();
            places.put(member, gap == 0 ? Place.at(generation, position) : new Place(generation, position, gap - 1));
        }
        return new FeedCursor(
                epoch, region, completeMillis, horizonMillis, places, in.remaining() == 0 ? null : copy(in));
    }

    private static ListPosition copy(ByteReader<IllegalArgumentException> in) {
        int code = in.raw();
        ListPosition.Order order = Arrays.stream(ListPosition.Order.values())
                .filter(each -> each.code() == code)
                .findFirst()
                .orElseThrow(IllegalArgumentException::new);
        return new ListPosition(order, in.fixed64(), in.array(in.remaining()));
    }
}
