import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findJava, kafkaJars, runProgram, ToolError } from '@ottla/rig'
import { patternOf } from './compare-output.ts'
import type { RecordedRun } from './recording.ts'
import type { Call, Printed } from './tool-runner.ts'

const TOOLS = 'org.apache.kafka.tools'
const CLASSES: Readonly<Record<string, string>> = {
  'kafka-cluster': `${TOOLS}.ClusterTool`,
  'kafka-configs': `${TOOLS}.ConfigCommand`,
  'kafka-features': `${TOOLS}.FeatureCommand`,
  'kafka-metadata-quorum': `${TOOLS}.MetadataQuorumCommand`,
  'kafka-share-groups': `${TOOLS}.consumer.group.ShareGroupCommand`,
  'kafka-storage': 'kafka.tools.StorageTool',
  'kafka-streams-groups': `${TOOLS}.streams.StreamsGroupCommand`,
}

/** Runs a command line with Apache Kafka's own tool. */
export async function runKafkaTool({ args: [tool, ...args], cwd }: Call, version: string): Promise<Printed> {
  const mainClass = CLASSES[tool!]
  if (mainClass === undefined) throw new ToolError(`add the main class of ${tool} to record-run.ts`)
  const line = ['-XX:TieredStopAtLevel=1', '-cp', join(await kafkaJars(version), '*'), mainClass, ...args]
  const { code, stdout, stderr } = await runProgram((await findJava()).java, line, { cwd, timeoutMs: 180_000 })
  return { code: code ?? 1, stdout: String(stdout), stderr }
}

/** Replaces the output of a recorded run. Unchanged lines keep their placeholders; new ones get those of `places`. */
export function storeRun(
  folder: string,
  run: RecordedRun,
  printed: Printed,
  places: ReadonlyMap<string, string>,
): void {
  const masked = (text: string, before: string) =>
    [...places]
      .reduce((result, [placeholder, value]) => result.replaceAll(value, placeholder), text)
      .replace(/^(SLF4J|\S+Z .* ERROR ).*\n/gm, '')
      .replace(/^(\t(at |\.\.\. ).*\n)+/gm, '\t<stack>\n')
      .replace(
        /^.+$/gm,
        (line) => before.split('\n').find((old) => patternOf(old, old.includes('<')).test(line)) ?? line,
      )
  const output = {
    stdout: masked(printed.stdout, run.stdout),
    stderr: masked(printed.stderr, run.stderr),
    exit: printed.code,
  }
  const file = join(folder, 'tool-runs.jsonl')
  const text = readFileSync(file, 'utf8').replace(/[^\n]+/g, (line) => {
    const { tool, name, setup } = JSON.parse(line) as RecordedRun
    return tool === run.tool && name === run.name && setup === run.setup ? JSON.stringify({ ...run, ...output }) : line
  })
  writeFileSync(file, text)
}
