-- The latest report of the command line client that executes a job's step with the user's own SSH access.
alter table maintenance_job add column client_report jsonb;
