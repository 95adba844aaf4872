package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.command.CommandFailure;
import java.util.ArrayList;
import java.util.List;

/** Confirms a change of the setting {@code siblings}, which permanently reduces the siblings that a bucket has. */
final class SiblingLoss {
    private static final int SAMPLE_KEYS = 100;

    private SiblingLoss() {}

    static void confirm(CliContext cli, String bucket, String setting) {
        String loss = setting.equals("lww") || setting.equals(DocumentSupport.MERGE) ? describe(cli, bucket) : "";
        // Once it is set, the node either keeps the setting or refuses the change.
        if (!loss.isEmpty() && "".equals(DocumentSupport.siblingsSetting(cli, bucket))) {
            String warning = "siblings=" + setting + " is permanent, and leaves one value of each key with siblings; "
                    + loss + "; gramme resolve chooses that value";
            ConfirmationPrompt.getOnTerminal(cli, warning, "set it?", "to set it");
        }
    }

    /** Returns an empty string if the bucket is known to have no siblings. */
    private static String describe(CliContext cli, String bucket) {
        List<String> affected = new ArrayList<>();
        int keys = 0;
        try {
            Pager.Scope scope = ItemsProbe.supportsItems(cli, bucket) ? Pager.Scope.PLAIN_AND_ITEMS : Pager.Scope.PLAIN;
            Pager pager = Pager.ofKeys(cli, bucket, null, true, scope).from(null, SAMPLE_KEYS);
            while (pager.hasNext()) {
                for (JsonNode entry : pager.next()) {
                    keys++;
                    if (entry.path("siblings").size() > 1) {
                        affected.add(PrintableName.ofField(entry, "key"));
                    }
                }
            }
            if (affected.isEmpty() && pager.cursor() == null && pager.isCoverageFull()) {
                return "";
            }
        } catch (CommandFailure unreadable) {
            return "the bucket could not be checked for such keys";
        }
        return affected.size() + " of the first " + keys + " keys have siblings"
                + (affected.isEmpty() ? ", but others may" : ", such as " + affected.get(0));
    }
}
