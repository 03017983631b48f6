package org.failoverdashboard.web.access;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jsoup.Connection.KeyVal;
import org.jsoup.Jsoup;
import org.jsoup.nodes.FormElement;

/**
 * A page's form as a browser would submit it. A forged form is not limited to what the page shows.
 *
 * @param path the path to submit it to
 * @param fields its fields, including the hidden fields of Faces
 */
record FacesForm(String path, Map<String, String> fields) {
  static final String NONCE_FIELD = "primefaces.nonce";
  static final String VIEW_STATE = "jakarta.faces.ViewState";

  /** A script adds it when the form is sent. */
  private static final Pattern NONCE_PATTERN =
      Pattern.compile("PrimeFaces.csp.init\\('([^']*)'\\)");

  static FacesForm parse(String page) {
    return parse(page, "form");
  }

  static FacesForm parse(String page, String id) {
    FormElement form = Jsoup.parse(page).expectForm("form#" + id);
    Matcher nonce = NONCE_PATTERN.matcher(page);
    if (!nonce.find()) {
      throw new AssertionError("the page has no nonce");
    }
    Map<String, String> fields = new HashMap<>(Map.of(NONCE_FIELD, nonce.group(1)));
    for (KeyVal field : form.formData()) {
      fields.put(field.key(), field.value());
    }
    return new FacesForm(form.attr("action"), fields);
  }

  FacesForm withField(String field, String value) {
    Map<String, String> newFields = new HashMap<>(fields);
    newFields.put(field, value);
    return new FacesForm(path, newFields);
  }

  FacesForm withoutField(String field) {
    Map<String, String> left = new HashMap<>(fields);
    left.remove(field);
    return new FacesForm(path, left);
  }

  /** As it is sent when that button is pressed. */
  FacesForm press(String button) {
    return withField("form:" + button, "");
  }

  String encode() {
    return fields.entrySet().stream()
        .map(field -> encode(field.getKey()) + "=" + encode(field.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
