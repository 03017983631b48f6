package org.failoverdashboard.web.oidc;

import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.failoverdashboard.common.network.TrustedCertificates;

/**
 * The HTTP client for the OpenID provider. It follows no redirects and uses short timeouts, because
 * a user request is waiting.
 */
final class OidcHttpClient {
  private static final int CONNECT_TIMEOUT_MS = 3_000;
  private static final int READ_TIMEOUT_MS = 5_000;
  private static final int MAX_RESPONSE_BYTES = 1 << 20;
  private static final int TOO_MANY_REQUESTS = 429;

  private final SSLSocketFactory sockets;

  private OidcHttpClient(SSLSocketFactory sockets) {
    this.sockets = sockets;
  }

  static OidcHttpClient withTrustedCa(Optional<String> caFile) throws IOException {
    return new OidcHttpClient(TrustedCertificates.socketFactory(caFile));
  }

  /** Returns a retriever for provider resources such as the key set. */
  ResourceRetriever retriever() {
    return new DefaultResourceRetriever(
        CONNECT_TIMEOUT_MS, READ_TIMEOUT_MS, MAX_RESPONSE_BYTES, true, sockets);
  }

  /**
   * @throws IOException also for status 429 and 5xx, which say nothing about the user
   */
  HTTPResponse send(HTTPRequest request) throws IOException {
    request.setConnectTimeout(CONNECT_TIMEOUT_MS);
    request.setReadTimeout(READ_TIMEOUT_MS);
    request.setFollowRedirects(false);
    request.setSSLSocketFactory(sockets);
    HTTPResponse response = request.send();
    int status = response.getStatusCode();
    if (status == TOO_MANY_REQUESTS || status >= HTTPResponse.SC_SERVER_ERROR) {
      throw new IOException("status " + status);
    }
    return response;
  }

  /**
   * @throws IOException also if the status is not 200
   */
  String read(HTTPRequest request) throws IOException {
    HTTPResponse response = send(request);
    try {
      response.ensureStatusCode(HTTPResponse.SC_OK);
    } catch (ParseException parseFailure) {
      throw new IOException("the server returned status " + response.getStatusCode(), parseFailure);
    }
    return String.valueOf(response.getBody());
  }
}
