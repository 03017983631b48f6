-- Instances of earlier versions leave these columns at their defaults.
alter table alert
  add column clusters jsonb not null default '[]',
  add column incident uuid,
  -- Both are null while the alert's condition holds.
  add column recovered boolean,
  add column outcome text,
  add check (num_nulls(recovered, outcome) <> 1);

-- The clusters that the last notification did not report as accepting writes.
alter table alert_told add column without_writes text[] not null default '{}';
