package io.gramme.node.replication.coordinator.service;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.UnavailableFeature;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.range.RangeOperation;
import io.gramme.node.replication.coordinator.range.RangeQuery;
import io.gramme.node.replication.coordinator.range.RangeResult;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.FeatureLevel;
import java.util.function.Consumer;

/** Coordinates range queries of collections. Any node can do so. Confined to the shard's event loop. */
final class RangeHandler implements RequestHandler<RangeRequest, ListResult> {
    private final RangeOperation.Parts parts;

    RangeHandler(RangeOperation.Parts parts) {
        this.parts = parts;
    }

    @Override
    public void start(RangeRequest request, Route route, Consumer<ListResult> onResult) {
        if (!route.ring().level().allows(FeatureLevel.COLLECTIONS)) {
            onResult.accept(UnavailableFeature.collections(route.ring()));
            return;
        }
        NameRange remainder =
                request.list().from().remainderOf(request.selection().range());
        ListRequest list = request.list().withBudget(parts.shard().budgetMillis(request));
        RangeQuery query = new RangeQuery(route.partition(), remainder, list, false, ListResult.MAX_VALUE_BYTES);
        new RangeOperation(parts, query, result -> onResult.accept(resultOf(request, route, result))).start();
    }

    private ListResult resultOf(RangeRequest request, Route route, RangeResult result) {
        if (result instanceof RangeResult.Failed failed) {
            return failed.failure();
        }
        Invariants.check(result instanceof RangeResult.Page, "items always have names");
        RangeResult.Page page = (RangeResult.Page) result;
        long bytes = 0;
        for (ListedKey listed : page.keys()) {
            bytes += listed.valueBytes();
        }
        parts.shard()
                .ports
                .recentRequests()
                .onRequest(request.key(), false, bytes, request.timeline().startedNanos());
        byte[] position = page.next();
        ListPosition next = position == null
                ? null
                : new ListPosition(
                        ListPosition.Order.ITEMS, 0, request.selection().range().stripSharedPrefix(position));
        return new ListResult.Page(page.keys(), next, 0, route.epoch());
    }
}
