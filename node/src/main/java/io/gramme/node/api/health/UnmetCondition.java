package io.gramme.node.api.health;

/**
 * A condition that a node must meet before it is ready for clients.
 *
 * @param code identifies the condition for programs; must never change
 * @param text completes the sentence "the node is waiting for", with the remedy if an operator must act
 */
public record UnmetCondition(String code, String text) {}
