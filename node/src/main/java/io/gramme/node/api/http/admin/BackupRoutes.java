package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.backup.BackupRegistry;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.metadata.MetadataMap.ReplicationResult;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.util.Set;
import java.util.function.Consumer;

/** {@code /v1/admin/backup}: turns backups on and off, serves the agents and reports their progress. */
public final class BackupRoutes implements AdminRoutes {
    static final String PATH = "/v1/admin/backup";
    static final String PROGRESS = PATH + "/progress";
    private static final String SOURCE = PATH + "/source";
    private static final String VERIFICATION = PATH + "/verification";

    /** The paths that need the backup permission. */
    static final Set<String> AGENT_PATHS = Set.of(SOURCE, PROGRESS, VERIFICATION);
    /** The paths that the backup permission may read as well as the read permission. */
    static final Set<String> READABLE_PATHS = Set.of(PATH, "/v1/admin/ring");

    private static final int MAX_DOCUMENT_BYTES = 256 << 10;

    private final BackupDocuments documents;
    private final BackupRegistry backup;
    private final ClusterViews views;

    /** @param views the control loop's cluster views */
    public BackupRoutes(BackupDocuments documents, BackupRegistry backup, ClusterViews views) {
        this.documents = documents;
        this.backup = backup;
        this.views = views;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", PATH, ifSupported(exchange -> exchange.json(200, documents.status())));
        routes.on("PUT", PATH, edit(documents::enable));
        routes.on("DELETE", PATH, ifSupported(exchange -> backup.disable(exchange.deadline(), responder(exchange))));
        routes.on("GET", SOURCE, ifSupported(this::source));
        routes.on("PUT", PROGRESS, edit(documents::reportProgress));
        routes.on("PUT", VERIFICATION, edit(documents::reportVerification));
    }

    /** Checks the feature level. Returns {@code false} after responding with 409 or 503. */
    static boolean isSupported(HttpExchange exchange, ClusterViews views) {
        Ring ring = views.current().ring();
        if (ring != null && ring.level().allows(FeatureLevel.BACKUPS)) {
            return true;
        }
        exchange.problem(
                ring == null
                        ? Problem.noRing()
                        : Problem.of(
                                409,
                                "older-members",
                                "backups need feature level " + FeatureLevel.BACKUPS + ", but the cluster is at level "
                                        + ring.level() + "; upgrade all nodes, then run gramme cluster upgrade"));
        return false;
    }

    private Consumer<HttpExchange> ifSupported(Consumer<HttpExchange> handler) {
        return exchange -> {
            if (isSupported(exchange, views)) {
                handler.accept(exchange);
            }
        };
    }

    private void source(HttpExchange exchange) {
        documents
                .sourceRefusal()
                .ifPresentOrElse(
                        reason -> exchange.problem(Problem.of(503, "starting", reason)),
                        () -> exchange.json(200, documents.source()));
    }

    private interface Edit {
        void apply(JsonNode json, Deadline deadline, Consumer<ReplicationResult> onReplicated);
    }

    private Consumer<HttpExchange> edit(Edit edit) {
        return ifSupported(exchange -> OperatorRoutes.withBody(exchange, MAX_DOCUMENT_BYTES, json -> {
            try {
                edit.apply(json, exchange.deadline(), responder(exchange));
            } catch (IllegalArgumentException e) {
                exchange.problem(Problem.invalidParameter(String.valueOf(e.getMessage())));
            }
        }));
    }

    private Consumer<ReplicationResult> responder(HttpExchange exchange) {
        return exchange.withErrorResponse(replication -> {
            if (replication.late()) {
                exchange.problem(Problem.late(exchange.deadline()));
            } else if (replication.diskFull()) {
                exchange.problem(Problem.metadataNotSaved());
            } else {
                ObjectNode json = documents.status();
                replication.pending().forEach(json.putArray("pendingNodes")::add);
                exchange.json(200, json);
            }
        });
    }
}
