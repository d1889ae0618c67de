// A TCP relay on 127.0.0.1, which stands for a bad network.
const { once } = require("events");
const net = require("net");

// Returns the relay's port. It calls `inspect(bytes, client)` before it passes a client's bytes on
// to the server; that function may wait, or destroy the client's socket.
module.exports = async function relay(serverPort, inspect) {
  const listener = net.createServer(async client => {
    const server = net.connect(serverPort, "127.0.0.1").on("error", () => client.destroy());
    server.pipe(client);
    try {
      for await (const bytes of client) {
        await inspect(bytes, client);
        if (!client.destroyed) server.write(bytes);
      }
      server.end();
    } catch {
      server.destroy();
    }
  });
  await once(listener.listen(0, "127.0.0.1"), "listening");
  return listener.address().port;
};
