// A node that answers echo.
const lines = require("readline").createInterface({ input: process.stdin });

lines.on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = body.type === "init" ? { type: "init_ok" } : { type: "echo_ok", echo: body.echo };
  reply.in_reply_to = body.msg_id;
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});
