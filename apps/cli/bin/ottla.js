#!/usr/bin/env node
// Loads the built CLI. The broker is a separate bundle, so that it starts without parsing the other commands. This file
// is CommonJS because Node takes 10 ms to load its first ES module.
const { existsSync } = require('node:fs')
const { basename } = require('node:path')
const { pathToFileURL } = require('node:url')

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`ottla needs Node.js 26 or later; this is ${process.versions.node} (${process.execPath}).`)
  process.exit(1)
}

// When started through a link named after one of Kafka's tools, the CLI runs that tool.
const name = basename(process.argv[1] ?? '', '.sh')
const args = [...(/^(kafka|connect)-/.test(name) ? [name] : []), ...process.argv.slice(2)]
const [command, action] = args
const isHelp = process.argv.includes('--help') || process.argv.includes('-h')
const isBroker = command === 'broker' && action === 'start' && !isHelp
const isQuick = ['topics', 'topic', 'groups', 'group', 'cluster', 'log-dirs', 'api-versions'].includes(command)
const bundleName = isBroker ? 'broker/script' : isQuick ? 'ottla/quick' : 'ottla'
const locate = (path) => new URL(path, pathToFileURL(__filename))
const bundle = locate(`../dist/${bundleName}.js`)

// In a clone, the first `npm start` builds only the broker. The first command that needs more builds the rest.
const needsOnlyBroker = isBroker && !args.some((argument) => argument.startsWith('--with'))
const workspace = locate('../../../tools/workspace/workspace.mjs')
const isPartlyBuilt = () => !existsSync(locate('../dist/ottla.js')) && existsSync(locate('../dist/broker/script.js'))
if (!needsOnlyBroker && isPartlyBuilt() && existsSync(workspace)) {
  void import(workspace.href).then(({ prepareProgram }) => prepareProgram()).then(runBundle)
} else {
  runBundle()
}

function runBundle() {
  if (!existsSync(bundle)) {
    console.error(
      existsSync(workspace)
        ? 'ottla is not built yet: run `npm start` or `pnpm build` in its folder first.'
        : 'ottla was installed without its build, because npm ran with ignore-scripts. Run `npm run release:pack @ottla/cli` in a clone, and install the tarball that it prints.',
    )
    process.exit(1)
  }

  if (isBroker || isQuick) {
    require('../dist/cached-script.cjs').runScript(bundle, args)
  } else {
    require('node:module').enableCompileCache()
    void import(bundle.href).then(({ main }) => main(args))
  }
}
