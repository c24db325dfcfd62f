#!/usr/bin/env node
// This file is CommonJS, because Node takes 10 ms to load its first ES module.
const { pathToFileURL } = require('node:url')
const { runScript } = require('../dist/cached-script.cjs')

runScript(new URL('../dist/broker/script.js', pathToFileURL(__filename)), process.argv.slice(2))
