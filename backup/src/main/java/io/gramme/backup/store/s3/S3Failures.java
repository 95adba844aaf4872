package io.gramme.backup.store.s3;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Describes the SDK's failures for an operator: the cause, the remedy and the service's own words. */
final class S3Failures {
    static final String NOT_S3 = "the response is not from an S3 service; check --s3-endpoint";

    private static final Set<Integer> TRANSIENT_CLIENT_STATUSES = Set.of(408, 409, 429);
    /** Faults of the network, which the service reports with 400. */
    private static final Set<String> TRANSIENT_CODES = Set.of("RequestTimeout", "BadDigest", "IncompleteBody");

    private S3Failures() {}

    /** The error code of the service's response, or an empty string. */
    static String code(RuntimeException failure) {
        return failure instanceof S3Exception response && response.awsErrorDetails() != null
                ? Objects.requireNonNullElse(response.awsErrorDetails().errorCode(), "")
                : "";
    }

    /** Whether a connection failed, other than by a timeout. */
    static boolean isBrokenConnection(RuntimeException failure) {
        return failure instanceof SdkClientException
                && failure.getCause() instanceof IOException cause
                && !(cause instanceof SocketTimeoutException);
    }

    /** Whether the service has refused the request, and would refuse a retry too. */
    static boolean isPermanent(RuntimeException failure) {
        return failure instanceof S3Exception response
                && (response.statusCode() / 100 == 3
                        || response.statusCode() / 100 == 4
                        || response.statusCode() == 507)
                && !TRANSIENT_CLIENT_STATUSES.contains(response.statusCode())
                && !TRANSIENT_CODES.contains(code(failure));
    }

    static String describe(RuntimeException failure, String service) {
        if (failure instanceof S3Exception response && response.awsErrorDetails() != null) {
            AwsErrorDetails details = response.awsErrorDetails();
            String words = (response.statusCode() + " " + code(failure)).strip()
                    + (details.errorMessage() == null ? "" : ": " + details.errorMessage());
            return cause(response) + " (" + words.substring(0, Math.min(300, words.length())) + ")";
        }
        Throwable root = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            root = cause;
            if (cause instanceof ApiCallTimeoutException || cause instanceof SocketTimeoutException) {
                return service + " did not respond in time; check the service and the network";
            } else if (cause instanceof UnknownHostException) {
                return "the host name of " + service + " is unknown; check --s3-endpoint and --s3-region";
            } else if (cause instanceof CertificateException || cause.getCause() instanceof CertPathBuilderException) {
                return "the certificate of " + service + " is not trusted (" + cause.getMessage()
                        + "); for a private certificate authority, set AWS_CA_BUNDLE to its PEM file";
            }
        }
        return root instanceof IOException
                ? "cannot reach " + service + " (" + root.getMessage() + "); check --s3-endpoint and the network"
                : String.valueOf(failure.getMessage());
    }

    private static String cause(S3Exception response) {
        String region = response.awsErrorDetails()
                .sdkHttpResponse()
                .firstMatchingHeader("x-amz-bucket-region")
                .orElse("with the bucket's region");
        return switch (code(response)) {
            case "NoSuchBucket" -> "the bucket does not exist; create it, or correct the location";
            case "InvalidAccessKeyId" -> "the access key is unknown; check the credentials";
            case "SignatureDoesNotMatch" -> "the secret key is wrong; check the credentials";
            case "ExpiredToken", "InvalidToken" -> "the session token is invalid or has expired; renew the credentials";
            case "AuthorizationHeaderMalformed", "PermanentRedirect", "IllegalLocationConstraintException" ->
                "the region is wrong; give --s3-region " + region;
            case "RequestTimeTooSkewed" -> "this machine's clock differs too much from the service's; correct it";
            case "QuotaExceeded", "XMinioAdminBucketQuotaExceeded", "XMinioStorageFull" ->
                "the store is full; raise its quota, or shorten --keep";
            default ->
                switch (response.statusCode()) {
                    case 401, 403 -> "access is denied; check the credentials, their permissions and the quota";
                    case 507 -> "the store is full; raise its quota, or shorten --keep";
                    default ->
                        code(response).isEmpty() && response.statusCode() < 500
                                ? NOT_S3
                                : "the service reports an error";
                };
        };
    }
}
