package io.gramme.gossip;

/** A constant whose wire code never changes. */
interface WireEnum {
    /** The wire code, 0 to 255. A code is never reused. */
    int code();
}
