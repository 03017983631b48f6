package org.failoverdashboard.core.api;

import org.jspecify.annotations.Nullable;

/**
 * A setting whose value on a standby is not the primary's. The values are for display.
 *
 * @param check the readiness check that reports it; null if the difference is harmless
 * @param effect what a promotion of the standby would cause; null if the difference is harmless
 */
public record SettingDifference(
    String name,
    String node,
    String value,
    String primaryValue,
    @Nullable String check,
    @Nullable String effect) {}
