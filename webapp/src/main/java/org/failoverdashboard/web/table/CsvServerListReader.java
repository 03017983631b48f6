package org.failoverdashboard.web.table;

import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.MessageBodyReader;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import org.failoverdashboard.web.yaml.DocumentDecoder;

/** Lets REST read a spreadsheet's list of servers (RFC 4180). */
@Provider
@Consumes({CsvServerListReader.CSV, "text/tab-separated-values"})
public class CsvServerListReader implements MessageBodyReader<CsvServerList> {
  public static final String CSV = "text/csv";

  @Override
  public boolean isReadable(
      Class<?> type, Type genericType, Annotation[] annotations, MediaType mediaType) {
    return type == CsvServerList.class;
  }

  @Override
  public CsvServerList readFrom(
      Class<CsvServerList> type,
      Type genericType,
      Annotation[] annotations,
      MediaType mediaType,
      MultivaluedMap<String, String> headers,
      InputStream body)
      throws IOException {
    return CsvServerList.read(DocumentDecoder.of(body.readAllBytes()));
  }
}
