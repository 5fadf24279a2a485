/* Verified wheels. The report has made every decision and count, and this only shows them. */

/** The findings at these paths. */
function pick(all = [], paths) {
  const wanted = new Set(paths);
  return all.filter((each) => wanted.has(each.member));
}

const isQuick = (wheel) => wheel.outcome === wheel.contents?.result;
const summary = (wheel) => (isQuick(wheel) ? wheel.contents : wheel).summary;
const findings = (wheel) => [...pick(wheel.members, wheel.open.members), ...pick(wheel.contents?.members, wheel.open.contents)];
const reasons = (wheel) => [...new Set([wheel.exception, ...(wheel.accepted ?? [])].filter(Boolean).map((each) => each.reason))].join("; ");
const hasUncheckedCode = (wheel) => isQuick(wheel) && wheel.contents.origins.some((origin) => origin.kind === "machine-code");
const listedAt = ({ "listed-at": at }) => at && code(at.line > 0 ? `${at.file}:${at.line}` : at.file);

const concerns = (wheel) => [...new Set(findings(wheel).filter((each) => each.grave).map((each) => each.concern))];
const meaning = (cause) => capital(data.causes[cause]);

/** Bars for groups of wheels, with a part for each result. */
const chart = (title, words, rows) =>
  block([title, `${words} The number says how many match their source.`], make("ul.bars.chart", rows.map(([name, wheels]) => {
    const numbers = totals(wheels).filter(([, number]) => number > 0);
    const sum = `${wheels.filter((wheel) => wheel.outcome === "match").length} of ${wheels.length}`;
    return bar(name, numbers, sum, enumeration(numbers.map(([result, number]) => `${number} ${result}`)));
  })));

/** The lines that matter of a finding. */
function preview({ preview: lines = [] }) {
  const isDiff = lines.some((each) => !each.published);
  return lines.length > 0 && make("div.difference",
    isDiff && make("p.place", "- is the checked file, + its source."),
    isDiff ? make("div.lines", lines.map((each) => line((each.published ? "-" : "+") + each.text))) : make("div.unnumbered", listing(lines.map((each) => each.text))));
}

const origins = (contents) => [
  make("p", badge(contents.result), " ", contents.summary),
  Object.entries(ORIGINS).map(([origin, words]) => {
    const files = contents.origins.filter((file) => file.kind === origin);
    return folded(`${count(files.length, "file")} ${words}`, files, ({ path, source }) =>
      make("li", path, source && make("span.none", " ← ", source)));
  }),
];

/** The section of the manual for a rule or cause. In its text, backticks mark code. */
function guide(id) {
  const marked = (text) => text.split("`").map((part, index) => (index % 2 ? code(part) : part));
  return Object.hasOwn(RULES, id) && make("details.guide", make("summary", `What ${id} means`),
    make("p", marked(RULES[id].meaning)), make("p", marked(RULES[id].advice)), make("p.note", `In the manual: docs/rules.md#${id}`));
}

const fileFinding = (each) =>
  make(each.grave ? "div.finding.grave" : "div.finding",
    make("h4", make("span.member", member(each.member)), " ", each.grave ? flag(each.concern) : kind(each.concern)),
    make("p", each.what),
    guide(each.rule),
    differences(each.differences.filter((difference) => !each.excerpt || difference.kind !== "member")),
    each.excerpt && excerpt(each.excerpt));

const noteItem = (note) => make("li", note.member, make("span.none", " ", note.what), preview(note));

/* The comparison with the repository */

const repositoryBadge = ({ result }) =>
  badge({ verified: "match", differs: "differs" }[result] ?? "unknown", `repository ${result}`);
const repositoryFiles = ({ repository, open }) => pick([...repository.members, ...repository.unchecked], open.repository);

const repositorySection = (wheel, repository = wheel.repository) => repository &&
  block(["Repository", "- is the released file, + the commit."],
    make("p", repositoryBadge(repository), " ", repository.summary),
    repository.causes?.map((each) => guide(each.reason)),
    facts(
      ["URL", code(repository.url)],
      ["Named by", repository.url && `the ${String(repository["claimed-by"]).replace("-", " ")}`],
      ["Commit", code(repository.commit)],
      ["Tag", code(repository.tag)],
      ["Branch", code(repository.branch)],
      ["Directory", code(repository.folder)],
      ["Compared", code(repository.compared?.filename)]),
    some(repositoryFiles(wheel), 50, "div", fileFinding),
    some(repository.notes, 10, "div", (text) => make("p.note", text)));

function acceptance(wheel) {
  if (wheel.decision === "allowed") {
    return block(["Exception"], make("p", "Your settings accept it: ", reasons(wheel)));
  }
  return block(["Accept it", "After reviewing it, run your command again with this option."],
    wheel.open.acceptable && make("p", code("asaman verify --accept")));
}

const VERIFIED = {
  title: "Wheels and their sources",
  are: ["matches its source", "match their source"],
  results: Object.keys(RESULTS).slice(0, 6),
  result: (wheel) => wheel.outcome,
  counts: () => ({ ...data.counts, good: data.counts.results.match ?? 0 }),
  cards: () => data.failures.map((group) => () => {
    const wheel = data.wheels[group.wheels[0]];
    return card(wheel,
      group.wheels.length > 1 && make("p.note", `and ${count(group.wheels.length - 1, "more wheel")}`),
      make("p", group.outcome !== wheel.outcome && [repositoryBadge({ result: group.outcome.replace("repository-", "") }), " "], group.summary),
      group.outcome === "unknown" && wheel.contents && make("p", "Quick check: ", badge(wheel.contents.result), " ", wheel.contents.summary),
      preview(group));
  }),

  scope: () => [data.since && make("div", `only what is new since ${data.since.reference}`), some(data.summary, 12, "div", (text) => make("div", text))],

  review: () => block(["Settings to review", "This change adds or loosens them."], data.since?.settings.map((change) =>
    make("p", kind(change.kind), " ", change.subject, " ", change.before && [code(change.before), " → "], code(change.after) || "none", " ",
      make("span.note", "in ", change.file)))),

  limits: (wheels) => [
    block(["Exceptions used", "These wheels pass only because your settings accept them."],
      wheels.filter((wheel) => wheel.decision === "allowed").map((wheel) =>
        card(wheel, make("p", summary(wheel)), make("p", wheel.repository?.summary), make("p", "Your reason: ", reasons(wheel))))),
    block(["Exceptions that no longer apply", "Remove them from your settings."],
      data["stale-exceptions"]?.map((each) => make("p", code(each.package), " ", each.reason))),
    block(["New in this update", "The release before could not do this. It is worth a review, but not necessarily harmful."],
      wheels.filter((wheel) => wheel.news?.length > 0).map((wheel) => card(wheel, some(wheel.news, 20, "ul.members", noteItem)))),
    block(["Yanked"], wheels.filter((wheel) => wheel.yanked !== undefined).map((wheel) => make("p", code(wheel.filename), " ", wheel.yanked))),
    block(["Notes", "These look harmless, but no build confirms them. --strict fails them."],
      wheels.filter((wheel) => wheel.notes?.length > 0).map((wheel) =>
        folded(`${wheel.filename}: ${count(wheel.notes.length, "note")}`, wheel.notes, noteItem))),
    block(["Skipped", "This run did not check these."],
      Object.entries(data["left-out-summary"]).map(([reason, words]) =>
        folded(words, data["left-out"].filter((each) => each.reason === reason), ({ name }) => make("li", name)))),
  ],

  columns: [
    ["Causes", "td.causes", (wheel) => tags(wheel.causes)],
    ["Backend", "td.backend", (wheel) => wheel.backend || "–"],
    ["Uploaded", "td.number.uploaded", (wheel) => day(wheel.uploaded) ?? "–"],
    ["Recipes", "td.number.tries", (wheel) => wheel.tries],
  ],

  overview(wheels) {
    const compared = wheels.filter((wheel) => wheel.result !== "unknown").length;
    const grave = wheels.filter((wheel) => concerns(wheel).length > 0);
    const other = wheels.filter((wheel) => wheel.result !== "match" || wheel["times-copied"]);
    return [
      block(["Beyond the source", `${grave.length} of ${count(compared, "wheel")} may do what their source does not say.`],
        grave.length === 0 && make("p", "No wheel adds files, code, commands or requirements to its source."),
        bars("ul.bars.grave", grave.flatMap(concerns), compared, (concern) => CONCERNS[concern])),
      block(["Why not the same bytes", `Causes in ${count(other.length, "wheel")}.`],
        bars("ul.bars.why", other.flatMap((wheel) => wheel.causes), other.length, meaning)),
      chart("By backend", "What the wheels say they were built with.",
        groups(wheels, (wheel) => wheel.backend.split(" ")[0] || "unknown")),
      chart("By year", "When the wheels were uploaded.",
        [...Map.groupBy(wheels, (wheel) => wheel.uploaded?.slice(0, 4) ?? "unknown")].sort()),
    ];
  },

  section({ recipe, ...wheel }) {
    const result = wheel.outcome;
    const sides = `- is the ${wheel.published ? "published" : "checked"} wheel, + ${wheel.open.members.length > 0 ? "the one built from its source" : "its source distribution"}.`;
    return [
      make("p.summary", badge(result), " ", RESULTS[result]?.[1]),
      make("p", summary(wheel)),
      result === "unknown" && wheel.causes.map(guide),
      block(["What differs", sides], some(findings(wheel), 50, "div", fileFinding)),
      block(["Notes"], some(wheel.notes ?? [], 50, "ul.members", noteItem)),
      repositorySection(wheel),
      block(["Origins", "The quick check compares each file with the source distribution, without a build."],
        wheel.contents && origins(wheel.contents)),
      block(["Builders", "What those whom you trust say of this wheel."], wheel.votes && facts(
        ...wheel.votes.votes.map(({ builder, result, what }) => [builder, (result === "match" && what ? `match, ${what}` : what) || result || "no evidence"]))),
      block(["Causes"], !isQuick(wheel) && wheel.causes.length > 0 && facts(...wheel.causes.map((cause) => [cause, meaning(cause)]))),
      block(["Remarks"], some(wheel.detail, 50, "div", (text) => make("p", text))),
      block(["Check it yourself"], (wheel.tries > 0 || isQuick(wheel)) && (!wheel.inputs || wheel.published) && make("p", code(`asaman verify ${wheel.name}==${wheel.version}${wheel.repository ? " --repository" : ""}`))),
      acceptance(wheel),
      block(["More"], data.site && [
        data.site.evidence && make("p", page(data.site.evidence, "Signed results")),
        data.site.log && make("p", page(data.site.log, "Log of the build"))]),
      block(["Nearest recipe"], recipe && facts(
        ["Python", code(recipe.python)],
        ["Tools", tags(recipe.tools.map((tool) => code(`${tool.name}==${tool.version}`)))],
        ["As of", day(recipe["as-of"])],
        ["Front end", code([recipe["front-end"], ...recipe.options].join(" "))],
        ["Epoch", String(recipe["source-date-epoch"] ?? "none")],
        ["Umask", code(recipe.umask)],
        ["Source files", recipe["source-files"]],
        ["Zip system", recipe["zip-system"] !== 3 && `${recipe["zip-system"]} (0 is Windows, 3 is Unix)`],
        ["Extensions", !recipe.extensions && "not built"])),
      block(["Wheel"], facts(
        ["File", code(wheel.filename)],
        ["SHA-256", code(wheel.sha256)],
        ["Listed at", listedAt(wheel)],
        ["Sdist", code(recipe?.sdist.filename)],
        ["Published by", wheel.publisher?.name && `${wheel.publisher.name} (not verified)`],
        ["Built with", code(wheel.backend)],
        ["Uploaded", day(wheel.uploaded)],
        ["Rebuilt", wheel.tries > 0 && `${count(wheel.tries, "recipe")} tried in ${time(wheel)}`])),
    ];
  },
};

// A quick run has no recipes or causes to count. Some of its wheels may have the result of an earlier rebuild.
const QUICK = {
  ...VERIFIED,
  are: ["passes", "pass"],
  results: ["match", "repacked", "equivalent", "compiled", "traced", "unexplained", "differs", "unknown"],
  counts: () => ({ ...data.counts, good: data.counts.wheels - data.counts.failing }),
  columns: [
    ["Notes", "td.backend", (wheel) => summary(wheel) || (hasUncheckedCode(wheel) && "machine code not checked")],
    ["Files", "td.number.tries", (wheel) => wheel.contents?.origins.length ?? "–"],
  ],
  overview: () => [],
};
