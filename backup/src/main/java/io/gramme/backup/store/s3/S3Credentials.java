package io.gramme.backup.store.s3;

import io.gramme.backup.store.S3Settings;
import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;

/** Finds credentials only where the user has pointed. Its messages never quote a secret. */
final class S3Credentials {
    private static final Pattern SECTION = Pattern.compile("\\[\\s*(?:profile\\s+)?(.*?)\\s*].*");
    private static final Pattern SETTING =
            Pattern.compile("(?:export\\s+)?(\\w+)\\s*=\\s*([\"']?)(.*?)\\2(?:\\s+[#;].*)?");

    private S3Credentials() {}

    /** Returns the provider. It reads a file for each request, so that a running agent follows a rotation. */
    static AwsCredentialsProvider provider(S3Settings settings) {
        Path file = settings.credentialsFile();
        if (file == null && settings.awsRoles()) {
            return DefaultCredentialsProvider.builder().build();
        }
        AwsCredentialsProvider provider = file != null
                ? () -> read(file, settings.variable("AWS_PROFILE", "default"))
                : () -> credentials(
                        name -> settings.variable(name, ""),
                        "it needs credentials; give --s3-credentials FILE, set AWS_ACCESS_KEY_ID and"
                                + " AWS_SECRET_ACCESS_KEY, or give --aws-roles");
        provider.resolveCredentials();
        return provider;
    }

    /** Reads AWS's INI format or lines of variables. A file with a single profile may give it any name. */
    private static AwsCredentials read(Path file, String profile) {
        Map<String, Map<String, String>> profiles = new HashMap<>();
        String current = profile;
        for (String line : text(file).lines().toList()) {
            Matcher section = SECTION.matcher(line.strip());
            Matcher setting = SETTING.matcher(line.strip());
            if (section.matches()) {
                current = section.group(1);
            } else if (setting.matches()) {
                profiles.computeIfAbsent(current, name -> new HashMap<>())
                        .put(setting.group(1).toUpperCase(Locale.ROOT), setting.group(3));
            }
        }
        Map<String, String> values = profiles.size() == 1 && profile.equals("default")
                ? profiles.values().iterator().next()
                : profiles.getOrDefault(profile, Map.of());
        return credentials(
                name -> values.getOrDefault(name, ""),
                file + " must have the lines AWS_ACCESS_KEY_ID=... and AWS_SECRET_ACCESS_KEY=..., alone or in the"
                        + " profile [" + profile + "]; AWS_PROFILE selects another profile");
    }

    private static String text(Path file) {
        try {
            return TextDecoding.decode(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the credentials: "
                    + FileErrors.ofSecretFile(file.toString(), e).getMessage());
        }
    }

    private static AwsCredentials credentials(UnaryOperator<String> values, String ifAbsent) {
        String id = values.apply("AWS_ACCESS_KEY_ID");
        String secret = values.apply("AWS_SECRET_ACCESS_KEY");
        String session = values.apply("AWS_SESSION_TOKEN");
        if (id.isEmpty() || secret.isEmpty()) {
            throw new IllegalArgumentException(ifAbsent);
        }
        return session.isEmpty()
                ? AwsBasicCredentials.create(id, secret)
                : AwsSessionCredentials.create(id, secret, session);
    }
}
