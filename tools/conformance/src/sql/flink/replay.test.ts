// @module-tag conformance
import { join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { expect, test } from 'vitest'
import { replayFlink } from './replay.ts'

test("queries in Flink's dialect have the results that Apache Flink had", { timeout: 120_000 }, async () => {
  const outcomes = await replayFlink(join(workspaceFolder(), 'tools/conformance/recordings/flink'))
  expect(outcomes.filter(({ difference }) => difference !== undefined)).toEqual([])
  expect(outcomes.length).toBeGreaterThan(50)
})
