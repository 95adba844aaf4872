package io.gramme.node.base.config;

/** A setting's unparsed value and its origin. */
record RawValue(String text, String origin) {}
