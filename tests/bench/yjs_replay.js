// The baseline of editing_bench.cc: replays a trace in Yjs, and prints the median time and the size
// of the smaller of its two saved forms.
const Y = require('yjs');
const trace = JSON.parse(require('zlib').gunzipSync(require('fs').readFileSync(process.argv[2])));

// How many transactions of each agent a transaction includes.
for (const txn of trace.txns) {
  txn.agent ??= 0;
  txn.seen = [0, 1].map(i => Math.max(0, ...(txn.parents ?? []).map(p => trace.txns[p].seen[i])));
  if (txn.patches.length > 0) ++txn.seen[txn.agent];
}

function replay() {
  const sent = [[], []], received = [0, 0];
  const docs = [0, 1].map(agent => {
    const doc = new Y.Doc();
    doc.clientID = agent + 1;
    if (trace.numAgents > 1) doc.on('update', (update, remote) => remote || sent[agent].push(update));
    return doc;
  });
  for (const {agent, seen, patches} of trace.txns) {
    const doc = docs[agent], text = doc.getText();
    while (received[agent] < seen[1 - agent]) Y.applyUpdate(doc, sent[1 - agent][received[agent]++], true);
    doc.transact(() => {
      for (const [position, deleted, inserted] of patches) {
        if (deleted > 0) text.delete(position, deleted);
        if (inserted) text.insert(position, inserted);
      }
    });
  }
  return docs[trace.txns.at(-1).agent];
}

const times = [];
let doc;
for (let round = 0; round < 3; ++round) {
  const began = performance.now();
  doc = replay();
  times.push(performance.now() - began);
}
if (doc.getText().length !== trace.endContent.length) throw new Error('the replay went wrong');
const bytes = Math.min(Y.encodeStateAsUpdate(doc).length, Y.encodeStateAsUpdateV2(doc).length);
console.log(JSON.stringify({ms: times.sort((a, b) => a - b)[1], bytes}));
