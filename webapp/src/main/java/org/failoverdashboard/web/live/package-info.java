/**
 * The push to browsers: every change is numbered, written as JSON once, and sent to every session.
 * What changes at about the same time goes in one frame, put together once for all who keep up.
 *
 * <p>CDI events come in at {@link org.failoverdashboard.web.live.LiveEventQueue}; one thread hands
 * them to {@link org.failoverdashboard.web.live.LiveFeed}, which decides what is sent when; each
 * session has a {@link org.failoverdashboard.web.live.BrowserChannel} of its own.
 *
 * <p>What is shown, now or of the past, is in {@code status}, the same for REST; the last ten
 * minutes of the charts are in {@code samples}.
 */
package org.failoverdashboard.web.live;
