/** Forwards operations to CloudNativePG through the Kubernetes API. */
@NullMarked
package org.failoverdashboard.failover.internal.kubernetes;

import org.jspecify.annotations.NullMarked;
