package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.util.Locale;

/**
 * The result of one {@code gramme doctor} check.
 *
 * @param check the check's short name
 * @param detail the observation, with figures
 * @param advice the remedy; empty if the check passed
 */
public record Finding(String check, Verdict verdict, String detail, String advice) {
    /** The severity of a finding. */
    public enum Verdict {
        OK,
        WARN,
        FAIL;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Finding ok(String check, String detail) {
        return new Finding(check, Verdict.OK, detail, "");
    }

    static Finding warn(String check, String detail, String advice) {
        return new Finding(check, Verdict.WARN, detail, advice);
    }

    static Finding fail(String check, String detail, String advice) {
        return new Finding(check, Verdict.FAIL, detail, advice);
    }

    ObjectNode document() {
        return Json.object()
                .put("check", check)
                .put("verdict", verdict.text())
                .put("detail", detail)
                .put("advice", advice);
    }
}
