package io.gramme.backup.format;

import java.io.Serial;

/** An object of a backup is missing, or does not have the content with which it was written. */
public final class DamagedObjectException extends BackupException {
    @Serial
    private static final long serialVersionUID = 1;

    private final String object;
    private final String fault;

    /** @param fault completes a sentence that begins with the name, such as "is missing" */
    public DamagedObjectException(String object, String fault) {
        super(object + " " + fault);
        this.object = object;
        this.fault = fault;
    }

    public String object() {
        return object;
    }

    public String fault() {
        return fault;
    }
}
