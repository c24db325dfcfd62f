/** Runs before each test file, in its process. Installs the changed code, and records which mutations each test reaches. */
import { register } from 'node:module'
import { afterEach, beforeEach, inject } from 'vitest'

register('./loader.js', import.meta.url, { data: inject('mutatedRun') })

// Code that runs at import or in `beforeAll` can affect every later test.
const shared = new Set()
let reached = shared
globalThis.reachMutation = (index, isTopLevel) => void (isTopLevel ? shared : reached).add(index)
beforeEach(({ task }) => {
  if (!task.concurrent) reached = new Set()
})
afterEach(({ task }) => {
  task.meta.reached = [...reached]
  task.meta.shared = [...shared]
  reached = shared
})
