package org.failoverdashboard.alerting.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A notification channel and its delivery status.
 *
 * @param shown the destination without secrets
 * @param lastDeliveryAt the last successful delivery; null if there was none
 * @param failures the number of consecutive failed deliveries
 * @param trouble why a pending notification or a test failed, or which recipients were last
 *     rejected; otherwise null
 * @param nextTryAt the next retry; null unless the receiver is unavailable or requested a delay
 */
public record NotificationChannel(
    @JsonIgnore UUID id,
    String name,
    ChannelType type,
    String shown,
    Instant createdAt,
    @JsonProperty("told_at") @Nullable Instant lastDeliveryAt,
    int failures,
    @Nullable String trouble,
    @Nullable Instant nextTryAt) {}
