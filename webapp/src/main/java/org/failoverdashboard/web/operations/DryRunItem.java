package org.failoverdashboard.web.operations;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

/** Adds the digest to a result that other responses contain without one. */
public record DryRunItem(@JsonUnwrapped Object result, String previewDigest) {}
