// POST /name/1/2 calls routes.name(1, 2), and answers with its result as JSON.
const http = require("http");

module.exports = routes => http.createServer(async (request, response) => {
  const [, name, ...words] = request.url.split("/");
  response.setHeader("content-type", "application/json");
  try {
    response.end(JSON.stringify({ value: await routes[name](...words.map(Number)) }));
  } catch (error) {
    console.error(request.url, "failed:", (error.cause || error).message);
    response.statusCode = 500;
    response.end("{}");
  }
}).listen(8000, process.env.IP || "127.0.0.1");

module.exports.log = error => console.error("error:", error.message);
