package io.gramme.examples.boot;

import java.io.Serializable;

/** The price of an item. It is serializable so that it can be cached. */
public record Price(String item, int cents) implements Serializable {}
