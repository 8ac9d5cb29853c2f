// node-redis with its default settings, which begin with HELLO 3. Arguments: the port, and what the cluster behind it offers.
const assert = require('assert');
const { createClient } = require('redis');

const connect = () => createClient({ url: `redis://127.0.0.1:${process.argv[2]}` }).connect();
const plain = (value) => JSON.parse(JSON.stringify(value));

const scenarios = {
  async strings(client) {
    assert.equal(await client.set('color', 'blue'), 'OK');
    assert.deepStrictEqual(await client.mGet(['color', 'none']), ['blue', null]);
    assert.equal(await client.incr('visits'), 1);
    assert.deepStrictEqual(Object.keys(await client.configGet('appendonly')), ['appendonly']);
  },
  async streams(client) {
    const id = await client.xAdd('orders', '*', { item: 'tea' });
    const read = await client.xRead({ key: 'orders', id: '0' });
    assert.deepStrictEqual(plain(read), [{ name: 'orders', messages: [{ id, message: { item: 'tea' } }] }]);
    assert.strictEqual(await client.xRead({ key: 'orders', id }), null);
  },
  async channels(client) {
    let deliver;
    const delivered = new Promise((resolve) => (deliver = resolve));
    await client.subscribe('news', deliver);
    await client.publish('news', 'hello');  // Version 2 allows no such command on a connection that has subscribed.
    assert.equal(await delivered, 'hello');
  },
};

(async () => {
  const client = await connect();
  assert.equal((await client.hello()).proto, 3);
  await scenarios[process.argv[3]](client);
  console.log('all done');
  process.exit(0);
})();
