package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Profiles;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import io.gramme.common.text.Redaction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Manages connection profiles. */
@Command(name = "profile", description = "Manages profiles: named sets of cluster addresses and credentials.")
public final class ProfileCommand {
    private final CliContext cli;

    public ProfileCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this);
    }

    @Command(name = "list", description = "Lists the profiles; * marks the active one.")
    int list() {
        Profiles profiles = Profiles.open();
        ObjectNode document = Json.object();
        ArrayNode entries = document.putArray("profiles");
        TextTable table = new TextTable("PROFILE", "ENDPOINTS", "ADMIN", "TOKEN FILE", "CA");
        for (String name : profiles.names()) {
            boolean isActive = name.equals(profiles.current());
            ObjectNode entry = entries.addObject().put("name", name).put("inUse", isActive);
            Profiles.SETTINGS.forEach(setting -> entry.put(setting, profiles.setting(name, setting)));
            table.row(
                    isActive ? name + " *" : name,
                    formatSetting(profiles, name, "endpoints"),
                    formatSetting(profiles, name, "admin"),
                    formatSetting(profiles, name, "token-file"),
                    formatSetting(profiles, name, "ca"));
        }
        cli.console().document(document, table::text);
        if (entries.isEmpty()) {
            cli.console().suggestNext("gramme profile set NAME endpoints=URL,URL");
        }
        return ExitCodes.OK;
    }

    private static String formatSetting(Profiles profiles, String name, String setting) {
        String value = profiles.setting(name, setting);
        return value == null ? "-" : value;
    }

    @Command(name = "use", description = "Activates a profile; - deactivates the current one.")
    int use(@Parameters(paramLabel = "NAME", description = "The profile.") String name) {
        Profiles profiles = Profiles.open();
        profiles.use(name.equals("-") ? null : profiles.select(name).orElse(null));
        profiles.save();
        cli.console().reportSuccess(name.equals("-") ? "no profile is active" : "profile " + name + " is now active");
        warnIfOverridden(cli, name);
        return ExitCodes.OK;
    }

    /** Warns if an environment variable sends commands elsewhere than the profile that was just activated. */
    static void warnIfOverridden(CliContext cli, String name) {
        for (String variable : List.of("GRAMME_PROFILE", "GRAMME_ENDPOINTS")) {
            String value = CliDirectory.firstNonBlank(System.getenv(variable));
            if (value != null && !value.equals(name)) {
                cli.console().warn(variable + "=" + value + " takes precedence over the active profile; unset it");
            }
        }
    }

    @Command(name = "set", description = "Creates or changes a profile; an empty VALUE removes a setting.")
    int set(
            @Parameters(index = "0", paramLabel = "NAME", description = "The profile.") String name,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "SETTING=VALUE",
                            description = "endpoints, admin, token-file, ca, cert or key.")
                    List<String> settings) {
        if (!name.matches("[A-Za-z0-9_-]+") || name.equals("-")) {
            throw CommandFailure.usage("invalid profile name; use only letters, digits, - and _");
        }
        Profiles profiles = Profiles.open();
        for (String setting : settings) {
            int equalsIndex = setting.indexOf('=');
            String key = equalsIndex < 0 ? setting : setting.substring(0, equalsIndex);
            if (equalsIndex < 0 || !Profiles.SETTINGS.contains(key)) {
                throw CommandFailure.usage("'" + key
                        + "' is not a profile setting; use endpoints=, admin=, token-file=, ca=, cert= or key=");
            }
            String value = setting.substring(equalsIndex + 1);
            if (key.equals("endpoints") && !value.isEmpty()) {
                List.of(value.split(",", -1)).forEach(TargetCluster::parseAddress);
            }
            if (key.equals("admin") && !value.isEmpty()) {
                TargetCluster.parseAddress(value);
            }
            profiles.set(name, key, withoutSecrets(key, value));
            String file = key.equals("endpoints") || key.equals("admin") ? null : profiles.setting(name, key);
            if (file != null && !Files.exists(Path.of(file))) {
                cli.console()
                        .warn("the file given as " + key + " does not exist; the profile cannot be used until it does");
            }
        }
        if (!profiles.names().contains(name)) {
            throw CommandFailure.usage("profile " + name + " would have no settings", "gramme profile delete " + name);
        }
        profiles.save();
        cli.console().reportSuccess("saved profile " + name);
        if (!name.equals(profiles.current())) {
            cli.console().suggestNext("gramme profile use " + name);
        }
        return ExitCodes.OK;
    }

    /** Profiles are listed and not kept private, so they hold neither a secret nor the password of a URL. */
    private static String withoutSecrets(String key, String value) {
        if (key.equals("endpoints") || key.equals("admin")) {
            return value.replaceAll("[^,/]*@", "");
        }
        if (Redaction.mayBeSecret(value) && !Files.exists(Path.of(value))) {
            throw CommandFailure.usage(key + ": " + Redaction.NOT_A_FILE_MESSAGE);
        }
        return value;
    }

    @Command(name = "delete", description = "Deletes a profile.")
    int delete(@Parameters(paramLabel = "NAME", description = "The profile.") String name) {
        Profiles profiles = Profiles.open();
        profiles.select(name);
        profiles.delete(name);
        profiles.save();
        cli.console().reportSuccess("deleted profile " + name);
        return ExitCodes.OK;
    }
}
