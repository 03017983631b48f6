-- When the alert got its current state. Null if only an earlier version has written the row.
alter table alert add column changed_at timestamptz;

-- The earlier states of an alert, for views of a past time.
create table alert_history (
  alert_id  uuid not null references alert on delete cascade,
  since     timestamptz not null,
  summary   text not null,
  clusters  jsonb not null,
  incident  uuid,
  recovered boolean,
  outcome   text,
  remedy    text,
  primary key (alert_id, since)
);
