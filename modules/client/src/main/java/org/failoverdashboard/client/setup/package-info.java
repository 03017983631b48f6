/** Inspects and configures database hosts for {@code failover setup}. */
@NullMarked
package org.failoverdashboard.client.setup;

import org.jspecify.annotations.NullMarked;
