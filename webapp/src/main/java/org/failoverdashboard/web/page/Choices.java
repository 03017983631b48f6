package org.failoverdashboard.web.page;

import jakarta.faces.model.SelectItem;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException;

/**
 * The options of a field that selects the subject of an action. An option's value is a digest of
 * its facts, so it selects nothing once its item has changed.
 */
record Choices<T>(
    String prompt, List<T> items, Function<T, String> label, Function<T, List<?>> facts) {

  List<SelectItem> options() {
    return Stream.concat(
            Stream.of(new SelectItem("", prompt)),
            items.stream().map(item -> new SelectItem(value(item), label.apply(item))))
        .toList();
  }

  /**
   * @throws InvalidInputException if the field selects no item
   */
  T selected(SubmittedForm form, String field) {
    return items.stream()
        .filter(item -> value(item).equals(form.text(field)))
        .findFirst()
        .orElseThrow(() -> new InvalidInputException(field, "choose one"));
  }

  private String value(T item) {
    return PreviewDigest.of(facts.apply(item));
  }
}
