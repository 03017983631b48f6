-- When each instance was monitoring. Availability covers only these periods.
create table monitored_period (
  observer   text not null,
  started_at timestamptz not null,
  ended_at   timestamptz not null,
  primary key (observer, started_at)
);

-- Finding earlier gaps would mean reading every sample, so the existing history counts as one period.
insert into monitored_period (observer, started_at, ended_at)
select '', at, now() from event order by position limit 1;
