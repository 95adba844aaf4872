package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.command.CommandFailure;
import java.util.ArrayList;
import java.util.List;

/** Confirms a change of the setting {@code siblings}, which permanently reduces the siblings that a bucket has. */
final class SiblingLoss {
    private static final int SAMPLE_KEYS = 100;

    private SiblingLoss() {}

    /** Changes settings, and asks for consent if the node requires it. */
    static CliResponse patch(CliContext cli, String bucket, ObjectNode settings) {
        String setting = DocumentSupport.siblingsSetting(settings);
        CliResponse response = send(cli, bucket, settings, cli.yes && !setting.isEmpty());
        if (!response.problemCode().equals(DocumentSupport.CONSENT_REQUIRED)) {
            return response;
        }
        String warning = "siblings=" + setting + " is permanent, and leaves one value of each key with siblings; "
                + describe(cli, bucket) + "; gramme resolve chooses that value";
        ConfirmationPrompt.get(cli, warning, "set it?", "to set it");
        return send(cli, bucket, settings, true);
    }

    private static CliResponse send(CliContext cli, String bucket, ObjectNode settings, boolean consents) {
        return cli.send(CliRequest.json("PATCH", DocumentSupport.settingsPath(bucket, consents), settings));
    }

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
            if (affected.isEmpty() && pager.cursor() == null) {
                return "no key has siblings at present";
            }
        } catch (CommandFailure unreadable) {
            return "the bucket could not be checked for such keys";
        }
        return affected.size() + " of the first " + keys + " keys have siblings"
                + (affected.isEmpty() ? ", but others may" : ", such as " + affected.get(0));
    }
}
