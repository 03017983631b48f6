-- What rejoin.sh found on a former primary, as the JSON lines that it printed. Row values are application data, so they
-- are stored separately, encrypted, and set to null when they expire.
create table lost_transaction_report (
  incident_id  uuid not null,
  node         text not null,
  cluster_id   uuid not null references cluster (id) on delete cascade,
  transactions bigint not null,
  report       text not null,
  sealed_rows  bytea,
  created_at   timestamptz not null default clock_timestamp(),
  primary key (incident_id, node)
);
