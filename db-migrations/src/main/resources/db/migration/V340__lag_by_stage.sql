-- A standby's lag in bytes, by the stage at which the WAL waits. A rollup holds the stages of its sample with the
-- highest lag. The columns are null for a primary, and in rows that an earlier release wrote.
--
-- Columns without a default change only the catalog. They are not added to the covering indexes, because that would
-- rebuild them. The tables are locked in the same order as by a rollup, which may run concurrently.
alter table sample_minute add lag_send real, add lag_write real, add lag_flush real, add lag_replay real;
alter table sample_hour add lag_send real, add lag_write real, add lag_flush real, add lag_replay real;
alter table sample add lag_send real, add lag_write real, add lag_flush real, add lag_replay real;
