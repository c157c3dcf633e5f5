package io.ringtail.server.tls;

import static io.ringtail.server.tls.Der.element;

import io.ringtail.server.session.Topic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;

/** Makes a file with a new key and a certificate that is its own authority. */
public final class SelfSigned {
    private static final int SEQUENCE = 0x30;
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");
    private static final byte[] VERSION_3_SERIAL_1 = HexFormat.of().parseHex("a003020102020101");

    private SelfSigned() {}

    public static Path write(Path directory, String commonName) throws GeneralSecurityException, IOException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair pair = generator.generateKeyPair();
        byte[] name = new X500Principal("CN=" + commonName).getEncoded();
        byte[] validity = element(SEQUENCE,
                element(0x17, Topic.bytes("000101000000Z")), element(0x18, Topic.bytes("29990101000000Z")));
        byte[] signed = element(
                SEQUENCE, VERSION_3_SERIAL_1, ECDSA_WITH_SHA256, name, validity, name, pair.getPublic().getEncoded());
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(signed);
        byte[] certificate = element(SEQUENCE, signed, ECDSA_WITH_SHA256, element(0x03, new byte[1], signature.sign()));
        return Files.writeString(directory.resolve(commonName),
                pem("CERTIFICATE", certificate) + pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
    }

    static String pem(String label, byte[] bytes) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes)
                + "\n-----END " + label + "-----\n";
    }
}
