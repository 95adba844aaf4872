package io.gramme.cli.verify;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import io.gramme.cli.verify.Verdict.Result;
import java.util.List;

/** The result of a run, for people and for scripts. */
record VerifyReport(String bucket, List<Check> checks) {
    record Check(String name, Verdict verdict, OperationCounts counts) {}

    Result result() {
        return checks.stream()
                .map(Check::verdict)
                .reduce(Verdict.PASSED, Verdict::worst)
                .result();
    }

    int exitCode() {
        return switch (result()) {
            case PASSED, SKIPPED -> ExitCodes.OK;
            case INCONCLUSIVE -> ExitCodes.INCONCLUSIVE;
            case VIOLATED -> ExitCodes.VIOLATED;
        };
    }

    ObjectNode toJson() {
        ObjectNode document = Json.object().put("result", result().toString()).put("bucket", bucket);
        ArrayNode rows = document.putArray("checks");
        for (Check check : checks) {
            rows.addObject()
                    .put("name", check.name())
                    .put("result", check.verdict().result().toString())
                    .put("completed", check.counts().completed())
                    .put("failed", check.counts().failed())
                    .put("unknown", check.counts().unknownOutcomes())
                    .put("detail", check.verdict().detail())
                    .put("counterexample", String.join("\n", check.verdict().counterexample()));
        }
        return document;
    }

    String text() {
        TextTable table = new TextTable("CHECK", "RESULT", "COMPLETED", "FAILED", "UNKNOWN");
        StringBuilder details = new StringBuilder();
        for (Check check : checks) {
            Verdict verdict = check.verdict();
            OperationCounts counts = check.counts();
            table.row(check.name(), verdict.result(), counts.completed(), counts.failed(), counts.unknownOutcomes());
            if (!verdict.detail().isEmpty()) {
                details.append('\n').append(check.name()).append(": ").append(verdict.detail());
                verdict.counterexample().forEach(line -> details.append("\n  ").append(line));
                details.append('\n');
            }
        }
        return table.text() + details + "\nresult: " + result() + "\n";
    }
}
