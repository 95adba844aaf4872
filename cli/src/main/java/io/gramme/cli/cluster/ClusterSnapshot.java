package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.NodeTask;
import io.gramme.cli.api.Task;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Takes a cluster-wide snapshot. All members take their parts concurrently under one name, and each part then receives
 * a manifest with the outcome of all parts. The snapshot is complete only if every member has a part and all parts were
 * taken under the same ring version. Every serving region holds all data, so a snapshot may be limited to one.
 */
final class ClusterSnapshot {
    static final String ROUTE = "/v1/admin/snapshot";

    private final CliContext cli;
    private final String name;
    private final List<Part> parts = new ArrayList<>();

    /** The progress of one member's part. */
    private static final class Part {
        final String node;
        final String region;

        @Nullable
        AdminClient admin;

        @Nullable
        CliResponse accepted;

        Task task;
        String epoch = "";
        String problem = "";

        Part(String node, String region) {
            this.node = node;
            this.region = region;
            this.task = Task.of(node, Json.object());
        }
    }

    private ClusterSnapshot(CliContext cli, String name) {
        this.cli = cli;
        this.name = name;
    }

    /**
     * Takes the snapshot.
     *
     * @param region the only region whose members take part, or {@code null} for all
     * @throws CommandFailure if no member took a part, or the cluster has no such region
     */
    static ClusterSnapshot take(CliContext cli, String name, @Nullable String region) {
        ClusterSnapshot snapshot = new ClusterSnapshot(cli, name);
        AdminClient admin = AdminClient.of(cli);
        List<Member> members = Member.sortedByName(admin.fetchStatus().members());
        if (region != null) {
            checkRegion(members, region);
        }
        for (Member member : members) {
            if (!hasDeparted(member) && (region == null || region.equals(member.region()))) {
                snapshot.startPart(admin, member);
            }
        }
        snapshot.parts.forEach(snapshot::awaitPart);
        snapshot.checkEpochs();
        snapshot.writeManifests();
        return snapshot;
    }

    /** Lists the snapshot parts on a node's disk. */
    static JsonNode listParts(AdminClient node) {
        return node.fetch(ROUTE).path("snapshots");
    }

    private static void checkRegion(List<Member> members, String region) {
        List<String> knownRegions =
                members.stream().map(Member::region).distinct().sorted().toList();
        if (knownRegions.contains("")) {
            throw CommandFailure.usage("the cluster has only one region", "omit --region");
        } else if (!knownRegions.contains(region)) {
            throw CommandFailure.usage(
                    "there is no region " + region + "; known regions: " + String.join(", ", knownRegions));
        }
        if (members.stream()
                .anyMatch(member ->
                        member.region().equals(region) && !member.regionState().isEmpty())) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    "region " + region + " is not serving, so it may lack data",
                    "choose a serving region; gramme cluster regions lists them");
        }
    }

    /** Whether a removed member has handed over its partitions and stopped. The ring lists it for up to a minute. */
    private static boolean hasDeparted(Member member) {
        return member.isBeingRemoved() && member.partitions() == 0 && !member.isAlive();
    }

    private void startPart(AdminClient admin, Member member) {
        Part part = new Part(member.name(), member.region());
        parts.add(part);
        if (!member.isAlive()) {
            part.problem = "the node is " + (member.state().equals("left") ? "stopped" : member.state());
            return;
        }
        warnOfUnreadableRecords(cli, member);
        runRecordingFailure(part, () -> {
            AdminClient node = admin.connectTo(member);
            part.admin = node;
            part.accepted = node.post(ROUTE, Json.object().put("name", name)).orFail();
        });
    }

    /** A part links the node's files without reading them, so it lacks whatever the node cannot read. */
    static void warnOfUnreadableRecords(CliContext cli, Member member) {
        member.conditions().stream()
                .filter(List.of("failing-keys", "untrusted")::contains)
                .forEach(condition -> cli.console()
                        .warn(member.name() + " reports " + condition + ", so its part may lack records; keep your"
                                + " older snapshots, and see gramme cluster status"));
    }

    private static void runRecordingFailure(Part part, Runnable step) {
        try {
            step.run();
        } catch (CommandFailure failure) {
            part.problem = String.valueOf(failure.getMessage());
        }
    }

    private void awaitPart(Part part) {
        AdminClient admin = part.admin;
        CliResponse accepted = part.accepted;
        if (admin == null || accepted == null) {
            return;
        }
        runRecordingFailure(part, () -> {
            part.task = NodeTask.follow(cli, admin, accepted);
            for (JsonNode entry : listParts(admin)) {
                if (entry.path("name").asText().equals(name)) {
                    part.epoch = entry.path("epoch").asText();
                }
            }
            if (part.epoch.isEmpty()) {
                part.problem = "the part contains no ring because the node runs an older release";
            }
        });
    }

    /** Rejects parts taken under different ring versions: a partition that moved may be in none of them. */
    private void checkEpochs() {
        List<Part> taken = parts.stream().filter(part -> part.problem.isEmpty()).toList();
        if (taken.stream().map(part -> part.epoch).distinct().count() > 1) {
            taken.forEach(part -> part.problem = "the part was taken at ring epoch " + part.epoch
                    + ", but the parts' epochs differ; take a snapshot while no partitions are moving");
        }
    }

    private void writeManifests() {
        List<Part> written =
                parts.stream().filter(part -> !part.task.json().isEmpty()).toList();
        if (written.isEmpty()) {
            throw new CommandFailure(ExitCodes.ERROR, parts.get(0).problem);
        }
        // A task id identifies one task of one process.
        Task first = written.get(0).task;
        ObjectNode manifest = Json.object()
                .put("id", name + "/" + first.json().path("startedAt").asText() + "/" + first.id());
        ArrayNode partsJson = manifest.putArray("parts");
        parts.forEach(part -> partsJson.addObject().put("node", part.node).put("problem", part.problem));
        for (Part part : written) {
            AdminClient admin = part.admin;
            if (admin != null && !part.epoch.isEmpty()) {
                runRecordingFailure(
                        part,
                        () -> admin.send(CliRequest.json("PUT", ROUTE + "/" + name, manifest))
                                .orFail());
            }
        }
    }

    boolean isComplete() {
        return parts.stream().allMatch(part -> part.problem.isEmpty());
    }

    /** A region in which every member has taken its part; empty if there is none or the cluster has only one. */
    Optional<String> completeRegion() {
        return parts.stream()
                .map(part -> part.region)
                .filter(region -> !region.isEmpty())
                .filter(region ->
                        parts.stream().allMatch(part -> !part.region.equals(region) || part.problem.isEmpty()))
                .findFirst();
    }

    /** Lists the members whose parts are missing, with the reasons. */
    String describeMissingParts() {
        return parts.stream()
                .filter(part -> !part.problem.isEmpty())
                .map(part -> part.node + ": " + part.problem)
                .collect(Collectors.joining("; "));
    }

    ObjectNode document() {
        ObjectNode document = Json.object().put("name", name).put("complete", isComplete());
        ArrayNode partsJson = document.putArray("snapshots");
        for (Part part : parts) {
            ObjectNode entry = partsJson.addObject().put("node", part.node).put("complete", part.problem.isEmpty());
            entry.setAll((ObjectNode) part.task.json());
            if (!part.problem.isEmpty()) {
                entry.put("problem", part.problem);
            }
        }
        return document;
    }

    String table() {
        TextTable table = new TextTable("NODE", "STATE", "SNAPSHOT");
        for (Part part : parts) {
            boolean complete = part.problem.isEmpty();
            table.row(part.node, complete ? "done" : "missing", complete ? location(part.task) : part.problem);
        }
        return table.text();
    }

    /** The location of the part that a task wrote. */
    static String location(Task task) {
        String detail = task.detailOr("");
        return detail.isEmpty() ? task.json().path("subject").asText("-") : detail;
    }
}
