<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="https://jakarta.ee/xml/ns/jakartaee https://jakarta.ee/xml/ns/jakartaee/web-app_6_1.xsd"
         version="6.1">
  <display-name>Failover Dashboard</display-name>

  <!-- Every path requires authentication ... -->
  <security-constraint>
    <web-resource-collection>
      <web-resource-name>everything</web-resource-name>
      <url-pattern>/*</url-pattern>
    </web-resource-collection>
    <auth-constraint>
      <role-name>signed-in</role-name>
    </auth-constraint>
  </security-constraint>
  <!-- ... except load balancer checks, the public token keys, and the sign-in page with its resources. -->
  <security-constraint>
    <web-resource-collection>
      <web-resource-name>load balancers</web-resource-name>
      <url-pattern>/lb/*</url-pattern>
    </web-resource-collection>
    <web-resource-collection>
      <web-resource-name>public keys</web-resource-name>
      <url-pattern>/.well-known/jwks.json</url-pattern>
    </web-resource-collection>
    <web-resource-collection>
      <web-resource-name>signing in</web-resource-name>
      <url-pattern>/login.xhtml</url-pattern>
      <url-pattern>/jakarta.faces.resource/*</url-pattern>
      <url-pattern>/assets/*</url-pattern>
      <url-pattern>/oidc/sign-in</url-pattern>
      <url-pattern>/oidc/callback</url-pattern>
      <url-pattern>/oidc/back-channel-logout</url-pattern>
    </web-resource-collection>
  </security-constraint>
  <security-role>
    <role-name>signed-in</role-name>
  </security-role>

  <filter>
    <filter-name>security-headers</filter-name>
    <filter-class>org.failoverdashboard.web.security.SecurityHeaders</filter-class>
    <async-supported>true</async-supported>
  </filter>
  <filter-mapping>
    <filter-name>security-headers</filter-name>
    <url-pattern>/*</url-pattern>
    <dispatcher>REQUEST</dispatcher>
    <dispatcher>ERROR</dispatcher>
  </filter-mapping>
  <filter>
    <filter-name>request-ids</filter-name>
    <filter-class>org.failoverdashboard.web.request.RequestIdFilter</filter-class>
    <async-supported>true</async-supported>
  </filter>
  <filter-mapping>
    <filter-name>request-ids</filter-name>
    <url-pattern>/*</url-pattern>
  </filter-mapping>
  <filter>
    <filter-name>incoming-forms</filter-name>
    <filter-class>org.failoverdashboard.web.security.FormLimitFilter</filter-class>
    <async-supported>true</async-supported>
  </filter>
  <filter-mapping>
    <filter-name>incoming-forms</filter-name>
    <url-pattern>/*</url-pattern>
  </filter-mapping>

  <servlet>
    <servlet-name>faces</servlet-name>
    <servlet-class>jakarta.faces.webapp.FacesServlet</servlet-class>
    <load-on-startup>1</load-on-startup>
  </servlet>
  <servlet-mapping>
    <servlet-name>faces</servlet-name>
    <url-pattern>*.xhtml</url-pattern>
  </servlet-mapping>
  <welcome-file-list>
    <welcome-file>index.html</welcome-file>
    <welcome-file>index.xhtml</welcome-file>
  </welcome-file-list>

  <!-- Unknown paths. -->
  <error-page>
    <error-code>404</error-code>
    <location>/missing.xhtml</location>
  </error-page>
  <!-- Replaces Liberty's default error page, which exposes internal details. -->
  <error-page>
    <location>/failed</location>
  </error-page>

  <context-param>
    <param-name>jakarta.faces.PROJECT_STAGE</param-name>
    <param-value>Production</param-value>
  </context-param>
  <!-- Pages keep no state on the server: any instance answers any request. -->
  <context-param>
    <param-name>jakarta.faces.STATE_SAVING_METHOD</param-name>
    <param-value>client</param-value>
  </context-param>
  <!-- No state is passed between pages, so no HTTP session is needed. -->
  <context-param>
    <param-name>org.apache.myfaces.FLASH_SCOPE_DISABLED</param-name>
    <param-value>true</param-value>
  </context-param>
  <context-param>
    <param-name>jakarta.faces.FACELETS_SKIP_COMMENTS</param-name>
    <param-value>true</param-value>
  </context-param>
  <context-param>
    <param-name>primefaces.CSP</param-name>
    <param-value>true</param-value>
  </context-param>
  <context-param>
    <param-name>primefaces.PRIME_ICONS</param-name>
    <param-value>false</param-value>
  </context-param>
  <context-param>
    <param-name>primefaces.CLIENT_SIDE_LOCALISATION</param-name>
    <param-value>false</param-value>
  </context-param>
  <context-param>
    <param-name>primefaces.THEME</param-name>
    <param-value>none</param-value>
  </context-param>
</web-app>
