import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { type Client, connect } from '@ottla/client'
import { BrokerProcess, type BrokerProgram, ottla, ottlaFile, runProgram, ToolError } from '@ottla/rig'
import { type Expectation, readExpectation } from '../folder/expectation.ts'
import { recordFinding, valueFinding } from '../folder/finding.ts'
import { readLines } from '../operating/recorded-lines.ts'
import { viewPartition } from '../view/partition-view.ts'
import { compareAnswers, type Question } from './recorded-answers.ts'
import type { OnStep } from './recording.ts'

/**
 * Opens a copy of a broker that Kafka has tiered, with its own `server.properties`, and compares records and responses:
 * at first, after a clean restart and after a kill -9.
 */
export async function judgeRecordedBroker(directory: string, onStep: OnStep): Promise<void> {
  const expectation = readExpectation(join(directory, 'expected.jsonl'))
  const questions = readLines<Question>(join(directory, 'answers.jsonl'))
  const folder = mkdtempSync(join(tmpdir(), 'ottla-tiered-'))
  let broker: BrokerProcess | undefined
  try {
    const { code, stderr } = await runProgram('tar', ['xzf', join(directory, 'folder.tar.gz'), '-C', folder])
    if (code !== 0) throw new ToolError(`cannot unpack ${directory}/folder.tar.gz: ${stderr}`)
    broker = await BrokerProcess.launch(withOwnProperties(), { folder })
    for (const round of ['opened', 'stopped and opened again', 'killed and opened again']) {
      if (round !== 'opened') {
        await (round.startsWith('killed') ? broker.kill() : broker.stop())
        await broker.start()
      }
      const client = await connect({ bootstrapServers: broker.bootstrap, retryTimeoutMs: 30_000, logger: false })
      try {
        const group = basename(directory)
        onStep(group, `${round}: records`, await compareRecords(client, expectation))
        onStep(group, `${round}: ${questions.length} responses`, await compareAnswers(client, questions, expectation))
      } finally {
        await client.close()
      }
    }
  } finally {
    await broker?.dispose()
    rmSync(folder, { recursive: true, force: true })
  }
}

const CENTURY_MS = 100 * 365 * 86_400_000

/**
 * Runs the recorded properties file, with free ports. The roll time is overridden too: once the recording is older than
 * that, Ottla tiers its active segments, and the tiered offsets are no longer the recorded ones.
 */
function withOwnProperties(): BrokerProgram {
  return {
    ...ottla(),
    portCount: 2,
    command({ ports: [port, controllerPort] }) {
      const overrides = [
        `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
        `advertised.listeners=PLAINTEXT://127.0.0.1:${port}`,
        `controller.quorum.voters=1@127.0.0.1:${controllerPort}`,
        `log.roll.ms=${CENTURY_MS}`,
      ].flatMap((setting) => ['--override', setting])
      return { file: process.execPath, args: [ottlaFile(), 'broker', 'start', 'server.properties', ...overrides] }
    },
  }
}

async function compareRecords(client: Client, { partitions }: Expectation): Promise<string[]> {
  const problems: string[] = []
  for (const { topic, partition, isolation, start, end, records } of partitions) {
    const subject = `${topic}-${partition} ${isolation}`
    const view = await viewPartition(client, topic, partition, isolation)
    const findings = [
      valueFinding(subject, 'offsets', [start, end], [view.start, view.end]),
      recordFinding(subject, 'records', records, view.records),
    ]
    problems.push(...findings.flatMap(({ differences }) => differences.map((line) => `${subject}: ${line}`)))
  }
  return problems
}
