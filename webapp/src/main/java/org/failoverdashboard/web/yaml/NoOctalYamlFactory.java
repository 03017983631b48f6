package org.failoverdashboard.web.yaml;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactoryBuilder;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.io.Reader;
import java.util.regex.Pattern;

/**
 * Reads digits with a leading zero as text, so that a numeric field rejects them. YAML 1.1 would
 * read {@code 05432} as the octal form of 2842, and Jackson has no option to prevent that.
 */
final class NoOctalYamlFactory extends YAMLFactory {
  private static final long serialVersionUID = 1;
  private static final Pattern LEADING_ZERO_PATTERN = Pattern.compile("[-+]?0[0-9_]+");

  NoOctalYamlFactory(YAMLFactoryBuilder builder) {
    super(builder);
  }

  @Override
  protected YAMLParser _createParser(Reader reader, IOContext context) {
    return new YAMLParser(
        context, _parserFeatures, _yamlParserFeatures, _loaderOptions, _objectCodec, reader) {
      @Override
      protected JsonToken _decodeNumberScalar(String value, int length) throws IOException {
        return LEADING_ZERO_PATTERN.matcher(value).matches()
            ? JsonToken.VALUE_STRING
            : super._decodeNumberScalar(value, length);
      }
    };
  }
}
