// Checks answers against the OpenAPI document that the server has.

import assert from "node:assert/strict";
import SwaggerParser from "@apidevtools/swagger-parser";
import Ajv from "ajv";

// Each new one would compile the schema of schemas again.
const ajv = new Ajv();

/** An undocumented field is an error too. */
function closed(schema) {
  const close = (_, part) => (part?.properties && part.type ? { additionalProperties: false, ...part } : part);
  return JSON.parse(JSON.stringify(schema, close));
}

export class OpenApi {
  validators = new Map();

  constructor(document) {
    this.templates = Object.keys(document.paths);
    this.paths = document.paths;
  }

  static async of(url) {
    const response = await fetch(`${url}/api/openapi.json`);
    return new OpenApi(await SwaggerParser.validate(await response.json()));
  }

  /** Returns the template for a path such as `/api/keys/port`. Only a host cannot have a slash. */
  templateOf(path) {
    const pattern = (template) => template.replace("{host}", "[^/]+").replace(/{\w+}/g, ".+");
    return this.templates.find((template) => new RegExp(`^${pattern(template)}$`).test(path));
  }

  /** Returns the JSON of a response. */
  async check(template, response) {
    const { responses } = this.paths[template].get;
    const { schema } = (responses[response.status] ?? responses.default).content["application/json"];
    const validate = this.validators.getOrInsertComputed(schema, () => ajv.compile(closed(schema)));
    const answer = await response.json();
    assert.ok(validate(answer), `${response.url}: ${JSON.stringify(validate.errors)}`);
    return answer;
  }
}
