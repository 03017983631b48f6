package org.failoverdashboard.web.checklist;

import org.jspecify.annotations.Nullable;

/**
 * One item of the production checklist.
 *
 * @param cluster null for an item of the installation
 * @param finding what was observed
 * @param fix null if the item is done
 */
public record ChecklistItem(
    String id, @Nullable String cluster, boolean done, String finding, @Nullable String fix) {}
