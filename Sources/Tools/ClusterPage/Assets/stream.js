// The server's event stream: one connection for all tabs, and reconnecting when it is lost.
//
// A browser opens at most six connections to a server, for all tabs together. So the tab that was opened first keeps the stream and
// forwards it to the others. Each tab starts with its own stream, which delivers the full state; later rounds are the same for all.

const self_ = `${Date.now()} ${Math.random()}`;
const tabs = "BroadcastChannel" in window ? new BroadcastChannel(`hearsay ${location.pathname}`) : undefined;

let handlers;
let stream;
let interval = 1000;
/// When the last round came, and when the stream was last opened or delivered anything.
let roundAt = performance.now();
let receivedAt = roundAt;
let lastRound;
let isLost = false;

const receive = (name, data) => {
  receivedAt = performance.now();
  if (name === "hello") interval = data.interval;
  if (name === "round") {
    // The same round can arrive from another tab and from this tab's own stream.
    if (!data.whole && data.t <= lastRound) return;
    [lastRound, roundAt, isLost] = [data.t, receivedAt, false];
  }
  handlers[name](data);
};

const lose = () => {
  isLost = true;
  handlers.lost(performance.now() - roundAt);
};

const connect = () => {
  stream?.close();
  stream = new EventSource("page/stream");
  receivedAt = performance.now();
  for (const name of ["hello", "switches", "round"])
    stream.addEventListener(name, (event) => {
      const data = JSON.parse(event.data);
      receive(name, data);
      tabs?.postMessage({ from: self_, name, data });
    });
  stream.onerror = lose;
};

const receiveFromTab = ({ data: { from, name, data } }) => {
  if (name === "bye") return stream ? undefined : connect();
  // A tab needs the full state before it can follow another one.
  if (lastRound === undefined || (stream?.readyState === EventSource.OPEN && from > self_)) return;
  stream?.close();
  stream = undefined;
  receive(name, data);
};

/// The browser reconnects by itself, but not after a refusal, and it does not notice a silent server.
const check = () => {
  const silence = performance.now() - receivedAt;
  if (!stream && silence > 2 * interval + 1000) return connect();
  if (isLost || performance.now() - roundAt > 3 * interval + 3000) lose();
  if ((isLost && stream?.readyState === EventSource.CLOSED) || silence > 3 * interval + 10_000) connect();
  else if (!isLost) handlers.tick();
};

/// Connects. `hello`, `switches` and `round` get the server's events. Once a second, `tick` is called while the stream works, and
/// `lost` with the milliseconds since the last round while it does not.
export const begin = (callbacks) => {
  handlers = callbacks;
  if (tabs) tabs.onmessage = receiveFromTab;
  addEventListener("pagehide", () => { if (stream) tabs?.postMessage({ name: "bye" }); });
  setInterval(check, 1000);
  connect();
};
