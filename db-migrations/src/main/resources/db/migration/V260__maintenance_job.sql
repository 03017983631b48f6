-- Rolling restarts and standby rebuilds. Any leader instance can continue a job from its row.
create table maintenance_job (
  id              uuid primary key,
  cluster_id      uuid not null references cluster (id) on delete cascade,
  state           text not null default 'RUNNING'
                  check (state in ('RUNNING', 'CANCELING', 'COMPLETED', 'FAILED', 'CANCELED')),
  request         jsonb not null,
  progress        jsonb not null,
  -- Increases with each change of progress, so that a former leader cannot overwrite its successor's.
  revision        bigint not null default 0,
  ordered_kind    text not null,
  ordered_by      text not null,
  ordered_at      timestamptz not null default clock_timestamp(),
  ended_at        timestamptz,
  idempotency_key text,
  request_digest  text not null,
  check ((ended_at is null) = (state in ('RUNNING', 'CANCELING'))),
  constraint maintenance_job_once unique (ordered_by, idempotency_key)
);

create unique index maintenance_job_active on maintenance_job (cluster_id) where ended_at is null;
create index maintenance_job_by_cluster on maintenance_job (cluster_id, id);
