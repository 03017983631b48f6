/** The network of a lab: proxies that delay, throttle, cut or silence links. */
package org.failoverdashboard.lab.network;
