alter table observer
  -- Whether the control primary responds to this instance as fast as within one region.
  add column near_control_primary boolean not null default false,
  -- The last report of the instance's watchdog. The next run of the instance inherits it.
  add column stall_reason text,
  add column stalled_at timestamptz;
