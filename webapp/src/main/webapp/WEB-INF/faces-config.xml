<?xml version="1.0" encoding="UTF-8"?>
<faces-config xmlns="https://jakarta.ee/xml/ns/jakartaee"
              xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
              xsi:schemaLocation="https://jakarta.ee/xml/ns/jakartaee https://jakarta.ee/xml/ns/jakartaee/web-facesconfig_4_1.xsd"
              version="4.1">
  <application>
    <action-listener>org.failoverdashboard.web.access.FormActionAuthorizer</action-listener>
    <message-bundle>org.failoverdashboard.web.page.messages</message-bundle>
    <view-handler>org.failoverdashboard.web.page.ActionUrls</view-handler>
  </application>
</faces-config>
