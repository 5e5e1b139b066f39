// The entry point: connects the stream and the navigation to the parts of the page.

import "./clients.js";
import * as demo from "./demo.js";
import * as details from "./details.js";
import "./events.js";
import { short, t, translatePage } from "./language.js";
import * as live from "./live.js";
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

/// Shows what the URL names. The dialog comes first, because nothing behind it can take the focus while it is open.
const follow = () => {
  details.follow();
  matrix.follow();
  picture.draw();
  topics.follow();
  live.follow();
};

const showBroker = (broker, node, address) => views.go({ ...views.behind(), broker, address, node });

const showGroups = (groups) => views.go({ shown: "brokers", groups: groups.map(({ name }) => encodeURIComponent(name)).join() });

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
  topics.take(round);
  traffic.take(round);
  live.take(round);
};

const lose = (silence) => {
  clock.stop();
  document.body.classList.add("lost");
  verdict.lose();
  live.lose();
  say(find("link"), t("link.lost", { time: short(silence) }));
};

const tick = () => {
  matrix.summarize();
  matrix.draw();
  live.tick();
};

translatePage();
matrix.begin((row, node) => showBroker(`${row.name}:${row.id}`, node, row.address), switches.isCut);
picture.begin({ broker: showBroker, groups: showGroups, node: nodes.reveal });
views.begin(follow);
stream.begin({ hello: takeHello, switches: takeSwitches, round: takeRound, lost: lose, tick });
