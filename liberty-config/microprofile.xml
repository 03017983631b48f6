<?xml version="1.0" encoding="UTF-8"?>
<server description="MicroProfile: public /health, password-protected /metrics over TLS, and JWT verification">
  <variable name="failover.metrics.password" defaultValue=""/>

  <!--
    Liberty serves /metrics itself and does not throttle failed sign-ins, so the endpoint has a dedicated user and password.
    Liberty rejects empty passwords, so /metrics is closed until one is set.
  -->
  <basicRegistry id="server" realm="failover-dashboard">
    <user name="metrics" password="${failover.metrics.password}"/>
  </basicRegistry>
  <reader-role>
    <user>metrics</user>
  </reader-role>

  <mpMetrics authentication="true"/>

  <!-- The host of this instance's HTTP port. The launcher sets JWKS_HOST, because failover.http.host may be a wildcard. -->
  <variable name="jwks.host" defaultValue="127.0.0.1"/>

  <!--
    Verifies bearer tokens (ADR 17); MicroProfileJwtVerifier calls it through the API of the jwt feature. The durations
    match TokenSigningKeys. ignoreApplicationAuthMethod="false" keeps /metrics and the Admin Center on their own passwords.
  -->
  <mpJwt id="defaultMpJwt"
         issuer="failover-dashboard"
         audiences="failover-dashboard"
         signatureAlgorithm="ES256"
         jwksUri="http://${jwks.host}:${failover.http.port}/.well-known/jwks.json"
         tokenAge="10m"
         clockSkew="30s"
         ignoreApplicationAuthMethod="false"/>

  <!--
    Buckets can be added up over instances, quantiles cannot. MicroProfile Metrics 5.1, "Configuring the statistics of
    Histogram and Timer metrics".
  -->
  <variable name="mp.metrics.distribution.percentiles" value="failover_outage="/>
  <variable name="mp.metrics.distribution.timer.buckets"
            value="failover_outage=100ms,250ms,500ms,1s,2s,5s,10s,30s,1m,5m,30m;failover_probe=5ms,25ms,100ms,250ms,1s,3s;failover_push_latency=25ms,100ms,250ms,1s,5s;http.server.request.duration=25ms,100ms,250ms,1s,5s"/>
</server>
