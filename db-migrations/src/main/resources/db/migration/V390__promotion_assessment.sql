-- The candidate's WAL position and the loss estimate, for a leader instance that resumes the promotion.
-- Null for other steps, and for the intents of earlier versions.
alter table failover_step add column assessment jsonb;
