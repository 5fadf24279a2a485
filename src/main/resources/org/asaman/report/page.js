/* A comparison */

function comparison() {
  const side = (sign, { file, sha256, size }) =>
    make("div", make("h3", sign), make("p.file", file), facts(["SHA-256", code(sha256)], ["Size", count(size, "byte")]));
  const places = count(data.differences.length, "place");
  const members = count(new Set(data.differences.map((difference) => difference.member)).size, "member");
  return [
    make(`h2.headline.${data.grade}`, make("span.figure", data.grade === "equivalent" ? "Same files" : capital(data.grade))),
    make("p.lead", data.notes && data.grade === "metadata-only"
      ? "Only metadata differs, which includes dependencies and entry points."
      : RESULTS[data.grade]?.[1]),
    make("div.files", side("- left", data.left), side("+ right", data.right)),
    block(["Inputs", "Where the build records differ."], table("table.inputs", ["Input", "- left", "+ right"], data.inputs.map((each) =>
      make("tr", make("th", kind(each.input), " ", each.what), make("td.minus", code(each.left)), make("td.plus", code(each.right)))))),
    // The report of two releases has notes, and its differences only repeat its files.
    data.notes ? data.notes.map((note) => make("p.scope", note, ".")) : block(["Differences", `${places} in ${members}`], differences(data.differences)),
    data.files?.length > 0 && changedFiles(data.files),
  ];
}

/** The page starts with this many lines of a diff. A browser takes too long for more, so further files open on request. */
const MAX_OPEN_LINES = 100_000;
const LINES_PER_CHUNK = 200;

function changedFiles(files) {
  const size = (added, removed) => `+${added} -${removed}`;
  const sum = (field) => files.reduce((total, file) => total + file[field], 0);
  const omitted = Map.groupBy(files.filter((file) => file.omitted), (file) => (file.omitted === "binary" ? "binary" : "limit"));
  const path = (file) => new Text(readable(file.path, true));
  let openLines = 0;
  const boxes = files.map((file, number) => {
    const box = Object.assign(make("details.difference.changed",
      make("summary", kind(file.status), " ", make("code", path(file)), " ", file.lines.length > 0 && make("span.size", size(file.added, file.removed))),
      file.notes.map((note) => make(/limit/.test(file.omitted) ? "p.place.grave" : "p.place", capital(note), ".")),
      file.omitted && [["Old", file.left], ["New", file.right]].map(([name, text]) => text && make("p.place", `${name}: ${text}`))),
    { id: `file-${number}`, open: openLines + file.lines.length <= MAX_OPEN_LINES });
    const fill = () => box.append(make("div", unifiedDiff(file.lines)));
    if (box.open) {
      openLines += file.lines.length;
      fill();
    } else {
      box.addEventListener("toggle", fill, { once: true });
    }
    return box;
  });
  const closed = boxes.filter((box) => !box.open).length;
  return make("div.changes",
    make("h3", `Changed lines: ${count(files.length, "file")}, ${size(sum("added"), sum("removed"))}`),
    omitted.has("limit") && make("p.grave", `This diff is incomplete. It leaves out ${count(omitted.get("limit").length, "file")} `,
      "beyond its size limit. To read such a file, download and unpack both archives."),
    omitted.has("binary") && make("p", `The content of ${count(omitted.get("binary").length, "binary file")} is not shown.`),
    closed > 0 && make("p", `This diff is long, so you must click to open ${count(closed, "file")}. Until then, your browser cannot search them.`),
    files.length > 1 && make("ul.members", files.map((file, number) => make("li", kind(file.status), " ", link("a", `file-${number}`, path(file)), " ",
      make("span.size", file.omitted ? "not shown" : size(file.added, file.removed))))),
    boxes);
}

/** The lines of a unified diff with their old and new numbers, in chunks that the browser lays out only when they come into view. */
function unifiedDiff(lines) {
  const chunks = [];
  let [oldNumber, newNumber] = [0, 0];
  lines.forEach((text, index) => {
    const hunk = text.match(/^@@ -(\d+),\d+ \+(\d+)/);
    if (hunk) {
      [oldNumber, newNumber] = [Number(hunk[1]), Number(hunk[2])];
    }
    // Long lines are not cut, as code may hide at their end.
    const row = make(`div.${hunk ? "hunk" : { "-": "minus", "+": "plus" }[text[0]] ?? ""}`, new Text(readable(text, true)));
    row.dataset.old = hunk || text[0] === "+" ? "" : oldNumber++;
    row.dataset.new = hunk || text[0] === "-" ? "" : newNumber++;
    if (index % LINES_PER_CHUNK === 0) {
      chunks.push(make("div.lines.unified"));
      chunks.at(-1).style.containIntrinsicHeight = `auto ${Math.min(LINES_PER_CHUNK, lines.length - index) * 1.6}em`;
    }
    chunks.at(-1).append(row);
  });
  return chunks;
}

/* Many wheels */

const view = { "asaman/stress/1": VERDICTS, "asaman/verify/1": data.counts?.screened > 0 ? QUICK : VERIFIED }[data.schema];

/** The wheels by their anchors, of which each is another. */
const sections = new Map();
for (const wheel of data.wheels ?? []) {
  let anchor = `${wheel.name}-${wheel.version}`.replace(/[^\w.-]/g, "_").slice(0, 100);
  while (sections.has(anchor)) {
    anchor += "_";
  }
  sections.set(anchor, wheel);
}
const anchors = new Map([...sections].map(([anchor, wheel]) => [wheel, anchor]));

/** How many of the wheels have each result. */
const totals = (wheels) =>
  view.results.map((result) => [result, wheels.filter((wheel) => view.result(wheel) === result).length]);

const releases = Map.groupBy(data.wheels ?? [], (wheel) => `${wheel.name} ${wheel.version}`);

/** The tags of a wheel, if its release has several in this report. */
const platform = (wheel) =>
  releases.get(`${wheel.name} ${wheel.version}`).length > 1 &&
    make("p.note", wheel.filename?.replace(/\.whl$/, "").split("-").slice(2).join("-"));

const card = (wheel, ...content) =>
  make("div.card",
    make("h3", link("a", anchors.get(wheel), wheel.name || "?", " ", make("span.version", wheel.version)), " ",
      badge(view.result(wheel)), " ", listedAt(wheel)),
    platform(wheel),
    content);

function headline({ wheels, failing, good }) {
  if (failing === 0 && data.verdict === "fail") {
    return make("h2.headline.grave", "Something beside the wheels needs a look");
  }
  if (wheels === 0 && data.since) {
    return make("h2.headline", "No new wheels");
  }
  const [tone, number, words] = failing > 0
    ? ["grave", failing, failing === 1 ? "needs a look" : "need a look"]
    : [view === QUICK ? "traced" : "match", good, view.are[wheels === 1 ? 0 : 1]];
  return make(`h2.headline.${tone}`, make("span.figure", number), " ", make("span.rest", `of ${count(wheels, "wheel")} ${words}${data.offline ? ", offline" : ""}`));
}

function overview(wheels) {
  const counts = view.counts();
  const numbers = view.results.map((result) => [result, counts.results[result] ?? 0]);
  return [
    headline(counts),
    make("div.scope", view.scope?.()),
    some(view.cards(), 20, "div.failing", (show) => show()),
    view.review?.(),
    strip(numbers),
    make("dl.totals", numbers.filter(([, number]) => number > 0).map(([result, number]) => make(`div.${result}`,
      make("dt", capital(result)),
      make("dd", number, " ", make("small", percent(number, counts.wheels))),
      view !== VERDICTS && make("dd.note", RESULTS[result][1])))),
    view.limits?.(wheels),
    wheels.length > 0 && [packages(wheels), view.overview(wheels.filter((wheel) => wheel.counted !== false))],
  ];
}

/** The table of all wheels, which can be sorted and filtered. */
function packages(wheels) {
  const columns = [
    ["Package", "th.name", (wheel) => link("a", anchors.get(wheel), wheel.name || "?")],
    ["Version", "td.version", (wheel) => [wheel.version, " ", platform(wheel)]],
    ["Result", "td.verdict", (wheel) => [badge(view.result(wheel)), " ", wheel.members && concerns(wheel).slice(0, 1).map(flag),
      wheel.repository && [" ", repositoryBadge(wheel.repository)]],
      (wheel) => 9 - view.results.indexOf(view.result(wheel))],
    ...view.columns,
    ...(view === QUICK ? [] : [["Time", "td.number.time", time, (wheel) => Math.round(wheel.seconds * 1000)]]),
  ];
  const rows = wheels.map((wheel) => {
    const row = make("tr", columns.map(([, what, show, value]) => {
      const cell = make(what, show(wheel));
      cell.dataset.value = value ? value(wheel) : cell.textContent;
      return cell;
    }));
    row.dataset.result = wheel.counted === false ? "no wheel" : view.result(wheel);
    return row;
  });
  const all = table("table", columns.map(([title]) => make("button", title)), rows);
  [...all.tHead.rows[0].cells].forEach((header, column) => {
    header.className = columns[column][1].split(".").slice(1).join(" ");
    header.firstChild.onclick = () => sort(all, rows, header, column);
  });
  const numbers = [...view.results, "no wheel"].map((result) => [result, rows.filter((row) => row.dataset.result === result).length]);
  return Object.assign(make("section.packages", filter(rows, numbers), all), { id: "packages" });
}

function sort(all, rows, header, column) {
  const order = header.ariaSort === "ascending" ? "descending" : "ascending";
  all.querySelector("[aria-sort]")?.removeAttribute("aria-sort");
  header.ariaSort = order;
  const { compare } = new Intl.Collator("en", { numeric: true });
  const value = (row) => row.cells[column].dataset.value;
  all.tBodies[0].append(...rows.sort((a, b) => compare(value(a), value(b)) * (order === "ascending" ? 1 : -1)));
}

/** A field for text and a button for each result, which hide the other rows. */
function filter(rows, numbers) {
  const status = Object.assign(make("span.status"), { role: "status" });
  const label = "Filter by name or cause";
  const search = Object.assign(make("input"), { type: "search", placeholder: label, ariaLabel: label });
  const chips = [["all", rows.length], ...numbers].filter(([, number]) => number > 0).map(([result, number]) =>
    Object.assign(make("button", result, " ", make("span.count", number)), { value: result, ariaPressed: result === "all" }));
  const update = ({ currentTarget }) => {
    if (chips.includes(currentTarget)) {
      chips.forEach((chip) => { chip.ariaPressed = chip === currentTarget; });
    }
    const { value } = chips.find((chip) => chip.ariaPressed === "true");
    const words = search.value.toLowerCase().split(/\s+/);
    for (const row of rows) {
      const text = row.textContent.toLowerCase();
      row.hidden = (value !== "all" && value !== row.dataset.result) || !words.every((word) => text.includes(word));
    }
    status.textContent = `${rows.filter((row) => !row.hidden).length} of ${rows.length} shown`;
  };
  search.oninput = update;
  chips.forEach((chip) => { chip.onclick = update; });
  return make("div.controls", make("h3", "Packages"), status, search, chips);
}

function section(anchor) {
  const wheel = sections.get(anchor);
  const names = [...sections.keys()];
  const neighbour = (way, other) => other && link("a", other, make("span.way", way), sections.get(other).name);
  const here = names.indexOf(anchor);
  return Object.assign(make("section.package",
    make("nav", data.site ? page(data.site.project, `← ${wheel.name}`) : link("a.back", "overview", "← All packages"),
      neighbour("Previous: ", names[here - 1]), neighbour("Next: ", names[here + 1])),
    Object.assign(make("h2.title", wheel.name, " ", make("span.version", wheel.version)), { tabIndex: -1 }),
    view.section(wheel)), { id: anchor });
}

/* The page */

const title = view?.title || "Two files compared";
const front = Object.assign(make("section", view ? overview(data.wheels) : comparison()), { id: "overview" });
const main = make("main", front);
const brand = [make("b", "asaman"), " ", title];
const home = data.site ? page("/", brand) : link("a", "overview", brand);
const query = Object.assign(make("input"), { name: "q", type: "search", placeholder: "Find a project", ariaLabel: "Find a project" });
const aside = data.site
  ? make("nav", page("/", "Overview"), page("/queue", "Queue"), Object.assign(make("form", query), { action: "/search", role: "search" }))
  : make("p", data.program);
document.body.append(make("header.masthead", make("h1", home), aside), main);

let height = 0;

/** Shows the wheel that the address names, or all; going back leads to the same place. */
function route() {
  // The page of a site is of one wheel.
  const anchor = data.site ? sections.keys().next().value : location.hash.slice(1);
  const before = main.querySelector(".package");
  height = before ? height : scrollY;
  before?.remove();
  front.hidden = sections.has(anchor);
  if (front.hidden) {
    main.append(section(anchor));
    scrollTo(0, 0);
    main.querySelector(".title").focus({ preventScroll: true });
  } else if (before) {
    scrollTo(0, height);
    front.querySelector(`.name [href="#${before.id}"]`).focus({ preventScroll: true });
  }
  document.title = `${main.querySelector(front.hidden ? ".title" : ".headline").textContent} · ${title}`;
}

history.scrollRestoration = "manual";
addEventListener("hashchange", route);
route();
