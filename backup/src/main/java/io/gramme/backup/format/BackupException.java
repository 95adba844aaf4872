package io.gramme.backup.format;

import java.io.IOException;
import java.io.Serial;

/** A refusal that a retry cannot cure, unlike a failure of the store. Its message is meant for the user. */
public class BackupException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    public BackupException(String message) {
        super(message);
    }
}
