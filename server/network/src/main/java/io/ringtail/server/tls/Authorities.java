package io.ringtail.server.tls;

import io.ringtail.server.config.FileFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The trusted certificates of some files and directories. Immutable.
 *
 * <p>In a directory OpenSSL trusts only the names that {@code openssl rehash} makes, such as {@code 3f2a9c01.0}, so a
 * certificate is switched off by removing or renaming its link. A directory without a trace of such names was not made
 * for OpenSSL. There the files count that {@code openssl rehash} would link.
 *
 * @param skipped the files of directories that were left out, each with the reason
 */
public record Authorities(List<X509Certificate> certificates, List<String> skipped) {
    private static final Pattern HASHED = Pattern.compile("[0-9a-f]{8}\\.\\d+");
    private static final Pattern PLAIN = Pattern.compile("[^.].*\\.(?i:pem|crt|cer)");

    /**
     * Waits for the disk.
     *
     * @throws IOException if a place cannot be read, or if none of them has a certificate
     */
    public static Authorities read(List<Path> places) throws IOException {
        Authorities found = new Authorities(new ArrayList<>(), new ArrayList<>());
        for (Path place : places) {
            if (Files.isDirectory(place)) {
                found.addDirectory(place);
            } else {
                found.certificates.addAll(PemFiles.certificates(place));
            }
        }
        if (found.certificates.isEmpty()) {
            throw new IOException("no authority is trusted in " + places.getFirst()
                    + (found.skipped.isEmpty() ? ", which has no files" : ": " + String.join("; ", found.skipped)));
        }
        return new Authorities(found.certificates.stream().distinct().toList(), List.copyOf(found.skipped));
    }

    private void addDirectory(Path directory) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(file -> !Files.isDirectory(file)).sorted().toList();
        } catch (IOException e) {
            throw new IOException("cannot read " + directory + ": " + FileFailure.reason(e), e);
        } catch (UncheckedIOException e) {
            throw new IOException("cannot read " + directory + ": " + e.getMessage(), e);
        }
        boolean isHashed =
                files.stream().anyMatch(file -> HASHED.matcher(name(file)).find());
        List<Path> others = new ArrayList<>();
        for (Path file : files) {
            if (!(isHashed ? HASHED : PLAIN).matcher(name(file)).matches()) {
                others.add(file);
            } else if (!Files.isRegularFile(file)) {
                skipped.add(file + " leads to no file");
            } else {
                try {
                    certificates.addAll(PemFiles.certificates(file));
                } catch (IOException e) {
                    // One bad file must not keep the removal of another from taking effect.
                    skipped.add(String.valueOf(e.getMessage()));
                }
            }
        }
        List<String> names = others.stream()
                .filter(file -> !isHashed || !isTrustedByLink(file))
                .map(Authorities::name)
                .toList();
        if (!names.isEmpty()) {
            skipped.add(String.join(", ", names) + " in " + directory
                    + (isHashed
                            ? ", where only the links of 'openssl rehash' count"
                            : ", where only *.pem, *.crt and *.cer count"));
        }
    }

    private boolean isTrustedByLink(Path file) {
        try {
            return Files.isRegularFile(file) && certificates.containsAll(PemFiles.certificates(file));
        } catch (IOException e) {
            // It has no certificates, and is named among the skipped files.
            return false;
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
