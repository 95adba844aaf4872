package io.gramme.backup.store.s3;

import java.io.IOException;
import java.io.Serial;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Describes the SDK's failures for an operator: the cause, the remedy and the service's own words. */
final class S3Failures {
    static final String NOT_S3 = "the response is not from an S3 service; check --s3-endpoint";

    private static final Set<Integer> TRANSIENT_CLIENT_STATUSES = Set.of(408, 429);
    /** Faults of the network, which the service reports with 400, and concurrent requests, which it reports with 409. */
    private static final Set<String> TRANSIENT_CODES =
            Set.of("RequestTimeout", "BadDigest", "IncompleteBody", "OperationAborted", "ConditionalRequestConflict");

    /** A response that lacks some of its bytes. */
    static final class CutResponse extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        CutResponse(String detail, @Nullable IOException cause) {
            super("the response broke off (" + detail + "); check the service and the network", cause);
        }
    }

    /** A page of a list that is not the last one, and does not lead to the next. */
    static final class TruncatedList extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        TruncatedList() {
            super("the service truncated the list without a new continuation token; use a service or an endpoint that"
                    + " supports ListObjectsV2");
        }
    }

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
        if (!(failure instanceof S3Exception response)) {
            return failure instanceof TruncatedList;
        }
        int status = response.statusCode();
        return (status / 100 == 3 || status / 100 == 4 || status == 507)
                && !TRANSIENT_CLIENT_STATUSES.contains(status)
                && !TRANSIENT_CODES.contains(code(failure))
                && !response.isThrottlingException();
    }

    /** Whether an error response lacks the service's code: it is a gateway's, another server's, or incomplete. */
    static boolean lacksCode(RuntimeException failure) {
        return failure instanceof S3Exception && code(failure).isEmpty();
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
        return root instanceof IOException && !(failure instanceof CutResponse)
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
            case "VirtualHostDomainRequired", "SecondLevelDomainForbidden", "PathStyleDomainForbidden" ->
                "the service needs the bucket in the host name; give --s3-virtual-host";
            case "RetentionPolicyNotMet", "ObjectLockedByBucketPolicy", "FileImmutable" ->
                "the bucket's retention policy protects the object";
            case "InvalidObjectState" ->
                "the object is archived; restore it from its storage class, and remove the lifecycle rule";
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
