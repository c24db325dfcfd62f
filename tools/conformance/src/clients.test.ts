// @module-tag conformance
import { ottla } from '@ottla/rig'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { clientColumns } from './clients.ts'
import { Conformance } from './conformance.ts'
import { isRetriedUnderLoad } from './overload.ts'
import { scenarios as allScenarios } from './scenarios/index.ts'

/**
 * Runs `pnpm conformance` as tests, without the Java clients. A client's run proceeds in the background, and
 * each test waits for its own result.
 */
const columns = clientColumns.filter(({ isJava }) => !isJava)
const scenarios = allScenarios.filter(({ needs }) => !needs.includes('console tools'))
const wholeRunMs = 120 * 60_000
const CLIENTS_IN_CI = ['confluent-kafka', 'ottla client']

describe.each(columns.map((column) => [column.name, column] as const))('%s', (client, column) => {
  const retries: { scenario: string; reason: string }[] = []
  const conformance = new Conformance({
    columns: [column],
    scenarios,
    broker: ottla(),
    parallel: 1,
    isRetried({ scenario, reason }, attempts) {
      const isRetried = isRetriedUnderLoad(reason, attempts)
      if (isRetried) retries.push({ scenario, reason })
      return isRetried
    },
  })
  let run: Promise<unknown>

  beforeAll(() => {
    run = conformance.run()
    // If the broker fails to start, all tests fail immediately and `afterAll` reports the cause.
    run.catch((error: unknown) => process.stderr.write(`no conformance run: ${error}\n`))
  })

  afterAll(() => run, wholeRunMs)

  const options = { timeout: wholeRunMs, tags: CLIENTS_IN_CI.includes(client) ? [] : ['long'] }
  test.for(scenarios.map(({ name }) => name))('%s', options, async (scenario, { annotate, skip }) => {
    const cell = await Promise.race([
      conformance.cell(scenario, client),
      run.then(() => conformance.cell(scenario, client)),
    ])
    for (const retry of retries) {
      if (retry.scenario === scenario) await annotate(retry.reason, 'retry')
    }
    skip(cell.verdict === 'not here', `${cell.isClientLimit ? 'a limit of the client: ' : ''}${cell.reason}`)
    expect(cell.verdict === 'fail' ? cell.reason : '').toBe('')
  })
})
