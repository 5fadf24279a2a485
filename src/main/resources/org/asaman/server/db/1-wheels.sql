-- Files of the index. Those that are not done are the queue.
create table wheel (
  sha256 varchar(64) not null,
  project varchar(200) not null,
  version varchar(200) not null,
  filename varchar(300) not null,
  state varchar(10) not null,
  priority integer not null,
  attempts integer not null,
  due bigint not null,
  worker varchar(64) not null,
  alive bigint not null,
  result varchar(10) not null,
  summary varchar(1000) not null,
  changed bigint not null,
  report text not null,
  primary key (project, sha256)
);
create index wheel_sha256 on wheel (sha256);
create index wheel_queue on wheel (state, due, priority);

-- Wheels that were built here, of source distributions that the index has no wheel for.
create table built (
  source varchar(64) not null primary key,
  project varchar(200) not null,
  filename varchar(300) not null,
  sha256 varchar(64) not null,
  content bytea not null
);
create index built_project on built (project);

-- The hash of the token with which the queue may be changed.
create table token (
  sha256 varchar(64) not null primary key
);
