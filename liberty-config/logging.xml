<?xml version="1.0" encoding="UTF-8"?>
<server description="Logs: FAILOVER_LOG_FORMAT=json for log collectors, simple for plain text">
  <variable name="failover.log.format" defaultValue="simple"/>
  <variable name="failover.log.level" defaultValue="AUDIT"/>

  <logging consoleFormat="${failover.log.format}"
           consoleSource="message,accessLog,ffdc"
           messageFormat="${failover.log.format}"
           consoleLogLevel="${failover.log.level}"
           maxFileSize="20"
           maxFiles="5"/>
</server>
