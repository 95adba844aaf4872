package io.gramme.node.store.storage.log;

/**
 * A once-durable range of the log that is unreadable. Its frames are lost on this node, and their keys are unknown.
 *
 * @param segment the segment's number
 * @param fromOffset the byte offset at which the range begins
 * @param toOffset the offset at which readable frames resume, or the segment's end
 */
public record LogDamage(int segment, int fromOffset, int toOffset, String reason) {}
