-- The production checklist lists a channel until its current address has accepted a test or a later notification.
alter table alert_channel add column untested_since timestamptz default '-infinity';
