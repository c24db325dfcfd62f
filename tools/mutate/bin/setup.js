/** Runs before each test file, in its process. Switches mutations on, and records which of them each test reaches. */
import { register } from 'node:module'
import { setImmediate } from 'node:timers/promises'
import { afterAll, afterEach, beforeEach, inject } from 'vitest'

const { modulesFile, applied, isSurvey } = inject('mutatedRun')
// These last as long as the process, which runs many files.
const { seen = new Set(), atImport = [], unhandled = [] } = globalThis.mutations ?? {}
if (globalThis.mutations === undefined) {
  register('./loader.js', import.meta.url, { data: modulesFile })
  // One listener is vitest's. A third belongs to a test that expects the rejection.
  process.on('unhandledRejection', (error) => process.listenerCount('unhandledRejection') > 2 || unhandled.push(error))
}

const isApplied = new Set(applied)
// Code that runs in `describe` or `beforeAll` can affect every later test.
const shared = new Set()
let reached = shared
let hasFailed = false

function isImporting() {
  const { stackTraceLimit, prepareStackTrace } = Error
  Object.assign(Error, { stackTraceLimit: 100, prepareStackTrace: (_, frames) => frames })
  const frames = new Error().stack
  Object.assign(Error, { stackTraceLimit, prepareStackTrace })
  return frames.some((frame) => !frame.isAsync() && frame.getTypeName() === 'ModuleJob')
}

function isOn(index) {
  if (!isSurvey) return isApplied.has(index)
  if (!seen.has(index) && isImporting()) atImport.push(index)
  seen.add(index)
  reached.add(index)
  return false
}

/** The code from `addSwitches` calls these functions. */
globalThis.mutations = {
  seen,
  atImport,
  unhandled,
  isOn,
  pass: (value) => value,
  hold: (index, held, value) => (Boolean(value) !== held && isOn(index) ? held : value),
}

/** Fails the current test. vitest would report an unhandled error for the whole file, which is costly to run again. */
async function throwUnhandled() {
  await setImmediate()
  if (unhandled.length > 0) throw new AggregateError(unhandled.splice(0), 'a promise was rejected without a handler')
}

beforeEach(({ task, skip, onTestFailed }) => {
  if (hasFailed) skip()
  onTestFailed(() => {
    hasFailed = true
  })
  if (!task.concurrent) reached = new Set()
  process.send({ mutatedStep: task.id })
})
afterEach(({ task }) => {
  Object.assign(task.meta, { reached: [...reached], shared: [...shared], atImport })
  reached = shared
  return throwUnhandled()
})
afterAll(() => {
  isApplied.clear()
  return throwUnhandled()
})
