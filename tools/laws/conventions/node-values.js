// Answers each line "DIRECTORY tab ENVIRONMENT" with a line of JSON: the values that node-config loads, or why it refuses.
const readline = require("node:readline");
// `require("config")` loads one environment for each process. It uses this class to do so.
const { Load } = require("config/lib/util.js");

readline.createInterface({ input: process.stdin }).on("line", (line) => {
  const [configDir, environment] = line.split("\t");
  try {
    const values = new Load({ configDir, nodeEnv: [environment], hostName: "" }).scan();
    console.log(JSON.stringify({ values }));
  } catch (error) {
    console.log(JSON.stringify({ refusal: error.message }));
  }
});
