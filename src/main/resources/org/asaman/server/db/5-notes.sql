-- What a strict server needs to know of a result. Earlier versions told of notes only in the summary.
alter table wheel add column noted boolean not null default false;
alter table wheel add column other_instructions boolean not null default false;
alter table history add column noted boolean not null default false;
update wheel set noted = true where summary like 'passes with notes%' or summary like 'inert files differ%';
update history set noted = true where summary like 'passes with notes%' or summary like 'inert files differ%';
