package io.gramme.node.base.runtime.sim;

import java.io.IOException;

/** A failure that a test has planned, as opposed to one that the code under test has caused. */
public final class InjectedFault extends IOException {
    InjectedFault(String message) {
        super(message);
    }
}
