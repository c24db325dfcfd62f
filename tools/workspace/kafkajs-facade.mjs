/**
 * Builds the files that make the published `@ottla/kafkajs` load like KafkaJS. packages/kafkajs/README.md describes them.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { transform } from 'esbuild'

/** Tracers take a package's name from the last `node_modules` in a path. pnpm installs an alias under its real name. */
const PACKAGE = 'node_modules/kafkajs'

/**
 * The sandbox of jest 27 and older lacks some of Node's globals. They are read outside it, because Node.js 24 aborts if
 * a sandbox is the first to read a lazy one. Tests replace members of the exported object, and with
 * `__esModule`, TypeScript's `import *` returns that object instead of a copy.
 */
const COMMONJS_ENTRY = `"use strict";
for (const name of ["AbortController", "AbortSignal", "DOMException", "MessageChannel", "TextDecoder", "TextEncoder", "crypto", "fetch", "performance", "setImmediate", "structuredClone"]) {
  if (!(name in globalThis)) globalThis[name] = require("vm").runInThisContext("globalThis." + name);
}
module.exports = { ...require("@ottla/client/kafkajs"), Kafka: require("../${PACKAGE}/src/index.js") };
Object.defineProperty(module.exports, "__esModule", { value: true });
Object.defineProperty(module.exports, "default", { value: module.exports });
`

/** The client comes first, because `require` fails for an ES module that is still loading. */
const MODULE_ENTRY = `export * from "@ottla/client/kafkajs";
import kafkajs from "../cjs/index.js";
export const { Kafka } = kafkajs;
export default kafkajs;
`

/** Returns the path and text of each file. */
export async function buildFacade({ folder, facade, version }) {
  const dist = join(folder, 'dist')
  const sources = readdirSync(join(folder, facade), { recursive: true }).filter((name) => /(?<!\.test)\.ts$/.test(name))
  const traced = sources.map(async (name) => ({
    path: join(dist, PACKAGE, 'src', publishedName(name)),
    text: await toCommonJs(readFileSync(join(folder, facade, name), 'utf8')),
  }))
  return [
    ...(await Promise.all(traced)),
    { path: join(dist, PACKAGE, 'package.json'), text: `${JSON.stringify({ name: 'kafkajs', version })}\n` },
    { path: join(dist, 'cjs/index.js'), text: COMMONJS_ENTRY },
    { path: join(dist, 'esm/node.js'), text: MODULE_ENTRY },
  ]
}

/** Converts `message-producer.ts` to KafkaJS's `messageProducer.js`. */
function publishedName(path) {
  return path.replace(/-(\w)/g, (_, letter) => letter.toUpperCase()).replace(/\.ts$/, '.js')
}

/** Tracers expect `module.exports` to be the class or function itself. */
async function toCommonJs(source) {
  const footer = 'module.exports = module.exports.default;'
  const { code } = await transform(source, {
    loader: 'ts',
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    footer,
  })
  return code.replace(/(?<=require\(")\.[^"]+/g, publishedName)
}
