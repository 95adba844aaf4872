package io.gramme.spring.boot;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Stops an application whose settings cannot take effect. Each line of the message names a setting and its remedy. */
final class InvalidSettingsException extends IllegalArgumentException {
    InvalidSettingsException(String message) {
        super(message);
    }

    InvalidSettingsException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Makes Spring Boot print the message instead of a stack trace. Registered in {@code spring.factories}. */
    static final class Analyzer extends AbstractFailureAnalyzer<InvalidSettingsException> {
        @Override
        protected FailureAnalysis analyze(Throwable failure, InvalidSettingsException cause) {
            return new FailureAnalysis(String.valueOf(cause.getMessage()), null, cause);
        }
    }
}
