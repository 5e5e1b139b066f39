// The entry point: connects the stream and the navigation to the parts of the page.

import * as clients from "./clients.js";
import * as demo from "./demo.js";
import * as details from "./details.js";
import * as events from "./events.js";
import * as keyValues from "./keyvalues.js";
import { short, t, translatePage } from "./language.js";
import * as matrix from "./matrix.js";
import * as nodes from "./nodes.js";
import * as picture from "./picture.js";
import * as problems from "./problems.js";
import * as stream from "./stream.js";
import * as switches from "./switches.js";
import * as topics from "./topics.js";
import * as traffic from "./traffic.js";
import * as verdict from "./verdict.js";
import * as views from "./views.js";
import { clock, find, say } from "./words.js";

let hello;
/// The latest round; undefined before the first.
let latest;
/// The state of the demo; undefined outside it.
let story;

/// What a view loads when it is opened. The server needs a first round to tell system topics from others.
const loaders = { topics: topics.load, clients: clients.load, "key-values": keyValues.load, events: events.load };

const showView = (view) => {
  matrix.show(view === "brokers");
  picture.draw();
  if (latest) loaders[view]?.();
};

const showBroker = (name, node) => {
  details.open(name, node);
  if (latest) details.refresh();
};

const showGroups = (groups) => {
  matrix.chooseGroups(groups);
  location.hash = "#brokers";
};

const showPicture = () => latest && picture.show(latest.nodes, matrix.brokers(), story);

const takeHello = (greeting) => {
  hello = greeting;
  // A cluster without a name has the default gossip label.
  say(find("cluster"), hello.cluster.toLowerCase() === "hearsay" ? "" : hello.cluster);
  say(find("server"), t("footer.server", { server: hello.server, time: short(hello.interval) }));
  switches.allow(hello.token);
  find("own").hidden = Boolean(hello.token);
};

const takeSwitches = (positions) => {
  switches.take(positions);
  story = positions.demo;
  demo.show(story);
  showPicture();
  nodes.show(latest?.nodes ?? []);
  matrix.draw();
};

const takeRound = (round) => {
  const isFirst = !latest;
  latest = round;
  document.body.classList.remove("lost");
  say(find("link"), t("link.live"));
  clock.set(round.t, round.wall);
  nodes.show(round.nodes);
  matrix.take(round, problems.take(round));
  matrix.summarize();
  showPicture();
  verdict.take(round, problems.translate);
  verdict.showKept(round.kept);
  verdict.showTopics(round.topicsInUse);
  events.take(round);
  topics.take(round);
  traffic.take(round);
  details.refresh();
  if (isFirst) loaders[views.shown()]?.();
};

const lose = (silence) => {
  clock.stop();
  document.body.classList.add("lost");
  verdict.lose();
  say(find("link"), t("link.lost", { time: short(silence) }));
};

translatePage();
find("topic-refresh").addEventListener("click", topics.reload);
find("client-refresh").addEventListener("click", clients.load);
find("key-refresh").addEventListener("click", keyValues.load);
matrix.begin((row, node) => showBroker(`${row.name}:${row.id}`, node), switches.isCut);
picture.begin({ broker: showBroker, groups: showGroups, node: nodes.reveal });
views.begin(showView, showBroker, topics.open);
stream.begin({ hello: takeHello, switches: takeSwitches, round: takeRound, lost: lose, tick: matrix.draw });
