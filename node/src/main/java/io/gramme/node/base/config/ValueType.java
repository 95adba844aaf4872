package io.gramme.node.base.config;

import java.util.function.Function;

/**
 * The parser for one type of setting.
 *
 * @param expected the allowed values with unit and range, worded to follow "must be"
 * @param parser parses the text, or throws an {@link IllegalArgumentException} whose optional message adds detail to
 *     {@code expected}
 */
record ValueType<T>(String expected, Function<String, T> parser) {
    /** The exception for an invalid value. */
    static IllegalArgumentException invalid(String detail) {
        return new IllegalArgumentException(detail);
    }
}
