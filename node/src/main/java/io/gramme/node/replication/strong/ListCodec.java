package io.gramme.node.replication.strong;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The wire format of a list of strong keys that is forwarded to the home region, and of its result.
 *
 * <pre>
 * request  = bucket | prefix | position | limit | detail
 * result   = 0 reason detail retry | 1 epoch (8) unread (0 | 1 position) n key*
 * position = order | hash (8) | name
 * key      = name | size | 0, or 1 context value
 * </pre>
 */
final class ListCodec {
    private static final List<Detail> DETAILS = List.of(Detail.NAMES, Detail.SIZES, Detail.VALUES);
    private static final int MAX_KEYS = 1_000;
    private static final int MAX_TEXT_BYTES = 4_096;
    private static final int FAILURE = 0;
    private static final int PAGE = 1;

    private ListCodec() {}

    static byte[] encode(ListRequest request) {
        Selection.OfBucket selection = (Selection.OfBucket) request.selection();
        ByteSink sink = new ByteSink(64).bytes(selection.bucket()).bytes(selection.prefix());
        writePosition(request.from(), sink);
        return sink.varint(request.limit())
                .fixed8(DETAILS.indexOf(request.detail()))
                .toByteArray();
    }

    static ListRequest decodeRequest(byte[] body, int budgetMillis) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        Selection selection =
                Selection.OfBucket.ofStrong(bytes(source, Key.MAX_BUCKET_BYTES), bytes(source, Key.MAX_KEY_BYTES));
        ListPosition from = readPosition(source);
        int limit = Math.max(1, source.boundedInt(MAX_KEYS));
        Detail detail = DETAILS.get(source.boundedInt(DETAILS.size() - 1));
        source.requireEnd();
        return new ListRequest(selection, from, limit, detail, null, budgetMillis, "forwarded", new RequestTimeline());
    }

    static byte[] encode(ListResult result) {
        ByteSink sink = new ByteSink(256);
        if (result instanceof RequestFailure failure) {
            sink.fixed8(FAILURE).text(failure.reason().text()).text(failure.detail());
            return sink.varint(failure.retryAfterMillis()).toByteArray();
        }
        ListResult.Page page = (ListResult.Page) result;
        ListPosition next = page.next();
        sink.fixed8(PAGE)
                .fixed64(page.epoch().packed())
                .varint(page.omissions())
                .fixed8(next == null ? 0 : 1);
        if (next != null) {
            writePosition(next, sink);
        }
        sink.varint(page.keys().size());
        for (ListResult.ListedKey listed : page.keys()) {
            LiveView view = listed.view();
            sink.bytes(listed.key().name()).varint(listed.bytes()).fixed8(view == null ? 0 : 1);
            if (view != null) {
                ContextCodec.write(view.context(), sink);
                ProposalCodec.writeValue(view.siblings().get(0), sink);
            }
        }
        return sink.toByteArray();
    }

    static ListResult decodeResult(byte[] body, byte[] bucket) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        ListResult result = source.boundedInt(PAGE) == PAGE ? readPage(source, bucket) : readFailure(source);
        source.requireEnd();
        return result;
    }

    private static RequestFailure readFailure(ByteSource source) throws MalformedRecordException {
        String type = source.text(MAX_TEXT_BYTES);
        RequestFailure.Reason reason = Arrays.stream(RequestFailure.Reason.values())
                .filter(candidate -> candidate.text().equals(type))
                .findFirst()
                .orElse(RequestFailure.Reason.NO_MAJORITY);
        String detail = source.text(MAX_TEXT_BYTES);
        int retryMillis = source.boundedInt(Integer.MAX_VALUE);
        return new RequestFailure(reason, 0, 0, List.of(), Outcome.NONE, detail, null, null, retryMillis, Epoch.NONE);
    }

    private static ListResult.Page readPage(ByteSource source, byte[] bucket) throws MalformedRecordException {
        long epoch = source.fixed64();
        int unread = source.boundedInt(Integer.MAX_VALUE);
        ListPosition next = source.boundedInt(1) == 0 ? null : readPosition(source);
        List<ListResult.ListedKey> keys = new ArrayList<>();
        try {
            for (int remaining = source.boundedInt(MAX_KEYS); remaining > 0; remaining--) {
                Key key = Key.of(bucket, bytes(source, Key.MAX_KEY_BYTES)).strong();
                long bytes = source.varint();
                keys.add(new ListResult.ListedKey(key, source.boundedInt(1) == 0 ? null : readView(source), bytes));
            }
            return new ListResult.Page(keys, next, unread, Epoch.unpack(epoch));
        } catch (IllegalArgumentException e) {
            throw new MalformedRecordException("invalid page: " + e.getMessage());
        }
    }

    private static LiveView readView(ByteSource source) throws MalformedRecordException {
        CausalContext context = ContextCodec.read(source);
        Sibling value = ProposalCodec.readValue(source);
        if (value == null) {
            throw new MalformedRecordException("a listed key without a value");
        }
        return new LiveView(List.of(value), context);
    }

    private static byte[] bytes(ByteSource source, int maxBytes) throws MalformedRecordException {
        return source.array(source.boundedInt(maxBytes));
    }

    private static void writePosition(ListPosition position, ByteSink sink) {
        sink.fixed8(position.order().code()).fixed64(position.hash()).bytes(position.name());
    }

    private static ListPosition readPosition(ByteSource source) throws MalformedRecordException {
        ListPosition.Order order =
                ProposalCodec.readEnum(ListPosition.Order.values(), ListPosition.Order::code, source);
        return new ListPosition(order, source.fixed64(), bytes(source, MAX_TEXT_BYTES));
    }
}
