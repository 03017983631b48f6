package org.failoverdashboard.common.text;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses and formats editable sizes and durations with the units of postgresql.conf. Each constant
 * is the unit in which a value is stored. Unlike {@link UnitFormat}, it never rounds.
 */
public enum Quantity {
  BYTES("_bytes", "B", "16 GB"),
  MILLISECONDS("_ms", "ms", "30 s"),
  MINUTES("_minutes", "min", "10 min"),
  DAYS("_days", "d", "7 d");

  private record Unit(String symbol, long factor) {}

  private static final List<Unit> SIZE_UNITS =
      List.of(
          new Unit("B", 1),
          new Unit("kB", 1L << 10),
          new Unit("MB", 1L << 20),
          new Unit("GB", 1L << 30),
          new Unit("TB", 1L << 40));
  private static final List<Unit> DURATION_UNITS =
      List.of(
          new Unit("ms", 1),
          new Unit("s", 1_000),
          new Unit("min", 60_000),
          new Unit("h", 3_600_000),
          new Unit("d", 86_400_000));
  private static final Pattern QUANTITY_PATTERN =
      Pattern.compile("([+-]?\\d{1,30}(?:\\.\\d{1,30})?)\\h*([A-Za-z]*)");

  private final String fieldSuffix;
  private final String baseSymbol;
  private final String example;

  Quantity(String fieldSuffix, String baseSymbol, String example) {
    this.fieldSuffix = fieldSuffix;
    this.baseSymbol = baseSymbol;
    this.example = example;
  }

  /** Returns the unit that ends a field name such as {@code cool_down_ms}. */
  public static Optional<Quantity> ofField(String name) {
    return Stream.of(values()).filter(it -> name.endsWith(it.fieldSuffix)).findFirst();
  }

  /**
   * Parses text such as {@code 1.5 GB}. A plain number is in this unit. The caller checks the
   * range.
   *
   * @throws IllegalArgumentException with a reason that can follow the field name
   */
  public long parse(String text) {
    Matcher matcher = QUANTITY_PATTERN.matcher(text.strip());
    if (!matcher.matches()) {
      throw syntaxError();
    }
    String symbol = matcher.group(2).isEmpty() ? baseSymbol : matcher.group(2);
    BigDecimal[] quotientAndRemainder =
        new BigDecimal(matcher.group(1))
            .multiply(BigDecimal.valueOf(unitFactor(symbol)))
            .divideAndRemainder(BigDecimal.valueOf(unitFactor(baseSymbol)));
    if (quotientAndRemainder[1].signum() != 0) {
      throw new IllegalArgumentException("must be a whole number of " + pluralName());
    }
    try {
      return quotientAndRemainder[0].longValueExact();
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException("must be a smaller number, such as " + example, e);
    }
  }

  /** Uses the largest unit that divides the value, so that {@link #parse} restores it exactly. */
  public String format(long value) {
    for (Unit unit : units().reversed()) {
      long unitRatio = unit.factor() / unitFactor(baseSymbol);
      if (value != 0 && unitRatio > 1 && value % unitRatio == 0) {
        return value / unitRatio + " " + unit.symbol();
      }
    }
    return value + " " + baseSymbol;
  }

  private List<Unit> units() {
    return this == BYTES ? SIZE_UNITS : DURATION_UNITS;
  }

  private long unitFactor(String symbol) {
    return units().stream()
        .filter(unit -> unit.symbol().equalsIgnoreCase(symbol))
        .findFirst()
        .orElseThrow(this::syntaxError)
        .factor();
  }

  private IllegalArgumentException syntaxError() {
    String symbols = String.join(", ", units().stream().map(Unit::symbol).toList());
    return new IllegalArgumentException(
        "must be a number of %s, or a number with a unit (%s), such as %s"
            .formatted(pluralName(), symbols, example));
  }

  private String pluralName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
