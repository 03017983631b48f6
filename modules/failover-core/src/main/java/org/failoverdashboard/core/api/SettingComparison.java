package org.failoverdashboard.core.api;

import java.util.List;

/**
 * The result of comparing the standbys' settings with the primary's.
 *
 * @param compared the standbys whose settings could be read
 * @param differences harmful ones first
 */
public record SettingComparison(
    String primary, List<String> compared, List<SettingDifference> differences) {}
