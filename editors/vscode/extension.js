// Starts `strata lsp`. All features are the server's.

const fs = require("node:fs");
const vscode = require("vscode");
const { LanguageClient } = require("vscode-languageclient/node");

// By name, because VS Code knows Puppet and HCL only through other extensions.
const documentSelector = [
  {
    scheme: "file",
    pattern: "**/*.{pp,epp,erb,yaml,yml,eyaml,json,hcl,tf,tofu,tfvars}",
  },
];

/** @type {LanguageClient | undefined} */
let client;

/**
 * @param {vscode.ExtensionContext} context
 * @returns {string}
 */
function program(context) {
  const chosen = vscode.workspace.getConfiguration("strata").get("path", "");
  const own = context.asAbsolutePath(process.platform === "win32" ? "strata.exe" : "strata");
  return chosen || (fs.existsSync(own) ? own : "strata");
}

/**
 * @param {vscode.ExtensionContext} context
 * @returns {Promise<void>}
 */
async function restart(context) {
  const previous = client;
  const server = { command: program(context), args: ["lsp"] };
  // This comes before any `await`, so that two files that open together start one server.
  client = new LanguageClient("strata", "Strata", server, { documentSelector });
  if (previous?.isRunning()) {
    await previous.dispose();
  }
  await client.start();
}

/** @returns {Promise<void>} */
async function renderTemplate() {
  const template = vscode.window.activeTextEditor?.document.uri.toString();
  const host = await vscode.window.showInputBox({
    prompt: "The name of a host. Leave it empty to choose among those that use the template.",
  });
  if (host !== undefined) {
    await vscode.commands.executeCommand("strata.render", template, host || null);
  }
}

/**
 * Starts the server with the first file that it knows. No activation event fits a single file whose language is unknown.
 *
 * @param {vscode.ExtensionContext} context
 * @returns {Promise<void>}
 */
async function startIfNeeded(context) {
  if (
    !client &&
    vscode.workspace.textDocuments.some((it) => vscode.languages.match(documentSelector, it))
  ) {
    await restart(context);
  }
}

/**
 * @param {vscode.ExtensionContext} context
 * @returns {Promise<void>}
 */
async function activate(context) {
  context.subscriptions.push(
    vscode.commands.registerCommand("strata.renderTemplate", renderTemplate),
    vscode.commands.registerCommand("strata.restart", () => restart(context)),
    vscode.workspace.onDidOpenTextDocument(() => startIfNeeded(context)),
  );
  await startIfNeeded(context);
}

/** @returns {Promise<void>} */
async function deactivate() {
  if (client?.isRunning()) {
    await client.dispose();
  }
}

module.exports = { activate, deactivate };
