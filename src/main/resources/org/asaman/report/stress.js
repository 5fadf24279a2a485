/* Verdicts */

const causes = (findings) => [...new Set(findings.map((finding) => finding.cause))];

const finding = ({ cause, variations, detail, members, hint, differences: all }) =>
  make("div.finding",
    make("h4", cause),
    make("p", `It depends on ${DEPENDS_ON[cause]}.`),
    facts(
      ["Shows with", variations.join() !== cause && enumeration(variations)],
      ["First place", code(detail)],
      ["Members", some(members, 6, "ul.members", (path) => make("li", path))],
      ["What helps", hint]),
    differences(all));

const VERDICTS = {
  title: "Reproducible wheels",
  are: ["is reproducible", "are reproducible"],
  results: ["reproducible", "different", "unbuildable"],
  result: (wheel) => wheel.verdict,
  counts() {
    const results = Object.fromEntries(totals(data.wheels));
    return { wheels: data.wheels.length, failing: data.wheels.length - results.reproducible, good: results.reproducible, results };
  },
  cards: () => ["different", "unbuildable"].flatMap((verdict) => data.wheels.filter((wheel) => wheel.verdict === verdict)).map((wheel) => () =>
    card(wheel, make("p", wheel.causes.length > 0 ? `It depends on ${enumeration(causes(wheel.causes))}.` : wheel.problem?.[0]))),
  columns: [
    ["Causes", "td.causes", (wheel) => tags(causes(wheel.causes))],
    ["Without protection", "td.naked", (wheel) =>
      wheel["naked-tried"] ? tags(causes(wheel.naked)) : make("span.none", "not tried")],
    ["Rebuilds", "td.number.tries", (wheel) => wheel.rebuilds.length],
  ],

  overview(wheels) {
    const different = wheels.filter((wheel) => wheel.verdict === "different").length;
    const tried = wheels.filter((wheel) => wheel["naked-tried"]);
    const naked = tried.filter((wheel) => wheel.naked.length > 0).length;
    const rebuilds = wheels.flatMap((wheel) => wheel.rebuilds);
    const changed = rebuilds.flatMap(({ variation }) => variation.split(", ")).map((each) => each.split("=")[0]);
    return [
      block(["What makes wheels differ", `Causes in ${count(different, "wheel")}.`],
        bars("ul.bars.other", wheels.flatMap((wheel) => causes(wheel.causes)), different)),
      block(["Without asaman's protection", `${naked} of ${count(tried.length, "wheel")} would depend on who builds them, where or when.`],
        bars("ul.bars.bare", tried.flatMap((wheel) => causes(wheel.naked)), tried.length)),
      block(["What was changed", `In ${count(rebuilds.length, "rebuild")}.`], changed.length > 0 && tags([...new Set(changed)])),
    ];
  },

  section({ rebuilds, naked, ...wheel }) {
    const same = rebuilds.filter((rebuild) => rebuild.sha256 === wheel.sha256).length;
    const result = ({ sha256 }) =>
      sha256 === "" ? badge("unbuildable", "no wheel") : sha256 === wheel.sha256 ? badge("reproducible", "same") : badge("different");
    return [
      make("p.summary", badge(wheel.verdict), " ",
        rebuilds.length > 0 ? `${same} of ${count(rebuilds.length, "rebuild")} gave the same bytes.` : RESULTS[wheel.verdict]?.[1]),
      block(["Wheel"], facts(["File", code(wheel.filename)], ["SHA-256", code(wheel.sha256)], ["Time", time(wheel)])),
      block(["What is wrong"], some(wheel.problem ?? [], 500, "div.lines", (text) => make("div", text))),
      block(["Causes"], wheel.causes.map(finding)),
      block(["Rebuilds"], table("table.rebuilds", ["Changed", "SHA-256", "Result"], rebuilds.map((rebuild) =>
        make("tr", make("td", rebuild.variation), make("td", code(rebuild.sha256.slice(0, 16))), make("td", result(rebuild)))))),
      block(["Without asaman's protection"], wheel["naked-tried"] && [
        make("p", naked.length > 0 ? `It would depend on ${enumeration(causes(naked))}.` : "It would be the same wheel."),
        make("div.bare", naked.map(finding))]),
      block(["Notes"], wheel.notes.map((note) => make("p", note))),
    ];
  },
};
