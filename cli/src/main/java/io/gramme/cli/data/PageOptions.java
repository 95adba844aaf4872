package io.gramme.cli.data;

import io.gramme.cli.command.CommandFailure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the pages of a list, range or find. */
final class PageOptions {
    private static final int DEFAULT_LIMIT = 100;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of results (default: 100).")
    @Nullable
    Integer limit;

    @Option(names = "--all", description = "Reads all results, without a limit.")
    boolean all;

    @Option(
            names = "--cursor",
            paramLabel = "CURSOR",
            description = "Continues an earlier command, with the same selection and direction, from its cursor.")
    @Nullable
    String cursor;

    Pager applyTo(Pager pager) {
        if (limit != null && all) {
            throw CommandFailure.usage("--all would ignore --limit " + limit + "; pass only one of them");
        } else if (limit != null && limit < 1) {
            throw CommandFailure.usage("--limit must be at least 1; use --all for no limit");
        }
        return pager.from(cursor, limit != null ? limit : all ? Long.MAX_VALUE : DEFAULT_LIMIT);
    }
}
