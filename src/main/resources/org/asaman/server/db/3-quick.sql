alter table wheel add column unexplained boolean not null default false;
