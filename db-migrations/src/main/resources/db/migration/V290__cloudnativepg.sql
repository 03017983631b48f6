-- The CloudNativePG resource that switchovers are forwarded to, as CONNECTION/NAMESPACE/NAME.
alter table cluster add column cloudnativepg text;
