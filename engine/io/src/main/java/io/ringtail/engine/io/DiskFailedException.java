package io.ringtail.engine.io;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/** The operating system could not do what was asked with a file. Says which operation, which file, and why. */
public final class DiskFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient Path file;

    public DiskFailedException(Path file, String operation, IOException cause) {
        super(operation + " " + file + ": " + reason(cause), cause);
        this.file = file;
    }

    public DiskFailedException(Path file, String operation, String reason) {
        super(operation + " " + file + ": " + reason);
        this.file = file;
    }

    public Path file() {
        return file;
    }

    /** The message of a {@link FileSystemException} repeats the path, and for some kinds it has nothing else. */
    static String reason(IOException cause) {
        String reason = switch (cause) {
            case FileSystemException e when e.getReason() != null -> e.getReason();
            case AccessDeniedException _ -> "permission denied";
            case NoSuchFileException _ -> "no such file or directory";
            case FileAlreadyExistsException _ -> "file exists";
            case DirectoryNotEmptyException _ -> "directory not empty";
            case NotDirectoryException _ -> "not a directory";
            case FileSystemException _ -> null;
            default -> cause.getMessage();
        };
        return reason == null || reason.isEmpty() ? cause.getClass().getSimpleName() : reason;
    }
}
