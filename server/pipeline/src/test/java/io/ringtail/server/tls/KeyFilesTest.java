package io.ringtail.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys, chains and directories of authorities, as OpenSSL writes them. */
class KeyFilesTest {
    private final Path directory;
    private final Fixtures files;

    KeyFilesTest(@TempDir Path directory) {
        this.directory = directory;
        files = new Fixtures(directory);
    }

    private CertifiedKey read(String chain, String key, String password) throws IOException {
        return CertifiedKey.read(files.file(chain), files.file(key), password, "the-setting");
    }

    private static List<String> names(List<X509Certificate> certificates) {
        return certificates.stream()
                .map(each -> each.getSubjectX500Principal().getName())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "request, request.pem",
        "rsa, rsa-traditional-des3.key",
        "p521, p521-traditional-aes256.key",
        "ed25519, ed25519-aes128-sha1.key",
        "ed25519, ed25519-aes192-sha512.key",
        "ed25519, ed25519-aes256.key",
        "ed25519, ed25519-pkcs12.key"
    })
    void anEncryptedKeyIsReadWithItsPassword(String name, String key) throws IOException {
        assertThat(names(read(name + ".pem", key, Fixtures.PASSWORD).chain())).containsExactly("CN=" + name);
        assertThatIOException()
                .isThrownBy(() -> read(name + ".pem", key, "wrong"))
                .withMessageContaining("the password of the-setting is wrong");
        assertThatIOException()
                .isThrownBy(() -> read(name + ".pem", key, ""))
                .withMessageContaining("is encrypted: give its password by the-setting");
    }

    @Test
    void aKeyOfSec1IsRead() throws IOException {
        assertThat(names(read("p521.pem", "p521-sec1.key", "").chain())).containsExactly("CN=p521");
    }

    @ParameterizedTest
    @CsvSource({
        "ed25519.pem, ed25519-scrypt.key, is encrypted with scrypt",
        "secp256k1.pem, secp256k1.pem, is on another curve",
        "rsa.pem, p521.pem, which is for another RSA key",
        "ed448.pem, ed25519.pem, does not fit the certificate",
        "pss.pem, rsa.pem, does not fit the certificate",
        "rsa.pem, ca.crt, has no private key"
    })
    void aRefusalNamesItsCause(String chain, String key, String cause) {
        assertThatIOException()
                .isThrownBy(() -> read(chain, key, Fixtures.PASSWORD))
                .withMessageContaining(cause);
    }

    @Test
    void aKeyThatIsCutAnywhereIsCalledDamaged() throws IOException {
        byte[] whole = read("p521.pem", "p521.pem", "").key().getEncoded();
        for (int size = 0; size < whole.length; size++) {
            Path file = Files.writeString(
                    directory.resolve("cut"), SelfSigned.pem("PRIVATE KEY", Arrays.copyOf(whole, size)));
            assertThatIOException().isThrownBy(() -> PemFiles.key(file, "", "")).withMessageContaining("is damaged");
        }
    }

    @Test
    void aChainIsPutInOrder() throws IOException {
        assertThat(names(read("shuffled.pem", "shuffled.pem", "").chain()))
                .containsExactly("CN=deep", "CN=lower", "CN=upper", "CN=ca");
    }

    private Authorities authorities() throws IOException {
        return Authorities.read(List.of(directory));
    }

    @ParameterizedTest
    @CsvSource({"other.crt.disabled", "other.crt~", "other.pem.bak", ".other.crt", "other"})
    void onlyTheUsualNamesOfADirectoryAreTrusted(String name) throws IOException {
        files.file("ca.crt");
        Fixtures.copy("other.crt", directory.resolve(name));
        assertThat(names(authorities().certificates())).containsExactly("CN=ca");
        assertThat(authorities().skipped()).singleElement().asString().startsWith(name);
    }

    @Test
    void whereOpenSslHasMadeLinksOnlyTheyCount() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("0a1b2c3d.0"), files.file("ca.crt"));
        files.file("other.crt");
        assertThat(names(authorities().certificates())).containsExactly("CN=ca");
        assertThat(authorities().skipped()).singleElement().asString().startsWith("other.crt in");
        Files.move(link, directory.resolve("0a1b2c3d.0.disabled"));
        assertThatIOException().isThrownBy(this::authorities).withMessageContaining("no authority is trusted");
    }

    @Test
    void aBadFileOfADirectoryIsSkipped() throws IOException {
        files.file("ca.crt");
        Files.writeString(directory.resolve("notes.pem"), "nothing");
        Files.createSymbolicLink(directory.resolve("gone.crt"), directory.resolve("gone"));
        assertThat(names(authorities().certificates())).containsExactly("CN=ca");
        assertThat(authorities().skipped()).hasSize(2);
    }
}
