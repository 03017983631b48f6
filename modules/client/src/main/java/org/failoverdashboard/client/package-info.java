/** Parsing, terminal output and REST access for the command line. */
package org.failoverdashboard.client;
