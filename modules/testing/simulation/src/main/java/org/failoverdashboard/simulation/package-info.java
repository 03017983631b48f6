/**
 * A deterministic simulation that runs the production diagnosis, rules and plans against simulated
 * servers, networks and a control database in virtual time. It is used only in tests.
 */
package org.failoverdashboard.simulation;
