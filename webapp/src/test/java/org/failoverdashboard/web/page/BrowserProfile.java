package org.failoverdashboard.web.page;

import com.microsoft.playwright.options.ColorScheme;
import java.util.Locale;

/** Viewport size and color scheme of a test browser. */
public enum BrowserProfile {
  LIGHT(1440, 900, ColorScheme.LIGHT),
  DARK(1440, 900, ColorScheme.DARK),
  /** The narrowest phone. */
  PHONE(360, 740, ColorScheme.LIGHT);

  final int width;
  final int height;
  final ColorScheme scheme;

  BrowserProfile(int width, int height, ColorScheme scheme) {
    this.width = width;
    this.height = height;
    this.scheme = scheme;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
