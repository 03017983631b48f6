/**
 * Fault injection tests with real PostgreSQL servers and instances that each have their own network
 * links.
 */
@org.jspecify.annotations.NullMarked
package org.failoverdashboard.faults;
