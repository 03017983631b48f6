-- Whether the standby was seen streaming from the primary. An instance may fail between the intent and the repoint.
-- Rows from earlier versions count as confirmed, so that cascades created since then are kept.
alter table lost_standby add column confirmed boolean not null default true;
