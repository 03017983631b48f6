package org.failoverdashboard.web.rest;

import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;
import org.eclipse.microprofile.openapi.annotations.Components;
import org.eclipse.microprofile.openapi.annotations.OpenAPIDefinition;
import org.eclipse.microprofile.openapi.annotations.enums.SecuritySchemeType;
import org.eclipse.microprofile.openapi.annotations.info.Info;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.security.SecurityRequirement;
import org.eclipse.microprofile.openapi.annotations.security.SecurityScheme;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.web.problem.Problem;

/** The REST interface: every resource and provider of the web application is found by scanning. */
@OpenAPIDefinition(
    info =
        @Info(
            title = "Failover Dashboard",
            version = "1",
            description =
                "Monitoring and automated failover for PostgreSQL across regions. Times"
                    + " are ISO-8601 in UTC, IDs are UUIDv7, and errors are problem documents"
                    + " (RFC 9457)."),
    tags = {
      @Tag(name = "Inventory", description = "Regions, clusters, nodes and policies"),
      @Tag(name = "Live state", description = "The current state as seen by this instance"),
      @Tag(name = "Alerts", description = "Alerts, notification channels, routes and silences"),
      @Tag(
          name = "Act",
          description = "Failover, switchover and other operations, and their previews"),
      @Tag(
          name = "Simulate",
          description = "Simulated faults for training; they affect servers only in a lab"),
      @Tag(name = "History", description = "Events, incidents, charts and the audit log"),
      @Tag(name = "Access", description = "Users, roles, API keys and sessions")
    },
    security = {@SecurityRequirement(name = "password"), @SecurityRequirement(name = "token")},
    components =
        @Components(
            securitySchemes = {
              @SecurityScheme(
                  securitySchemeName = "password",
                  type = SecuritySchemeType.HTTP,
                  scheme = "basic"),
              @SecurityScheme(
                  securitySchemeName = "token",
                  type = SecuritySchemeType.HTTP,
                  scheme = "bearer")
            },
            responses =
                @APIResponse(
                    name = "Problem",
                    description = "The reason for the failure, with each invalid field",
                    content =
                        @Content(
                            mediaType = Problem.MEDIA_TYPE,
                            schema = @Schema(implementation = Problem.class)))))
@ApplicationPath("/api/v1")
public class Api extends Application {}
