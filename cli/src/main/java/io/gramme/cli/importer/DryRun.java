package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Shows the first records that an import would write. */
final class DryRun {
    private static final int MAX_RECORDS = 10;
    private static final int MAX_VALUE_BYTES = 1 << 10;
    private static final int DEFAULT_MAX_VALUE_BYTES = 1 << 20;
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cc}");

    private final ArrayNode first = Json.array();
    private final StringBuilder text = new StringBuilder();
    private long firstLargeLine;

    private DryRun() {}

    /** @param unit what the input consists of, in the plural */
    static void show(ImportPlan plan, String unit, Console console) throws IOException {
        DryRun run = new DryRun();
        plan.forEach(ImportInput.CHECK, run::add);
        ObjectNode document = Json.object().put("lines", plan.recordCount()).put("duplicates", plan.duplicateCount());
        document.put("changedCells", plan.changedCells()).set("first", run.first);
        console.document(document, run.text::toString);
        if (run.firstLargeLine > 0) {
            console.warn("line " + run.firstLargeLine + ": the value exceeds the default limit of 1 MiB; a bucket's"
                    + " maxValueBytes can raise that to 8 MiB");
        }
        console.note("dry run: " + (plan.recordCount() - plan.duplicateCount()) + " of " + plan.recordCount() + " "
                + unit + " would be imported" + plan.changedCellsClause() + "; nothing was written");
    }

    private void add(ImportPlan.Entry entry) {
        KeyName name = entry.content().name();
        for (ImportValue value : entry.content().values()) {
            byte[] bytes = value.bytes();
            if (firstLargeLine == 0 && bytes.length > DEFAULT_MAX_VALUE_BYTES) {
                firstLargeLine = entry.lineNumber();
            }
            if (first.size() == MAX_RECORDS) {
                continue;
            }
            String start = new String(bytes, 0, Math.min(bytes.length, MAX_VALUE_BYTES), StandardCharsets.UTF_8)
                    + (bytes.length > MAX_VALUE_BYTES ? "…" : "");
            ObjectNode row = first.addObject().put("line", entry.lineNumber());
            JsonNames.put(row, name);
            row.put("preview", start);
            text.append(CONTROL_CHARACTER.matcher(name + "  " + start).replaceAll("?"))
                    .append('\n');
        }
    }
}
