-- Null if an earlier version opened the alert. The remedy of its kind applies then.
alter table alert add column remedy text;
