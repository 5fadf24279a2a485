-- The comparison with the repository, as JSON; empty if there was none.
alter table wheel add column repository text not null default '';
