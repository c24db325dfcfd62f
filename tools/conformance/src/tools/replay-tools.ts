import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type BrokerProgram, ottla, ToolError } from '@ottla/rig'
import { Tally } from '../operating/recorded-lines.ts'
import { differenceOf } from './compare-output.ts'
import { isAcceptedFromKafka3, knownReason } from './known-differences.ts'
import { apacheKafkaNode, ottlaByKafkaNames } from './node-programs.ts'
import { runKafkaTool, storeRun } from './record-run.ts'
import { type RecordedRun, readRecording } from './recording.ts'
import { inOwnProcess, inThisProcess, type Printed } from './tool-runner.ts'
import { ToolStage } from './tool-stage.ts'

export interface ReplayOptions {
  readonly setup?: readonly string[]
  readonly kafka?: string
  readonly inProcess?: boolean
  readonly quick?: boolean
  readonly record?: string
}

const CHANGING =
  /^(--)?(create|alter|delete|add|remove|execute|cancel|renew|expire|election-type|(up|down)grade|disable|abort)$/

/**
 * Replays the recorded command lines with Ottla's tools, using a fresh broker for each setup. Returns whether there
 * were no unexpected differences.
 */
export async function replayTools(folder: string, options: ReplayOptions): Promise<boolean> {
  if (options.record !== undefined && options.kafka === undefined) throw new ToolError('--record needs --kafka')
  const { runs, setups } = readRecording(folder)
  await ottla().prepare({ folder, ports: [], settings: {} })
  const program: BrokerProgram =
    options.kafka === undefined ? ottlaByKafkaNames() : await apacheKafkaNode(options.kafka)
  const tally = new Tally()
  const skipped = new Map<string, number>()
  const skip = ({ tool }: RecordedRun) => skipped.set(tool, (skipped.get(tool) ?? 0) + 1)
  for (const [name, setup] of Object.entries(setups)) {
    const own = runs.filter((run) => run.setup === name && !(options.quick && dependsOnTime(run)))
    if (own.length === 0 || !(options.setup?.includes(name) ?? true)) continue
    // Plain Apache Kafka has no Jolokia agent.
    if (name === 'jmx' && options.kafka !== undefined) {
      own.forEach(skip)
      continue
    }
    const settings = name === 'jmx' ? [...setup.settings, 'metrics.listen=<jmx>'] : setup.settings
    const stage = new ToolStage(() => program)
    try {
      await stage.open({ ...setup, settings }, join(folder, 'files'))
      for (const run of own) {
        if (isAcceptedFromKafka3(run)) {
          skip(run)
          continue
        }
        const printed = await play(run, stage, options)
        if (isToRecord(run, options)) storeRun(folder, run, printed, stage.places)
        else if (printed.stderr.startsWith(`ottla: ${run.tool} is not available`)) skip(run)
        else
          tally.add(
            `${name}: ${run.tool}: ${run.name}`,
            differenceOf(run, printed, (text) => stage.fill(text)),
            knownReason(run),
          )
      }
    } finally {
      await stage.close()
    }
  }
  for (const [tool, count] of skipped) process.stdout.write(`not run: ${count} of ${tool}\n`)
  return tally.finish()
}

function isToRecord({ tool, name }: RecordedRun, { record }: ReplayOptions): boolean {
  return record !== undefined && new RegExp(record).test(`${tool}: ${name}`)
}

/** Whether a run retries until a client timeout of up to a minute expires, or prints statistics at intervals. */
function dependsOnTime({ name, args }: RecordedRun): boolean {
  return (
    name === 'read partition not there' ||
    args.some((word) => word.includes('<nobody>') || word === '--reporting-interval')
  )
}

async function play(run: RecordedRun, stage: ToolStage, options: ReplayOptions): Promise<Printed> {
  for (const step of run.before ?? []) await stage.take(step)
  // Do not start a server on the recording's ports, which another program may be using.
  const ports = run.tool === 'kafka-server-start' ? ['<bootstrap>', '<controller>'] : undefined
  const ownPorts = (text: string) =>
    ports ? text.replace(/127\.0\.0\.1:\d+(\d)/g, (_address, last) => ports[last % 2]!) : text
  for (const [name, text] of Object.entries(run.files ?? {}))
    writeFileSync(join(stage.folder, name), stage.fill(ownPorts(text)))
  // A tool without an address must not use the default one, on which another program may be listening.
  const hasAddress = run.args.some((word) => /^(--bootstrap-|-[bC]$)/.test(word))
  const env = {
    OTTLA_COMMAND_CONFIG: undefined,
    OTTLA_BOOTSTRAP_SERVER: hasAddress ? undefined : stage.fill('<nobody>'),
  }
  const lastIds = (word: string) => remembered.get(stage)?.get(word) ?? word
  const call = {
    ...run,
    args: [run.tool, ...run.args.map((word) => lastIds(stage.fill(word)))],
    cwd: stage.folder,
    env,
  }
  const needsProcess = run.signal !== undefined || /^connect-|^kafka-server-/.test(run.tool)
  const runOwnTool = options.inProcess && !needsProcess ? inThisProcess : inOwnProcess
  const printed = await (isToRecord(run, options) ? runKafkaTool(call, options.kafka!) : runOwnTool(call))
  remember(stage, printed.stdout)
  if (printed.code === 0 && run.args.some((word) => CHANGING.test(word))) await stage.settle()
  return printed
}

/** The most recently printed topic ID and HMAC, which replace `<topic-id>` and `<hmac>` in arguments. */
const remembered = new WeakMap<ToolStage, Map<string, string>>()

function remember(stage: ToolStage, stdout: string): void {
  const values = remembered.get(stage) ?? new Map<string, string>()
  remembered.set(stage, values)
  for (const [id] of stdout.matchAll(/(?<=TopicId: )\S+/g)) values.set('<topic-id>', id)
  if (stdout.includes('Created delegation token')) values.set('<hmac>', /\S{86}==/.exec(stdout)?.[0] ?? '')
}
