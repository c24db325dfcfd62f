// @module-tag outside
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type DatabaseServer, type MongodbServer, startMongodb } from '@ottla/connect-databases/testing'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { replayMongodbScenario } from './debezium/mongodb.ts'
import { postgres } from './debezium/postgres.ts'
import { replayTask } from './debezium/replay-task.ts'

const directory = process.env.OTTLA_TEST_OUTSIDE ?? ''

function readRecording(file: string): [name: string, line: string][] {
  if (directory === '') return []
  const lines = readFileSync(join(directory, 'connect/debezium', file), 'utf8')
    .trim()
    .split('\n')
  return lines.map((line) => [JSON.parse(line).name, line])
}

describe.skipIf(directory === '')('a task for PostgreSQL (needs --outside DIR)', () => {
  let server: DatabaseServer
  beforeAll(async () => {
    server = await postgres.start()
  })
  afterAll(() => server.stop())

  test.for(readRecording('postgres-extras.jsonl'))("writes Debezium's bytes in the scenario %s", async ([, line]) => {
    expect(await replayTask(postgres, server, JSON.parse(line))).toMatchObject({ notes: [], differences: [] })
  })
})

describe.skipIf(directory === '')('a task for MongoDB (needs --outside DIR)', () => {
  let server: MongodbServer
  beforeAll(async () => {
    server = await startMongodb()
  })
  afterAll(() => server.stop())

  // Overflowing the oplog is slow, so only outside.test.ts replays those scenarios.
  const quick = readRecording('mongodb.jsonl').filter(([name]) => !name.startsWith('lost'))
  test.for(quick)("writes Debezium's bytes in the scenario %s", async ([, line]) => {
    expect(await replayMongodbScenario(server, line)).toMatchObject({ notes: [], differences: [] })
  })
})
