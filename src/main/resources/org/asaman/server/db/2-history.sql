-- The version of the rules that gave a result.
alter table wheel add column rules integer not null default 1;

-- Results that were checked again because the rules changed.
create table history (
  sha256 varchar(64) not null,
  rules integer not null,
  result varchar(10) not null,
  summary varchar(1000) not null,
  changed bigint not null,
  report text not null,
  primary key (sha256, rules)
);
