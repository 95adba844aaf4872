package io.gramme.cli.verify;

import io.gramme.cli.output.TextTable;
import io.gramme.cli.verify.Verdict.Result;
import io.gramme.history.Finding;
import io.gramme.history.Finding.NotLinearizable;
import io.gramme.history.Finding.Undecided;
import io.gramme.history.HistoryWriter;
import io.gramme.history.Linearizability;
import io.gramme.history.Operation;
import io.gramme.history.StrongAction;
import io.gramme.history.StrongHistory;
import io.gramme.history.StrongModel;
import io.gramme.history.StrongReply;
import java.util.ArrayList;
import java.util.List;

/** Checks a history of strong keys or locks, and describes a violation. */
final class LinearizabilityCheck {
    private LinearizabilityCheck() {}

    static Verdict verdict(StrongHistory history, int maxConfigurations) {
        Finding finding = Linearizability.check(new StrongModel(), history.operations(), maxConfigurations);
        if (finding instanceof NotLinearizable violation) {
            return new Verdict(Result.VIOLATED, violation.key() + " is not linearizable", describe(history, violation));
        }
        if (finding instanceof Undecided undecided) {
            String detail = "the search for a valid order of the operations on "
                    + undecided.furthest().key() + " reached its limit, which suggests a violation; repeat the run with"
                    + " more --keys or a shorter --duration";
            return new Verdict(Result.INCONCLUSIVE, detail, describe(history, undecided.furthest()));
        }
        return Verdict.PASSED;
    }

    private static List<String> describe(StrongHistory history, NotLinearizable violation) {
        List<String> lines = new ArrayList<>();
        if (!violation.explained().isEmpty()) {
            lines.add("The longest valid order ends with:");
            lines.addAll(table(violation.lastExplained()));
        }
        lines.add("None of the operations in flight can come next:");
        lines.addAll(table(violation.stuck()));
        for (Operation<?> operation : violation.stuck()) {
            StrongReply reply = ((StrongAction) operation.action()).reply();
            String value = reply == null ? null : reply.value();
            Operation<?> source = value == null ? null : history.rejectedWrite(violation.key(), value);
            if (source != null) {
                lines.add("The write of " + HistoryWriter.quote(String.valueOf(value)) + " at "
                        + Timeline.seconds(source.start()) + " s was reported as not applied.");
            }
        }
        return lines;
    }

    private static List<String> table(List<? extends Operation<?>> operations) {
        TextTable table = new TextTable("CLIENT", "FROM (S)", "TO (S)", "OPERATION");
        for (Operation<?> operation : operations) {
            String end = operation.isPending() ? "-" : Timeline.seconds(operation.end());
            table.row(operation.client(), Timeline.seconds(operation.start()), end, operation.action());
        }
        return table.text().lines().map(line -> "  " + line).toList();
    }
}
