/* Texts */

const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);
const count = (number, what) => `${number} ${what}${number === 1 ? "" : "s"}`;
const enumeration = (words) => new Intl.ListFormat("en-GB").format(words);
const day = (moment) => moment?.split("T")[0];

function time({ seconds }) {
  const rest = String(Math.floor(seconds % 60)).padStart(2, "0");
  return seconds < 60 ? `${seconds.toFixed(1)} s` : `${Math.floor(seconds / 60)} min ${rest} s`;
}

/** A share in percent, which is 100 only if it is all. */
const percent = (part, whole) =>
  part === whole ? "100 %" : `${Math.min(99.9, Math.max(0.1, (100 * part) / whole)).toFixed(1)} %`;

/** Makes invisible characters visible, and cuts what nobody reads to its end. */
function readable(text, whole = false) {
  const begin = whole ? text : text.match(/^.{0,1000}/su)[0];
  const rest = text.length - begin.length;
  const seen = begin.replace(/(?! )[\p{C}\p{Z}\u034f\u115f\u1160\u17b4\u17b5\u2800\u3164\uffa0]/gu, (character) =>
    `\\u${character.codePointAt(0).toString(16).padStart(4, "0")}`);
  return rest === 0 ? seen : `${seen}… and ${count(rest, "more character")}`;
}

/* Elements */

/** A new element, such as `p.note`, with texts, elements and lists of them. What is undefined, false or empty is left out. */
function make(what, ...content) {
  const [tag, ...classes] = what.split(".");
  const element = document.createElement(tag);
  element.className = classes.join(" ");
  for (const part of content.flat(Infinity).filter((part) => part || part === 0)) {
    element.append(part instanceof Node ? part : readable(String(part)));
  }
  return element;
}

const page = (address, ...content) => Object.assign(make("a", content), { href: address });
const link = (what, anchor, ...content) => Object.assign(make(what, content), { href: `#${anchor}` });
const code = (text) => text && make("code", text);
const badge = (result, word = result) => make(`span.badge.${result}`, make("span.sign", RESULTS[result]?.[0]), " ", word);
const flag = (concern) => make("span.flag", "! ", concern);
const kind = (word) => make("span.kind", word);
const tags = (words) =>
  words.length > 0 ? make("ul.tags", words.map((word) => make("li", word))) : make("span.none", "–");

/** Names with their values. */
const facts = (...pairs) =>
  make("dl.facts", pairs.map(([name, value]) => value && make("div", make("dt", name), make("dd", value))));

/** A part with its title, and maybe a few words, in the margin. */
function block([title, words], ...content) {
  const isEmpty = !content.flat(Infinity).some(Boolean);
  return !isEmpty && make("div.block", make("div", make("h3", title), words && make("p", words)), make("div.content", content));
}

/** The first ones, and the others once they are asked for. */
function some(items, most, what, show) {
  const more = items.length > most && make("details", make("summary", `${items.length - most} more`));
  if (more) {
    more.addEventListener("toggle", () => more.append(make("div", some(items.slice(most), 500, what, show))), { once: true });
  }
  return items.length > 0 && [make(what, items.slice(0, most).map(show)), more];
}

/** A list that is only made when it is opened. */
function folded(label, items, show) {
  const details = make("details", make("summary", label));
  details.addEventListener("toggle", () => details.append(make("div", some(items, 500, "ul.members", show))), { once: true });
  return items.length > 0 && details;
}

const table = (what, titles, rows) =>
  rows.length > 0 && make(what, make("thead", make("tr", titles.map((title) => make("th", title)))), make("tbody", rows));

/** The things by name, the largest group first. */
const groups = (things, name) => [...Map.groupBy(things, name)].sort(([, a], [, b]) => b.length - a.length);

/** A bar with a part for each number, as wide as it is large. */
function strip(numbers) {
  const parts = numbers.filter(([, number]) => number > 0).map(([what, number]) => [make(`span.${what}`), number]);
  parts.forEach(([part, number]) => { part.style.flexGrow = number; });
  return make("div.strip", parts.map(([part]) => part));
}

const bar = (name, numbers, sum, note) =>
  make("li", make("span.label", name), strip(numbers), make("span.count", sum), note && make("span.note", note));

/** A bar for each thing: how many of the whole have it. */
const bars = (what, things, whole, note = () => "") =>
  things.length > 0 && make(what, groups(things, (thing) => thing).map(([thing, { length }]) =>
    bar(thing, [["value", length], ["track", whole - length]], length, note(thing))));

/* Differences */

function line(text) {
  const signs = { "-": "minus", "+": "plus" };
  return make(`div.${/^(@@|---|\+\+\+)/.test(text) ? "hunk" : signs[text[0]] ?? ""}`, text);
}

function place(difference) {
  const { lines, left = difference.hosted, right = difference.made } = difference;
  const sides = [["-", left], ["+", right]].filter(([, text]) => text);
  const areWithin = sides.every(([sign, text]) => lines.includes(sign + text));
  return [
    make("p.place", kind(difference.kind), " ", difference.place),
    !areWithin && make("div.lines", sides.map(([sign, text]) => line(`${sign} ${text}`))),
    some(lines, 60, "div.lines.detail", line),
  ];
}

const member = (path) => path || "the archive itself";

/** A box for each member, with its name unless that stands above. */
const differences = (all) =>
  some([...Map.groupBy(all, (difference) => difference.member)], 50, "div", ([path, here]) =>
    make("div.difference", path !== undefined && make("h5.member", member(path)), some(here, 50, "div", place)));

/** Numbered lines of a file. Long ones are not cut, as code may hide at their end. */
const listing = (lines) =>
  make("div.lines.source", lines.map((text) => make("div", new Text(readable(text.replaceAll("\t", "    "), true)))));

const excerpt = ({ lines, truncated }) =>
  make("div.difference",
    make("p.place", truncated ? "The start of the file" : "The whole file"),
    listing(lines),
    truncated && make("p.place", "A report holds up to 64 KiB of a file and 256 KiB of a wheel. Unzip the wheel to read the rest."));
