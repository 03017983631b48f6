/** Clients that write to a lab cluster and remember what was acknowledged to them. */
package org.failoverdashboard.lab.writers;
