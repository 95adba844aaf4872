package io.gramme.cli.verify;

import io.gramme.cli.output.TextTable;
import io.gramme.cli.verify.Verdict.Result;
import io.gramme.history.CheckResult;
import io.gramme.history.CheckResult.NotLinearizable;
import io.gramme.history.CheckResult.Undecided;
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

    static Verdict check(StrongHistory history, int maxConfigurations) {
        CheckResult result = Linearizability.check(new StrongModel(), history.operations(), maxConfigurations);
        if (result instanceof NotLinearizable violation) {
            return new Verdict(Result.VIOLATED, violation.key() + " is not linearizable", describe(history, violation));
        }
        if (result instanceof Undecided undecided) {
            String detail = "the search for a valid order of the operations on "
                    + undecided.furthest().key() + " reached its limit, which suggests a violation; repeat the run with"
                    + " more --keys or a shorter --duration";
            return new Verdict(Result.INCONCLUSIVE, detail, describe(history, undecided.furthest()));
        }
        return Verdict.PASSED;
    }

    private static List<String> describe(StrongHistory history, NotLinearizable violation) {
        List<String> lines = new ArrayList<>();
        if (!violation.longestOrder().isEmpty()) {
            lines.add("The longest valid order ends with:");
            lines.addAll(table(violation.longestOrderTail()));
        }
        lines.add("None of the operations in flight can come next:");
        lines.addAll(table(violation.unexplained()));
        for (Operation<?> operation : violation.unexplained()) {
            StrongReply reply = ((StrongAction) operation.action()).reply();
            String value = reply == null ? null : reply.value();
            Operation<?> rejectedWrite = value == null ? null : history.rejectedWrite(violation.key(), value);
            if (rejectedWrite != null) {
                lines.add("The write of " + HistoryWriter.quote(String.valueOf(value)) + " at "
                        + RunClock.formatSeconds(rejectedWrite.start()) + " s was reported as not applied.");
            }
        }
        return lines;
    }

    private static List<String> table(List<? extends Operation<?>> operations) {
        TextTable table = new TextTable("CLIENT", "FROM (S)", "TO (S)", "OPERATION");
        for (Operation<?> operation : operations) {
            String end = operation.isPending() ? "-" : RunClock.formatSeconds(operation.end());
            table.row(operation.client(), RunClock.formatSeconds(operation.start()), end, operation.action());
        }
        return table.text().lines().map(line -> "  " + line).toList();
    }
}
