import { splitList, withoutZooKeeper } from '@ottla/broker-config'
import { formatProperties } from '@ottla/platform'
import type { Findings } from '../findings.ts'
import { movesToFile } from './first-records.ts'
import { decryptPassword, isEncrypted } from './stored-passwords.ts'

export type Settings = ReadonlyMap<string, string>

/** The settings file of one Kafka broker. */
export interface BrokerFile {
  readonly path: string
  /** The settings as written. References to config providers are copied to the new file, never their values. */
  readonly written: Settings
  /** The settings with those references resolved. */
  readonly resolved: Settings
}

/** Static quotas, which Kafka 3.0 removed. */
const STATIC_QUOTAS = ['quota.producer.default', 'quota.consumer.default']

/** Converts a broker's settings, including the dynamic ones that it needs before it has any metadata. */
export function toNodeSettings(
  file: BrokerFile,
  nodeId: number,
  dynamic: Settings,
  findings: Findings,
): Map<string, string> {
  const subject = `broker ${nodeId}`
  const merged = new Map(file.written)
  const secrets = ['password.encoder.secret', 'password.encoder.old.secret'].flatMap(
    (name) => file.resolved.get(name)?.trim() || [],
  )
  for (const [name, text] of dynamic) {
    if (!movesToFile(name, text) && !/^(listener\.name|ssl|sasl)\./.test(name)) continue
    try {
      merged.set(name, isEncrypted(text) ? decryptPassword(text, secrets) : text)
      if (movesToFile(name, text)) findings.note(subject, `the dynamic setting ${name} moves to the new settings file`)
    } catch (error) {
      findings.loss(subject, `the dynamic setting ${name} cannot be decrypted: ${(error as Error).message}`)
    }
  }
  for (const name of STATIC_QUOTAS) {
    if (merged.delete(name))
      findings.loss(subject, `${name} no longer exists; set a default quota for client ids instead`)
  }
  const { settings, changes } = withoutZooKeeper(merged)
  if (changes.length > 0) findings.note(subject, changes.join('; '))
  settings.delete('broker.id')
  settings.set('node.id', String(nodeId))
  return settings
}

/** Returns the log directories that a broker's settings name, with Kafka's default. */
export function logDirsOf(settings: Settings): string[] {
  return splitList(settings.get('log.dirs') ?? settings.get('log.dir') ?? '/tmp/kafka-logs')
}

/** Formats a settings file. It leaves out the escapes that a value does not need, so that addresses stay readable. */
export function formatSettings(settings: Settings, comment: string): string {
  const lines = [...settings].map(([name, value]) => {
    const escaped = formatProperties([['', value]]).replace(/\\(.)/g, (pair, letter) =>
      ':=#!'.includes(letter) ? letter : pair,
    )
    return formatProperties([[name, '']]).slice(0, -2) + escaped
  })
  return `# ${comment}\n${lines.join('')}`
}
