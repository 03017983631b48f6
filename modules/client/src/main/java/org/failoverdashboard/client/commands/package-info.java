/** The commands that inspect and operate clusters through the REST API. */
package org.failoverdashboard.client.commands;
