import { join } from 'node:path'
import { openableFeatures } from '@ottla/broker/format'
import { brokerDefinition, groupDefinition, topicDefinition } from '@ottla/broker-config'
import { settingsByOwner } from '@ottla/client'
import { apisByKey, type ErrorName, errorCodes } from '@ottla/protocol'
import { allCodecs } from '@ottla/protocol/testing'
import { findJava, kafkaStreamsTestJars, runProgram, ToolError, workspaceFolder } from '@ottla/rig'
import { streamsSettings } from '@ottla/streams'
import { Tally } from '../operating/recorded-lines.ts'

/** Settings of Java's libraries that Ottla's libraries reject, or take as code instead of text. */
const JAVA_ONLY = [
  /serde|exception\.handler|dsl\.store|\.(class|extractor|supplier|setter)$/,
  /^(application\.id|topology\.optimization|upgrade\.from|window\.size\.ms|transaction\.two\.phase\.commit\.enable)$/,
  /^(ensure\.explicit|cache\.max|allow\.os|buffered\.records|built\.in|log\.summary|state\.cleanup\.dir)\./,
]

const isClientSetting = (name: string) => settingsByOwner([[name, '']]).unknown.length === 0

/** Ottla's value for each kind of line that `ReleaseFacts.java` prints. */
const ownValues: Readonly<Record<string, (name: string) => number | boolean | undefined>> = {
  API: (name) => [...apisByKey.values()].find((api) => api.name === name)?.latestStable,
  error: (name) => errorCodes[name as ErrorName],
  record: (name) => allCodecs.find((codec) => codec.name === name)?.highestVersion,
  feature: (name) => openableFeatures.get(name)?.max,
  'broker setting': (name) => brokerDefinition.settings.has(name),
  'topic setting': (name) => topicDefinition.settings.has(name),
  'group setting': (name) => groupDefinition.settings.has(name),
  'client setting': isClientSetting,
  'Streams setting': (name) => name in streamsSettings || isClientSetting(name),
}

/** Lists the APIs, errors, records, feature levels and settings in which a Kafka 4 release differs from Ottla. */
export async function listReleaseDifferences(version: string): Promise<boolean> {
  const driver = join(workspaceFolder(), 'tools/conformance/drivers/ReleaseFacts.java')
  const args = ['-XX:TieredStopAtLevel=1', '-cp', join(await kafkaStreamsTestJars(version), '*'), driver]
  const { code, stdout, stderr } = await runProgram((await findJava()).java, args, { timeoutMs: 300_000 })
  if (code !== 0) throw new ToolError(`ReleaseFacts.java does not run with Kafka ${version}: ${stderr}`)
  const tally = new Tally()
  for (const line of new Set(String(stdout).match(/^.+\t.+\t.+$/gm))) {
    const [kind, name, theirs] = line.split('\t') as [string, string, string]
    const ours = ownValues[kind]!(name)
    const difference = typeof ours === 'number' ? `Kafka has ${theirs}, Ottla ${ours}` : 'missing'
    const isJavaOnly = /^(client|Streams)/.test(kind) && JAVA_ONLY.some((pattern) => pattern.test(name))
    tally.add(
      `${kind} ${name}`,
      String(ours) === theirs ? undefined : difference,
      isJavaOnly ? 'rejected, or an option in code' : undefined,
    )
  }
  return tally.finish()
}
