package org.failoverdashboard.failover.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.PatroniClientCertificate;
import org.failoverdashboard.failover.api.SwitchoverPermission;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Inventory;

/**
 * The failover module's dependencies.
 *
 * @param database the control database
 * @param events stores events in the same transaction as their change
 * @param control tracks the control database's availability
 * @param controlRegion its region code, if configured
 * @param authority checks permissions for scheduled switchovers
 * @param rejoinCommand the command template, if configured
 * @param rejoinLimit the command's timeout
 * @param kubernetesDirectory the directory of Kubernetes connections, if configured
 * @param listeners receive events; must not block
 */
public record FailoverDependencies(
    DataSource database,
    EventStore events,
    ControlDatabase control,
    Optional<String> controlRegion,
    InstanceRegistry instances,
    MonitoringService monitors,
    NodeConnections connections,
    Inventory inventory,
    BiConsumer<InventoryEdit, Actor> editor,
    SecretCipher cipher,
    SwitchoverPermission authority,
    Optional<String> rejoinCommand,
    Duration rejoinLimit,
    HookSettings hooks,
    Optional<String> kubernetesDirectory,
    PatroniClientCertificate patroniCertificate,
    Consumer<DomainEvent> listeners,
    ThreadFactory threads,
    IdGenerator ids,
    Time time) {}
