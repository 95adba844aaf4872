package io.gramme.node.base.runtime;

/** A range of bytes in an open file. */
public record FileRange(Files.ReadFile file, long position, int length) {}
