package dev.corrosion.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.transport.identity.Revocations;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationListTest {

    private static final ActorId REVOKED = new ActorId(UUID.fromString("0b4f3c1e-6a51-4c0e-9d2b-1c9a6d0e7f55"));

    private final Path file;

    RevocationListTest(@TempDir Path directory) {
        file = directory.resolve("revoked");
    }

    private Revocations read(String text, String charset) throws IOException {
        Files.write(file, text.getBytes(Charset.forName(charset)));
        return RevocationList.read(
                CorrosionOptions.builder()
                        .database(file.resolveSibling("data.db"))
                        .revokedFile(file)
                        .build(),
                new ActorId(UUID.randomUUID()));
    }

    @Test
    void readsEncodingsAndLineEndsOfEditors() throws IOException {
        String list = "\uFEFF# stolen in Z\u00fcrich\r" + REVOKED + "\u00A0\r\r";
        for (String charset : new String[] {"UTF-8", "UTF-16LE", "UTF-16BE"}) {
            assertThat(read(list, charset).actors()).containsExactly(REVOKED);
        }
        assertThatThrownBy(() -> read("\n# stolen in Z\u00fcrich\n" + REVOKED, "windows-1252"))
                .hasMessageContaining("revoked is not UTF-8")
                .hasMessageContaining("save it as UTF-8");
    }
}
