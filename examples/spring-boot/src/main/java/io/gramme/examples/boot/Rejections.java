package io.gramme.examples.boot;

import io.gramme.client.Failure;
import io.gramme.client.InvalidRequestException;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Reports a request that the cluster has rejected, such as one with a damaged cursor or for a full basket. */
@RestControllerAdvice
class Rejections {
    @ExceptionHandler
    ProblemDetail rejected(InvalidRequestException rejection) {
        Failure failure = rejection.failure();
        return ProblemDetail.forStatusAndDetail(HttpStatusCode.valueOf(failure.status()), failure.detail());
    }
}
