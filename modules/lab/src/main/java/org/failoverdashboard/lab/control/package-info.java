/** How other processes command a running lab, over HTTP on the loopback address. */
package org.failoverdashboard.lab.control;
