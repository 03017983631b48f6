/**
 * Implements {@code ./failover backup} and {@code restore} for the control database.
 *
 * <p>{@link org.failoverdashboard.launcher.backup.BackupWriter} writes an {@link
 * org.failoverdashboard.launcher.backup.BackupArchive}, and {@link
 * org.failoverdashboard.launcher.backup.BackupLoader} loads it into an empty database.
 */
package org.failoverdashboard.launcher.backup;
