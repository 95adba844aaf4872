package io.gramme.backup.store;

import java.io.IOException;
import java.io.Serial;

/** The store refuses a request, and will do so until an operator corrects the settings, permissions or quota. */
public final class StoreRefusedException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    public StoreRefusedException(String message, Throwable cause) {
        super(message, cause);
    }
}
