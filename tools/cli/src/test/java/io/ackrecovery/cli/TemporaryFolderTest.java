package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryFolderTest {

    @Test
    void doesNotExistBeforeCreate() {
        try (TemporaryFolder folder = TemporaryFolder.named("test-")) {
            assertThat(folder.path()).doesNotExist();
        }
    }

    @Test
    void closeDeletesTheFolderWithItsContents() throws IOException {
        TemporaryFolder folder = TemporaryFolder.named("test-");
        try (folder) {
            Files.createDirectories(folder.create().resolve("a/b"));
            Files.writeString(folder.path().resolve("a/b/c"), "text");
        }
        assertThat(folder.path()).doesNotExist();
    }

    @Test
    void namesAParentThatCannotBeUsed(@TempDir Path folder) throws IOException {
        Path parent = Files.createFile(folder.resolve("file"));

        assertThatThrownBy(new TemporaryFolder(parent.resolve("test"))::create)
                .isInstanceOf(CommandFailed.class)
                .hasMessageContainingAll(parent.toString(), "-Djava.io.tmpdir");
    }

    @Test
    void canBeDeletedTwice() throws IOException {
        TemporaryFolder folder = TemporaryFolder.named("test-");
        folder.create();

        folder.delete();
        folder.delete();

        assertThat(folder.path()).doesNotExist();
    }
}
