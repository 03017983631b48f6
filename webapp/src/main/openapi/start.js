// The session cookie authenticates "Try it out" requests. The header passes the CSRF check.
SwaggerUIBundle({
  url: "../../openapi?format=json",
  dom_id: "#api",
  requestInterceptor: (request) => {
    request.headers["X-Requested-With"] = "openapi-ui";
    return request;
  },
});
