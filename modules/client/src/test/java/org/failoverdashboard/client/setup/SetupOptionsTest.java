package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SetupOptionsTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsPasswordFileWithByteOrderMark(String encoding) throws IOException {
    assertThat(readPasswords("\uFEFFcafé\r\nsecond\r\n", encoding))
        .containsExactly("café", "second");
  }

  @ParameterizedTest
  @ValueSource(strings = {"windows-1252", "UTF-16LE"})
  void refusesPasswordFileInAnUnmarkedEncoding(String encoding) {
    assertThatThrownBy(() -> readPasswords("café\n", encoding))
        .hasMessageContaining("is not valid UTF-8. Save it as UTF-8.");
  }

  private List<String> readPasswords(String text, String encoding) throws IOException {
    SetupOptions options = new SetupOptions();
    options.passwordFile =
        Files.writeString(directory.resolve("password"), text, Charset.forName(encoding));
    return options.passwords();
  }
}
