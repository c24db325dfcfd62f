import { type Catalog, type Source, SqlError, splitStatements } from '@ottla/sql'
import { MemoryCluster, StatementRunner, type TopicRecord } from '@ottla/sql/testing'
import { type CaseResult, type SqlCase, settingsOf } from './case.ts'
import { compareCatalog } from './compare-catalog.ts'
import { compareOutputs } from './compare-outputs.ts'
import { compareErrors, compareFailures } from './error-causes.ts'
import { RecordCodec } from './records/record-codec.ts'
import { listInitialTopics, registerSchemas } from './set-up-case.ts'
import { createCaseFunctions } from './user-functions.ts'

/** Runs a case without a broker. */
export async function runQueryCase(sqlCase: SqlCase): Promise<CaseResult> {
  const { error: expectedError } = sqlCase
  const cluster = new MemoryCluster()
  for (const topic of listInitialTopics(sqlCase)) await cluster.createTopic(topic)
  await registerSchemas(sqlCase, cluster.registry)
  const runner = new StatementRunner(cluster, {
    // By default, Ottla keeps a query running if one key's sum overflows.
    settings: { 'ksql.fail.on.sum.overflow': 'true', ...settingsOf(sqlCase) },
    functions: createCaseFunctions(),
    nowMs: Date.now(),
  })
  const written: TopicRecord[] = []
  const statements = splitStatements(sqlCase.statements.join('\n'))
  for (const source of statements) {
    try {
      const record = await runner.run(runner.parse(source), source.text)
      if (record !== undefined) written.push({ ...record, timestamp: record.timestamp ?? 0 })
    } catch (error) {
      if (!(error instanceof SqlError)) throw error
      const isExpected =
        expectedError !== undefined && expectedError.at !== 'processing' && source === statements.at(-1)
      return isExpected
        ? compareErrors(expectedError, error)
        : { outcome: 'differs', detail: `rejected: ${error.message}` }
    }
  }
  if (expectedError !== undefined && expectedError.at !== 'processing') return compareErrors(expectedError, undefined)
  const codec = new RecordCodec(cluster.registry, sqlCase.properties?.['use.exact.numeric.comparison'] !== false)
  const failure = await runQueries(sqlCase, runner, codec, written)
  if (expectedError !== undefined) return compareFailures(expectedError, failure)
  if (failure !== undefined) throw failure
  const { catalog, processingLog } = runner
  const difference = await compareOutputs(sqlCase, (topic) =>
    Promise.all(
      written
        .filter((record) => record.topic === topic)
        .map((record) => codec.decode(record, findSource(catalog, topic))),
    ),
  )
  const logged = processingLog.slice(0, 2).map(({ message }) => `\nlogged   ${message}`)
  if (difference !== undefined) return { ...difference, detail: difference.detail + logged.join('') }
  const detail = await compareCatalog(sqlCase, catalog, cluster.registry)
  return detail === undefined ? { outcome: 'agrees' } : { outcome: 'differs', detail }
}

/**
 * Runs the queries one after the other, as ksqlDB's runner does, and appends their results to `written`. Returns the
 * error that failed a query, if there is one.
 */
async function runQueries(
  { inputs = [] }: SqlCase,
  runner: StatementRunner,
  codec: RecordCodec,
  written: TopicRecord[],
): Promise<Error | undefined> {
  for (const query of runner.catalog.queries.values()) {
    const { topics, process, driver } = runner.start(query)
    const records: TopicRecord[] = []
    for (const input of inputs.filter(({ topic }) => topics.includes(topic))) {
      records.push(await codec.encode(input, findSource(runner.catalog, input.topic, query.sources)))
    }
    for (const topic of topics.filter((name) => !inputs.some((input) => input.topic === name))) {
      records.push(...written.filter((record) => record.topic === topic))
    }
    try {
      for (const record of records) written.push(...(await process(record)))
    } catch (error) {
      return error as Error
    } finally {
      driver.close()
    }
  }
  return undefined
}

/** Returns the stream or table whose formats apply to a topic. If several use the topic, one in `preferred` wins. */
export function findSource({ sources }: Catalog, topic: string, preferred: readonly string[] = []): Source {
  const candidates = [...sources.values()].filter((source) => source.topic === topic)
  const source = candidates.find(({ name }) => preferred.includes(name)) ?? candidates[0]
  if (source === undefined) throw new Error(`no stream or table uses the topic ${topic}`)
  return source
}
