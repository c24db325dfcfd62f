import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ConnectError, sourceContext, sourceRecord } from '@ottla/connect'
import { mariadbCdc, mysqlCdc, postgresCdc } from '@ottla/connect-databases'
import type { DatabaseServer } from '@ottla/connect-databases/testing'
import type { ReplayedDatabase } from './database.ts'
import { createPipeline } from './pipeline.ts'
import { type Comparison, judge, MARKER_TABLE, type Scenario, type TextRecord } from './records.ts'
import { topicFilter } from './run-scenarios.ts'

/** An incremental snapshot continues after the last marker. Its records count as missing after this many polls. */
const LATE_POLLS_MAX = 200

/** Replays a scenario with the connector's task in this process, which is much faster than a broker and a worker. */
export async function replayTask(
  database: ReplayedDatabase,
  server: DatabaseServer,
  scenario: Scenario,
): Promise<Comparison> {
  const { config, steps } = scenario
  const opened = await database.open(scenario, server, '')
  const directory = mkdtempSync(join(tmpdir(), 'ottla-history-'))
  using _directory = { [Symbol.dispose]: () => rmSync(directory, { recursive: true }) }
  await using _opened = { [Symbol.asyncDispose]: async () => void (await opened.isReleased()) }
  const plugin = [postgresCdc, mysqlCdc, mariadbCdc].find(({ className }) => className === config['connector.class'])!
  const properties = {
    ...config,
    ...opened.settings,
    'database.hostname': '127.0.0.1',
    'database.port': String(server.port),
    'database.user': server.user,
    'database.password': server.password,
    ...(plugin !== postgresCdc && {
      'schema.history.internal': 'io.debezium.storage.file.history.FileSchemaHistory',
      'schema.history.internal.file.filename': join(directory, 'history'),
    }),
  }
  const isRecorded = topicFilter(scenario)
  const encode = createPipeline(config)
  const records: TextRecord[] = []
  const compare = (failure?: string) => judge({ scenario, records, failure }, database)
  const task = await plugin.startTask(properties, sourceContext({ properties }))
  let markerCount = 0
  const poll = async () => {
    for (const record of await task.poll()) {
      if (record.topic.endsWith(MARKER_TABLE)) markerCount += 1
      records.push(...encode(sourceRecord(record)).filter(({ topic }) => isRecorded(topic)))
    }
  }
  try {
    // The first poll fixes the snapshot's position. The recordings of Debezium 3 have no marker before their first group.
    do await poll()
    while (scenario.counts !== undefined && !(await opened.isCapturing()))
    for (const [index, statements] of (scenario.counts === undefined ? [[], ...steps] : steps).entries()) {
      await opened.run([...statements, `INSERT INTO ${MARKER_TABLE} VALUES (${opened.markerCount + index})`])
      while (markerCount <= opened.markerCount + index) await poll()
    }
    const isIncomplete = ({ differences }: Comparison) =>
      differences.length > 0 && differences.every((line) => line.endsWith('missing'))
    for (let left = LATE_POLLS_MAX; left > 0 && isIncomplete(compare()); left -= 1) await poll()
    return compare()
  } catch (error) {
    if (!(error instanceof ConnectError)) throw error
    return compare(`the connector fails: ${error.message}`)
  } finally {
    await task.stop?.()
  }
}
