package io.gramme.node.transport;

/** A handler's response to a request. */
public non-sealed interface Reply extends Message, Outcome {}
