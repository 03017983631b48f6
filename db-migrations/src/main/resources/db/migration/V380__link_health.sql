-- What each instance has last measured of the network.
create table link_report (
  instance     text primary key,
  reported_at  timestamptz not null,
  measurements jsonb not null,
  -- The normal round trip of each path. Without it, an instance that restarts would learn a degradation as normal.
  baselines    jsonb
);

-- The worst measurement of each pair of regions in each minute.
create table link_sample (
  at            timestamptz not null,
  region_a      text not null,
  region_b      text not null,
  -- 1 healthy, 2 unstable, 3 degraded, 4 unreachable.
  severity      smallint not null check (severity between 1 and 4),
  round_trip_ms double precision,
  p95_ms        double precision,
  bad_share     double precision not null,
  primary key (at, region_a, region_b)
);

-- The current degradations. The event store has the past ones.
create table degradation (
  -- Also the id of its incident, if it has one.
  id          uuid primary key,
  scope       text not null,
  regions     text[] not null,
  name        text not null,
  cause       text not null,
  effect      text not null,
  action      text not null,
  clusters    text[] not null,
  detected_at timestamptz not null default clock_timestamp(),
  unique (scope, regions, name)
);

alter table operation drop constraint operation_parent_type_check,
  add constraint operation_parent_type_check check (parent_type in ('MOVE', 'JOB', 'SCHEDULE', 'DRILL', 'DEGRADATION'));

alter table region_move add column overrides text[] not null default '{}';

alter table simulation drop constraint simulation_fault_check,
  add constraint simulation_fault_check
    check (fault in ('LAG', 'OUTAGE', 'SILENCE', 'FLAPPING', 'PARTITION', 'DEGRADATION'));
