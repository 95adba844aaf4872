package io.gramme.backup.store;

import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How to reach an S3-compatible service. A directory ignores these settings.
 *
 * @param endpoint the service's URL, or {@code null} for AWS
 * @param region defaults to {@code AWS_REGION}, then {@code AWS_DEFAULT_REGION}, then {@code us-east-1}
 * @param credentialsFile takes precedence over roles and the environment
 * @param awsRoles whether credentials may come from the role of the instance, task or service account
 * @param virtualHost whether the bucket is a part of the endpoint's host name, as it is for AWS, instead of the path
 * @param environment the process's variables
 */
public record S3Settings(
        @Nullable URI endpoint,
        @Nullable String region,
        @Nullable Path credentialsFile,
        boolean awsRoles,
        boolean virtualHost,
        Map<String, String> environment) {

    public S3Settings {
        environment = Map.copyOf(environment);
    }

    /** Settings that put the bucket into the path of an endpoint. */
    public S3Settings(
            @Nullable URI endpoint,
            @Nullable String region,
            @Nullable Path credentialsFile,
            boolean awsRoles,
            Map<String, String> environment) {
        this(endpoint, region, credentialsFile, awsRoles, false, environment);
    }

    /** Returns a variable without surrounding white space, or {@code fallback} if it is unset or blank. */
    public String variable(String name, String fallback) {
        String value = environment.getOrDefault(name, "").strip();
        return value.isEmpty() ? fallback : value;
    }

    /** Omits the environment, which holds secrets. */
    @Override
    public String toString() {
        return "S3Settings[region=" + region + ", credentialsFile=" + credentialsFile + ", awsRoles=" + awsRoles + "]";
    }
}
