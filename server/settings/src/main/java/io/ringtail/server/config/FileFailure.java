package io.ringtail.server.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Why a file could not be used, in words that follow the path an operator gave. Pure. */
public final class FileFailure {
    private FileFailure() {}

    public static String reason(IOException failure) {
        return switch (failure) {
            case NoSuchFileException e -> "no such file or directory";
            case AccessDeniedException e -> "permission denied";
            case FileAlreadyExistsException e when e.getReason() == null -> "file exists";
            case DirectoryNotEmptyException e -> "directory not empty";
            case NotDirectoryException e -> "not a directory";
            case FileSystemException e when e.getReason() != null -> e.getReason();
            case FileSystemException e -> e.getClass().getSimpleName();
            default -> failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        };
    }

    /** The message of any failure. The JDK gives some failures of files only the path, so this adds their reason. */
    public static String message(Throwable failure) {
        return switch (failure) {
            case UncheckedIOException e when e.getCause() instanceof FileSystemException cause -> message(cause);
            case FileSystemException e when e.getReason() == null -> e.getMessage() + ": " + reason(e);
            default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
        };
    }
}
