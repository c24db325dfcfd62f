// @module-tag conformance
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { findMariadb, findPostgres } from '@ottla/connect-databases/testing'
import { runProgram, SHORT_RUN_NODE_FLAGS } from '@ottla/rig'
import { describe, expect, type TestContext, test } from 'vitest'
import { replayConnect } from './connect/replay.ts'
import { replayDebezium } from './debezium/replay.ts'
import { runBatches, runGolden } from './golden.ts'
import { findReplayTimeout, isOverloaded } from './overload.ts'

const recording = (path: string) => join(import.meta.dirname, '../recordings', path)

describe('recordings that need no server', () => {
  test.each([
    ['3.9.1', 2253],
    ['4.3.1', 2217],
  ])('decodes and encodes every message as Kafka %s does', async (version, count) => {
    const expected = { lines: count, decoded: count, encoded: count, failures: [] }
    expect(await runGolden(recording(`protocol/${version}`))).toEqual(expected)
  })

  test('decodes and encodes record batches as Kafka does', async () => {
    const expected = { lines: 65, decoded: 65, encoded: 65, failures: [] }
    expect(await runBatches(recording('protocol/record-batches.jsonl'))).toEqual(expected)
  })

  test('converts and transforms records as Kafka Connect does', async () => {
    const output: string[] = []
    expect(await replayConnect(recording('connect'), (line) => output.push(line)), output.join('\n')).toBe(true)
  })
})

const TOOL_GROUPS = 5
const toolSetups = Object.keys(JSON.parse(readFileSync(recording('tools/setups.json'), 'utf8')))
const toolCommands = Array.from({ length: TOOL_GROUPS }, (_, group) => {
  const setups = toolSetups.filter((_name, index) => index % TOOL_GROUPS === group)
  return `tools tools --in-process --quick --setup ${setups.join(' ')}`
})

// These replays mostly wait, so they run concurrently, each in its own process.
describe.concurrent('recordings of servers and tools', { timeout: 1_200_000 }, () => {
  const longCommands = [
    'acl-matrix security/acl-matrix.jsonl',
    'connect-worker connect',
    ...toolCommands.slice(1),
    'quotas security/quotas.jsonl --quick',
  ]
  const shortCommands = [
    toolCommands[0]!,
    'connect-rest connect/rest-shapes.jsonl',
    'acl-rules security/acl-rules.jsonl',
    ...['requests', 'settings', 'dead-letters'].map((name) => `${name} protocol/4.4.0/${name}.jsonl`),
    'sasl security/sasl.jsonl',
    'tls security/tls.jsonl',
    'metrics metrics/metrics-broker.jsonl',
  ]
  test.for(longCommands)('matches Kafka: conformance %s', { tags: 'long' }, expectToMatch)
  test.for(shortCommands)('matches Kafka: conformance %s', expectToMatch)

  async function expectToMatch(command: string, { annotate, expect }: TestContext): Promise<void> {
    const [name, path, ...flags] = command.split(' ')
    const args = [join(import.meta.dirname, '../bin/conformance.js'), name!, recording(path!), ...flags]
    const replay = () => runProgram(process.execPath, [...SHORT_RUN_NODE_FLAGS, ...args], { timeoutMs: 600_000 })
    let result = await replay()
    // Recorded command lines and logins contain timeouts of a second or two, which an overloaded machine can exceed.
    const timeout = result.code === 0 ? undefined : findReplayTimeout(String(result.stdout), result.stderr)
    if (timeout !== undefined && isOverloaded()) {
      await annotate(timeout, 'retry')
      result = await replay()
    }
    expect(result.code, `${result.stdout}${result.stderr}`).toBe(0)
  }

  test("the PostgreSQL CDC connector writes Debezium's bytes in every scenario", { tags: 'long' }, async ({
    expect,
    skip,
  }) => {
    skip(findPostgres() === undefined, 'PostgreSQL is not installed')
    const results = [...(await replayDebezium(recording('debezium'), { database: 'postgres', only: '' }))]
    const problems = results.flatMap(([name, { notes, differences }]) =>
      [...notes, ...differences].map((line) => `${name}: ${line}`),
    )
    expect(problems).toEqual([])
    expect(results.reduce((sum, [, { equalCount }]) => sum + equalCount, 0)).toBe(652)
  })

  test("the MySQL CDC connector writes Debezium's bytes on MariaDB", { tags: 'long' }, async ({ expect, skip }) => {
    skip(findMariadb() === undefined, 'MariaDB is not installed')
    const results = [...(await replayDebezium(recording('debezium'), { database: 'mariadb', only: 'my_' })).values()]
    expect(results.flatMap(({ notes, differences }) => [...notes, ...differences])).toEqual([])
    expect(results.reduce((sum, { equalCount }) => sum + equalCount, 0)).toBe(133)
  })
})
