// Plots over time. All plots of a page share the window, the chosen period and the pointer.
import { here } from "./api.js";
import { clock, h, update } from "./dom.js";

/** The times under the pointer, and where its button went down. */
const pointer = { time: null, anchor: null };

const pointAt = ({ points, step }, time) => points.find((point) => point.time <= time && time < point.time + step);
const dragged = () => [Math.min(pointer.anchor, pointer.time), Math.max(pointer.anchor, pointer.time) + 1];

/** Choosing a period also moves the slider to its end. */
function choose({ points }, [from, to]) {
  location.hash = here({ period: `${from}-${to}`, at: points.findLast((point) => point.time < to)?.record });
}

function handlers(page, redraw) {
  const [start, end] = page.window;
  function follow(event) {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    pointer.time = Math.round(Math.min(end - 1, Math.max(start, start + ((event.clientX - left) / width) * (end - start))));
    redraw();
  }
  return {
    onpointermove: follow,
    onpointerdown(event) {
      if (event.button !== 0) return;
      event.currentTarget.setPointerCapture(event.pointerId);
      follow(event);
      pointer.anchor = pointer.time;
    },
    onpointerup() {
      if (pointer.anchor != null) choose(page, dragged());
      pointer.anchor = null;
    },
    onpointerleave() {
      pointer.time = pointer.anchor = null;
      redraw();
    },
  };
}

/** `series` are pairs of a name and a function that reads a point's loads. A line breaks where nothing was measured. */
function plot(page, period, { title, series, format, least }, redraw) {
  const { points, step, window: [start, end] } = page;
  const x = (time) => Math.min(100, Math.max(0, (100 * (time - start)) / (end - start))).toFixed(2);
  const band = ([from, to]) => `M${x(from)} 0H${x(to)}V100H${x(from)}Z`;
  const values = series.map(([, read]) => points.map((point) => read(point.loads)));
  const peaks = values.map((all) => all.reduce((peak, value) => (value == null ? peak : Math.max(peak, value)), null));
  const highest = Math.max(least, ...peaks);
  const top = [1, 2, 3, 5, 10].map((factor) => factor * 10 ** Math.floor(Math.log10(highest))).find((bound) => bound >= highest);
  const line = (all) => all.map((value, place) => {
    const isJoined = all[place - 1] != null && points[place].time - points[place - 1].time === step;
    return value == null ? "" : `${isJoined ? "L" : "M"}${x(points[place].time + step / 2)} ${(100 - (100 * value) / top).toFixed(1)}h0`;
  }).join("");
  const marks = (shape) => points.filter((point) => point.marks.length).map((point) => `M${x(point.time + step / 2)} 0${shape}`).join("");
  const legend = series.map(([name, read], place) => {
    const value = pointer.time == null ? peaks[place] : read(pointAt(page, pointer.time)?.loads ?? {});
    return h(`span.number.series${place}`, `${name} `, h("b", value == null ? "–" : format(value)));
  });
  return h("figure.card.stack",
    h("figcaption", h("h3", title), h("p.soft.legend", legend)),
    h("p.soft", format(top)),
    h("svg.plot", { viewBox: "0 0 100 100", preserveAspectRatio: "none", role: "img", "aria-label": title, ...handlers(page, redraw) },
      h("path.period", { d: pointer.anchor != null ? band(dragged()) : period && band(period) }),
      h("path.gaps", { d: points.filter((point) => point.missing.length).map((point) => band([point.time, point.time + step])).join("") }),
      h("path.grid", { d: "M0 0H100M0 50H100M0 100H100" }),
      h("path.marks", { d: marks("V100") }),
      h("path.pins", { d: marks("h0") }),
      values.map((all, place) => h(`path.series${place}`, { d: line(all) })).reverse(),
      h("path.pointer", { d: pointer.time != null && `M${x(pointer.time)} 0V100` })),
    h("p.row.spread.soft", [start, (start + end) / 2, end].map((time) => h("span", clock(time)))));
}

function readout(page) {
  if (pointer.time == null) {
    return "Legends show the peaks. Dotted lines are events; in red bands a node was not measured. Click or drag on a plot to choose a period.";
  }
  const point = pointAt(page, pointer.time);
  if (!point) return `${clock(pointer.time)} · Nothing was recorded.`;
  return [clock(point.time), point.missing.length > 0 && `Not measured: ${point.missing.join(", ")}`, ...point.marks].filter(Boolean).join(" · ");
}

/** Rows of plots. `period` is highlighted, if there is one. */
export function plots(page, period, rows) {
  const redraw = () => update(document.getElementById("plots"), content());
  const content = () => [rows.map((row) => h("div.plots", row.map((one) => plot(page, period, one, redraw)))), h("p.soft.readout", readout(page))];
  return h("div.stack", { id: "plots" }, content());
}
