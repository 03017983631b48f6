package org.failoverdashboard.web.rest;

import java.util.ArrayList;
import java.util.List;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.PathItem;
import org.eclipse.microprofile.openapi.models.parameters.Parameter;
import org.eclipse.microprofile.openapi.models.responses.APIResponses;
import org.failoverdashboard.common.PreviewDigest;

/** Adds the common error responses to the operations in the OpenAPI document. */
final class ProblemResponses {
  private ProblemResponses() {}

  static void addTo(String path, PathItem item) {
    for (Operation operation : item.getOperations().values()) {
      APIResponses responses = operation.getResponses();
      for (String statusCode : errorCodes(path, operation)) {
        if (!responses.hasAPIResponse(statusCode)) {
          responses.addAPIResponse(statusCode, OASFactory.createAPIResponse().ref("Problem"));
        }
      }
    }
  }

  private static List<String> errorCodes(String path, Operation operation) {
    List<String> statusCodes = new ArrayList<>(List.of("400", "401", "403", "429", "503"));
    if (path.contains("{")) {
      statusCodes.add("404");
    }
    if (hasVersionParameter(operation)) {
      statusCodes.addAll(List.of("412", "428"));
    }
    if (operation.getParameters() != null
        && operation.getParameters().stream()
            .anyMatch(parameter -> PreviewDigest.NAME.equals(parameter.getName()))) {
      statusCodes.add("412");
    }
    return statusCodes;
  }

  private static boolean hasVersionParameter(Operation operation) {
    return operation.getParameters() != null
        && operation.getParameters().stream()
            .anyMatch(parameter ->
                parameter.getIn() == Parameter.In.HEADER && "If-Match".equals(parameter.getName()));
  }
}
