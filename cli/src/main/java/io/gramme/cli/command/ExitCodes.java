package io.gramme.cli.command;

/** The CLI's exit codes. */
public final class ExitCodes {
    public static final int OK = 0;
    public static final int ERROR = 1;
    public static final int USAGE = 2;
    public static final int NOT_FOUND = 3;
    /** The key has several siblings, or there was a conflict or a failed precondition. */
    public static final int CONFLICT = 4;
    /** No node responded, or too few replicas did. */
    public static final int UNAVAILABLE = 5;
    /** The request timed out; a write may or may not have been applied. */
    public static final int TIMEOUT = 6;

    public static final int AUTH = 7;
    /** {@code tail} cannot continue from its cursor without a gap. */
    public static final int CURSOR_TOO_OLD = 8;

    /** The bucket is full, closed, dropped or protected, so neither a retry nor another token helps. */
    public static final int BUCKET_REFUSED = 9;

    public static final int UNHEALTHY = 10;
    /** {@code verify} found that a guarantee was violated. */
    public static final int VIOLATED = 11;
    /** {@code verify} could neither confirm nor refute the guarantees. */
    public static final int INCONCLUSIVE = 12;
    /** {@code lock run} did not start its command, because the lock is held. */
    public static final int LOCK_HELD = 75;
    /** {@code lock run} lost its lease while the command ran. */
    public static final int LOCK_LOST = 76;
    /** {@code lock run} could not start its command. A shell reports this code for an unknown command. */
    public static final int CANNOT_RUN = 127;
    /** The reader closed stdout. This is the code that a shell reports for SIGPIPE. */
    public static final int BROKEN_PIPE = 141;

    /** The HTTP status Not Found; not an exit code. */
    public static final int HTTP_NOT_FOUND = 404;

    private ExitCodes() {}

    /** Maps an error response to an exit code, given its status and its problem type or that type's URI. */
    public static int ofProblem(int status, String type) {
        return switch (type.substring(type.lastIndexOf('/') + 1)) {
            case "quota-exceeded", "bucket-closed", "bucket-dropped", "bucket-protected" -> BUCKET_REFUSED;
            default -> ofStatus(status);
        };
    }

    /** Maps an HTTP status to an exit code. */
    public static int ofStatus(int status) {
        return switch (status) {
            case 401, 403 -> AUTH;
            case 404 -> NOT_FOUND;
            case 409, 412, 428, 300 -> CONFLICT;
            case 503, 507 -> UNAVAILABLE;
            case 408, 504 -> TIMEOUT;
            default -> status < 400 ? OK : ERROR;
        };
    }
}
