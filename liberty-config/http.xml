<?xml version="1.0" encoding="UTF-8"?>
<server description="HTTP and HTTPS endpoints">
  <!-- Plain HTTP listens only on loopback by default. -->
  <variable name="failover.http.host" defaultValue="127.0.0.1"/>
  <variable name="failover.https.host" defaultValue="*"/>
  <variable name="failover.http.port" defaultValue="9080"/>
  <variable name="failover.https.port" defaultValue="9443"/>
  <!-- This Liberty version allows request smuggling on a connection that a proxy reuses (docs/reference/security.md). -->
  <variable name="failover.http.keep.alive" defaultValue="false"/>

  <!-- Liberty can leave a page request unfinished after an upgrade to HTTP/2 (h2c). -->
  <httpEndpoint id="defaultHttpEndpoint"
                protocolVersion="http/1.1"
                host="${failover.http.host}"
                httpPort="${failover.http.port}"
                httpsPort="-1"
                headersRef="keepAlive-${failover.http.keep.alive}"
                httpOptionsRef="limits"/>
  <!-- Up to Liberty 26.0.0.7, an HTTP/2 client can exhaust the server's memory (CVE-2026-11897). -->
  <httpEndpoint id="httpsEndpoint"
                protocolVersion="http/1.1"
                host="${failover.https.host}"
                httpPort="-1"
                httpsPort="${failover.https.port}"
                headersRef="keepAlive-${failover.http.keep.alive}"
                httpOptionsRef="limits"/>
  <!--
    A client that stalls during a request is disconnected after readTimeout; a slow client keeps its connection. A request
    may have 100 headers of up to 8 kB each.
  -->
  <httpOptions id="limits" removeServerHeader="true" readTimeout="20s" limitFieldSize="8192" limitNumHeaders="100"/>
  <!-- keepAliveEnabled="false" would also replace the Connection header of a WebSocket handshake. -->
  <headers id="keepAlive-true"/>
  <headers id="keepAlive-false" setIfMissing="Connection:close"/>

  <!--
    Ignore the private headers of WebSphere proxies ($WSSN and others). A client could use them to override the Host header
    (Liberty reference, httpDispatcher).
  -->
  <httpDispatcher trustedHeaderOrigin="none"/>

  <!-- Leaves threads for other requests while the maximum number of slow form submissions is being read. -->
  <executor coreThreads="32"/>

  <webContainer disableXPoweredBy="true" deferServletLoad="false"/>
  <!--
    A WebSocket handshake creates an unused HTTP session. Tokens identify the caller, so the session is not bound to a user
    and cannot interfere with sign-out.
  -->
  <httpSession cookieHttpOnly="true" cookieSameSite="Lax" securityIntegrationEnabled="false"/>

  <!-- With the authentication cache, Liberty would sign an LTPA token (RSA) for every request. -->
  <authentication cacheEnabled="false"/>
</server>
