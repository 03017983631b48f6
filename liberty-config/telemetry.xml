<?xml version="1.0" encoding="UTF-8"?>
<!--
  Sends messages and errors on by OTLP (MicroProfile Telemetry 2.1); docs/operations/monitoring.md has the variables. Not included by default:
  it costs memory and seconds at start.
-->
<server description="OpenTelemetry">
  <featureManager>
    <feature>mpTelemetry-2.1</feature>
  </featureManager>

  <mpTelemetry source="message,ffdc"/>
</server>
