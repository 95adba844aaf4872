package io.gramme.backup.store.s3;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

class S3FailuresTest {
    @Test
    void doesNotBlameTheCredentialsForAnArchivedObject() {
        AwsErrorDetails details = AwsErrorDetails.builder()
                .errorCode("InvalidObjectState")
                .sdkHttpResponse(SdkHttpResponse.builder().statusCode(403).build())
                .build();
        RuntimeException failure =
                S3Exception.builder().statusCode(403).awsErrorDetails(details).build();

        assertThat(S3Failures.describe(failure, "S3")).contains("is archived").doesNotContain("credentials");
    }
}
