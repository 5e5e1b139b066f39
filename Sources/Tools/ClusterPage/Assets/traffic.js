// The traffic charts of the overview: live rates from each round, and earlier ones from the nodes' history.

import { Chart } from "./charts.js";
import { t } from "./language.js";
import { ask, failureText } from "./requests.js";
import { clock, find, say } from "./words.js";

/// How often the history of a long time range is loaded again, in milliseconds.
const reloadInterval = 60_000;

const charts = ["lookups", "registrations"].map((name) => [name, new Chart(name, t(`traffic.${name}`))]);
const [span, status] = [find("span"), find("traffic-status")];
let loadedAt;

const loadHistory = async () => {
  loadedAt = performance.now();
  const seconds = Number(span.value);
  try {
    const { traffic } = await ask("history", { seconds });
    if (seconds !== Number(span.value)) return;
    charts.forEach(([, chart], column) => chart.remember(seconds * 1000, traffic.map(({ node, samples }) => ({
      name: node, points: samples.map((sample) => [clock.at(sample[0]), sample[column + 1] * 1000 / sample[3]]),
    }))));
    say(status, "");
  } catch (error) {
    say(status, failureText(error));
    // The next round tries again.
    loadedAt = undefined;
  }
};

span.addEventListener("change", loadHistory);

export const take = ({ t: time, nodes }) => {
  const names = nodes.map((node) => node.name);
  for (const [name, chart] of charts) chart.add(time, names, nodes.map((node) => node[name] === undefined ? undefined : node[name] / 1000));
  if (loadedAt === undefined || (span.value !== "300" && performance.now() - loadedAt > reloadInterval)) loadHistory();
};
