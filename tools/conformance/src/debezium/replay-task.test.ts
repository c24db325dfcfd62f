// @module-tag conformance
import { join } from 'node:path'
import { type DatabaseServer, findMariadb, findMysql, findPostgres } from '@ottla/connect-databases/testing'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { mariadb, mysql } from './mysql.ts'
import { postgres } from './postgres.ts'
import { readScenarios } from './replay.ts'
import { replayTask } from './replay-task.ts'

for (const [database, program, files] of [
  [postgres, findPostgres(), ['postgres', 'postgres-more']],
  [mariadb, findMariadb(), ['mariadb', 'mariadb-more']],
  [mysql, findMysql(), ['mysql']],
] as const) {
  describe.skipIf(program === undefined)(`a task for ${database.name}`, () => {
    const scenarios = files.flatMap((file) =>
      readScenarios(join(import.meta.dirname, `../../recordings/debezium/${file}.jsonl`)),
    )
    let server: DatabaseServer
    beforeAll(async () => {
      server = await database.start()
    })
    afterAll(() => server.stop())

    test.for(scenarios)("writes Debezium's bytes in the scenario $name", async (scenario) => {
      const { notes, differences } = await replayTask(database, server, scenario)
      expect([...notes, ...differences]).toEqual([])
    })
  })
}
