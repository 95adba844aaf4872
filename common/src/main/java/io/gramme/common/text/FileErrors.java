package io.gramme.common.text;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;

/**
 * Describes file errors with their cause and, if possible, a remedy. Java's own messages are often only a path,
 * {@code Input length = 1}, or the operating system's error string.
 */
public final class FileErrors {
    /** Maps an operating system error to a message template, in which X is the file and WHO is the user. */
    private static final Map<String, String> TEMPLATES = new LinkedHashMap<>();

    static {
        TEMPLATES.put("No such file or directory", "X does not exist");
        TEMPLATES.put("Permission denied", "X cannot be opened by this user (WHO): permission denied");
        TEMPLATES.put("Operation not permitted", "X cannot be changed by this user (WHO): operation not permitted");
        TEMPLATES.put("Is a directory", "X is a directory, not a file");
        TEMPLATES.put("Not a directory", "X is not a valid path: one of its components is a file, not a directory");
        TEMPLATES.put("No space left on device", "X cannot be written: no space is left on its disk");
        TEMPLATES.put("Disk quota exceeded", "X cannot be written: the disk quota of this user (WHO) is exceeded");
        TEMPLATES.put("Read-only file system", "X cannot be written: its file system is mounted read-only");
        TEMPLATES.put(
                "Too many open files",
                "X cannot be opened: this process has reached its limit of open files and connections;"
                        + " raise ulimit -n");
        TEMPLATES.put("File name too long", "X cannot be created: the name is too long");
        TEMPLATES.put(
                "Input/output error",
                "X cannot be read or written: its disk reports an input/output error, see the system's log (dmesg)");
    }

    private FileErrors() {}

    /** Describes the error. A message that is already descriptive is returned unchanged. */
    public static String describe(IOException error) {
        return describe("the file", error);
    }

    /** @param file the name to use if the exception does not name the file */
    public static String describe(String file, IOException error) {
        if (error instanceof CharacterCodingException) {
            return file + " is not UTF-8 text: save it again as UTF-8";
        }
        if (error instanceof FileSystemException fileError) {
            String name = fileError.getFile() == null ? file : fileError.getFile();
            return describeFileError(name, fileError);
        }
        String message = String.valueOf(error.getMessage());
        if (error instanceof FileNotFoundException && message.endsWith(")")) {
            int reasonStart = message.lastIndexOf(" (");
            return describeReason(
                    message.substring(0, reasonStart), message.substring(reasonStart + 2, message.length() - 1));
        }
        if (error.getCause() instanceof FileSystemException cause && cause.getMessage() != null) {
            return message.replace(cause.getMessage(), describe(file, cause));
        }
        return TEMPLATES.containsKey(message) ? describeReason(file, message) : message;
    }

    /**
     * Returns the exception to throw for an unreadable file that holds a secret. If the file's name may be the secret
     * itself, the exception has neither the name nor a cause, whose message would repeat it.
     */
    public static IOException ofSecretFile(String file, IOException error) {
        return mustHideName(file, error)
                ? new IOException(Redaction.NOT_A_FILE_MESSAGE)
                : new IOException(describe(file, error), error);
    }

    private static boolean mustHideName(String file, IOException error) {
        return error instanceof FileSystemException
                && !(error instanceof AccessDeniedException)
                && Redaction.mayBeSecret(file);
    }

    private static String describeFileError(String file, FileSystemException error) {
        if (error instanceof NoSuchFileException) {
            return file + " does not exist, or its directory does not";
        }
        if (error instanceof AccessDeniedException) {
            return describeReason(file, "Permission denied");
        }
        if (error instanceof NotDirectoryException) {
            return file + " is a file, not a directory";
        }
        if (error instanceof FileAlreadyExistsException) {
            return file + (Files.isRegularFile(Path.of(file)) ? " already exists and is a file" : " already exists");
        }
        if (error instanceof DirectoryNotEmptyException) {
            return file + " is not empty";
        }
        return describeReason(file, error.getReason() == null ? "it cannot be used" : error.getReason());
    }

    private static String describeReason(String file, String reason) {
        String template = TEMPLATES.getOrDefault(reason, "X: " + reason);
        return template.replace("WHO", System.getProperty("user.name", "?"))
                .replaceFirst("X", Matcher.quoteReplacement(file));
    }
}
