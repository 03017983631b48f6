package org.failoverdashboard.web.yaml;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DocumentDecoderTest {
  private static final String TEXT = "regions:\n  - {code: sa-east-1, name: S\u00e3o Paulo}\n";

  static Charset[] encodings() {
    return new Charset[] {UTF_8, UTF_16LE, UTF_16BE};
  }

  @ParameterizedTest
  @MethodSource("encodings")
  void decodesEverySupportedEncoding(Charset encoding) throws IOException {
    assertThat(DocumentDecoder.of(("\uFEFF" + TEXT).getBytes(encoding))).isEqualTo(TEXT);
  }

  @Test
  void onlyUtf8NeedsNoByteOrderMark() throws IOException {
    assertThat(DocumentDecoder.of(TEXT.getBytes(UTF_8))).isEqualTo(TEXT);
    assertThatThrownBy(() -> DocumentDecoder.of(TEXT.getBytes(UTF_16LE)))
        .hasMessageContainingAll("UTF-16 without a byte-order mark", "in UTF-8");
  }

  @Test
  void rejectsLegacyCodePageInYamlValue() {
    assertThatThrownBy(() -> InventoryYaml.read(DocumentDecoder.of(TEXT.getBytes(ISO_8859_1))))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("(line 2) contains a character that is not valid UTF-8");
  }

  @Test
  void acceptsLegacyCodePageInYamlComment() throws IOException {
    byte[] document = "# S\u00e3o Paulo\nregions: [{code: sa-east-1}]".getBytes(ISO_8859_1);

    assertThat(InventoryYaml.read(DocumentDecoder.of(document)).regions()).hasSize(1);
  }

  @Test
  void emptyInputDecodesToEmptyText() throws IOException {
    assertThat(DocumentDecoder.of(new byte[0])).isEmpty();
  }
}
