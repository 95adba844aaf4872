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
    private static final Map<String, String> MEANINGS = new LinkedHashMap<>();

    static {
        MEANINGS.put("No such file or directory", "X does not exist");
        MEANINGS.put("Permission denied", "X cannot be opened by this user (WHO): permission denied");
        MEANINGS.put("Operation not permitted", "X cannot be changed by this user (WHO): operation not permitted");
        MEANINGS.put("Is a directory", "X is a directory, not a file");
        MEANINGS.put("Not a directory", "X is not a valid path: one of its components is a file, not a directory");
        MEANINGS.put("No space left on device", "X cannot be written: no space is left on its disk");
        MEANINGS.put("Disk quota exceeded", "X cannot be written: the disk quota of this user (WHO) is exceeded");
        MEANINGS.put("Read-only file system", "X cannot be written: its file system is mounted read-only");
        MEANINGS.put(
                "Too many open files",
                "X cannot be opened: this process has reached its limit of open files and connections;"
                        + " raise ulimit -n");
        MEANINGS.put("File name too long", "X cannot be created: the name is too long");
        MEANINGS.put(
                "Input/output error",
                "X cannot be read or written: its disk reports an input/output error, see the system's log (dmesg)");
    }

    private FileErrors() {}

    /** Describes the error. A message that is already descriptive is returned unchanged. */
    public static String describe(IOException fault) {
        return describe("the file", fault);
    }

    /** @param file the name to use if the exception does not name the file */
    public static String describe(String file, IOException fault) {
        if (fault instanceof CharacterCodingException) {
            return file + " is not UTF-8 text: save it again as UTF-8";
        }
        if (fault instanceof FileSystemException ofFile) {
            String name = ofFile.getFile() == null ? file : ofFile.getFile();
            return ofFile(name, ofFile);
        }
        String message = String.valueOf(fault.getMessage());
        if (fault instanceof FileNotFoundException && message.endsWith(")")) {
            int open = message.lastIndexOf(" (");
            return meaning(message.substring(0, open), message.substring(open + 2, message.length() - 1));
        }
        if (fault.getCause() instanceof FileSystemException cause && cause.getMessage() != null) {
            return message.replace(cause.getMessage(), describe(file, cause));
        }
        return MEANINGS.containsKey(message) ? meaning(file, message) : message;
    }

    /**
     * Returns the exception to throw for an unreadable file that holds a secret. If the file's name may be the secret
     * itself, the exception has neither the name nor a cause, whose message would repeat it.
     */
    public static IOException ofSecretFile(String file, IOException fault) {
        return hidesName(file, fault)
                ? new IOException(Redaction.NOT_A_FILE)
                : new IOException(describe(file, fault), fault);
    }

    private static boolean hidesName(String file, IOException fault) {
        return fault instanceof FileSystemException
                && !(fault instanceof AccessDeniedException)
                && Redaction.mayBeSecret(file);
    }

    private static String ofFile(String file, FileSystemException fault) {
        if (fault instanceof NoSuchFileException) {
            return file + " does not exist, or its directory does not";
        }
        if (fault instanceof AccessDeniedException) {
            return meaning(file, "Permission denied");
        }
        if (fault instanceof NotDirectoryException) {
            return file + " is a file, not a directory";
        }
        if (fault instanceof FileAlreadyExistsException) {
            return file + (Files.isRegularFile(Path.of(file)) ? " already exists and is a file" : " already exists");
        }
        if (fault instanceof DirectoryNotEmptyException) {
            return file + " is not empty";
        }
        return meaning(file, fault.getReason() == null ? "it cannot be used" : fault.getReason());
    }

    private static String meaning(String file, String reason) {
        String meaning = MEANINGS.getOrDefault(reason, "X: " + reason);
        return meaning.replace("WHO", System.getProperty("user.name", "?"))
                .replaceFirst("X", Matcher.quoteReplacement(file));
    }
}
