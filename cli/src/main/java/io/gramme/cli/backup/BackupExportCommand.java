package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.ExportCommand;
import io.gramme.cli.importer.ScratchTable;
import io.gramme.cli.output.Json;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Writes a saved state in the format of {@code gramme export}. */
@Command(
        name = "export",
        description = {
            "Writes a key, a prefix, a bucket or everything, as it was at an earlier time, as NDJSON for gramme import.",
            "Needs no cluster, and writes nothing until the selection has been verified. Locks are never included.",
            "Exits with 3 if the backup has no such bucket or key."
        })
final class BackupExportCommand implements Callable<Integer> {
    private final CliContext cli;

    @Mixin
    BackupSelection selection = new BackupSelection();

    @Mixin
    BackupOptions backup = new BackupOptions();

    private long exported;
    private boolean hasEvents;

    BackupExportCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        selection.validate();
        return backup.withRepository(cli, this::export);
    }

    private int export(Repository repository) throws IOException {
        RestorePoint point = selection.point(new Catalog(repository), System.currentTimeMillis());
        SavedSettings settings = selection.settings(repository, point);
        OutputStream out = new BufferedOutputStream(cli.console().out());
        try (ScratchTable table = new ScratchTable()) {
            selection.download(
                    cli.console(),
                    repository,
                    point,
                    settings.withoutDropped(entry -> table.put(RestorePlan.SAVED, entry.key(), entry.line())));
            table.drain((key, row) -> {
                hasEvents = true;
                JsonNode event = StoredValue.parseLine(row.get(RestorePlan.SAVED));
                List<JsonNode> siblings = StoredValue.visibleSiblings(event, settings.siblings(key), point.atMillis());
                if (!siblings.isEmpty()) {
                    out.write((Json.compact(toLine(key, (ObjectNode) event, siblings)) + "\n")
                            .getBytes(StandardCharsets.UTF_8));
                    exported++;
                }
            });
        }
        out.flush();
        // A whole bucket that the backup knows may well be empty.
        boolean isKnown = hasEvents || settings.byBucket().containsKey(String.valueOf(selection.bucket()));
        if (exported == 0 && !selection.all && (!isKnown || selection.commonPrefix() != null)) {
            throw selection.notFound(point);
        }
        cli.console().note("keys exported: " + exported + ", " + BackupSelection.describe(point));
        return ExitCodes.OK;
    }

    private static ObjectNode toLine(KeyId key, ObjectNode event, List<JsonNode> siblings) {
        event.remove(List.of(ExportCommand.TYPE, "strong", "fence"));
        event.putArray("siblings").addAll(siblings);
        if (key.strong() || key.sort() != null) {
            event.put(ExportCommand.TYPE, key.strong() ? ExportCommand.STRONG : ExportCommand.ITEM);
        }
        return event;
    }
}
