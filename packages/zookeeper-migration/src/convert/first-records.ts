import { brokerSettingOf, supportWarnings, topicDefinition } from '@ottla/broker-config'
import {
  bootstrapRecords,
  ConfigResourceType,
  chooseFeatures,
  type MetadataRecord,
  metadataRecord,
  recordVersions,
  releaseByName,
  UNASSIGNED_DIRECTORY,
} from '@ottla/metadata'
import { type Setting, UNREADABLE } from '@ottla/platform/config'
import type { Findings } from '../findings.ts'
import type { StoredCluster } from '../source/stored-cluster.ts'
import type { StoredTopic } from '../source/topics.ts'
import { isEncrypted } from './stored-passwords.ts'

/**
 * The feature levels after the migration are those of Kafka 3.9. Higher levels change the records of
 * `__consumer_offsets` and `__transaction_state` in ways that Kafka with ZooKeeper cannot read.
 */
export const FEATURES = chooseFeatures({ release: releaseByName('3.9'), features: new Map() }).levels

const NO_LEADER = -1

/**
 * Whether a dynamic broker setting moves to the broker's settings file instead of the metadata. Only the broker's own
 * secret decrypts its passwords, and a dynamic list of listeners would hide the new controller listener.
 */
export function movesToFile(name: string, text: string): boolean {
  return isEncrypted(text) || ['listeners', 'advertised.listeners', 'listener.security.protocol.map'].includes(name)
}

/** Converts a cluster to the first records of its metadata log. `topics` are the topics that remain. */
export function toFirstRecords(
  cluster: StoredCluster,
  topics: readonly StoredTopic[],
  findings: Findings,
): MetadataRecord[] {
  const { nextProducerId } = cluster
  return [
    ...bootstrapRecords(FEATURES),
    ...[...cluster.brokerSettings].flatMap(([id, settings]) => toBrokerSettings(id, settings, findings)),
    ...topics.flatMap((topic) => [...toTopicRecords(topic, findings), ...toTopicSettings(topic, findings)]),
    ...cluster.accessRecords,
    ...(nextProducerId > 0
      ? [metadataRecord('producerIds', 0, { brokerId: -1, brokerEpoch: -1, nextProducerId })]
      : []),
  ]
}

/**
 * No broker is registered yet, so each partition starts without a leader. The controller elects the first member of
 * the ISR that starts, with the next leader epoch, as Kafka does after a restart of all brokers.
 */
function toTopicRecords({ name, id: topicId, partitions }: StoredTopic, findings: Findings): MetadataRecord[] {
  const records = partitions.map(({ replicas, addingReplicas, removingReplicas, state }, partitionId) => {
    const subject = `partition ${name}-${partitionId}`
    const isr = (state?.isr ?? replicas).filter((id) => replicas.includes(id))
    if (isr.length === 0) findings.obstacle(subject, 'none of its replicas is in sync; elect a leader with Kafka first')
    if (addingReplicas.length + removingReplicas.length > 0) {
      findings.note(subject, `its reassignment to ${replicas.filter((id) => !removingReplicas.includes(id))} continues`)
    }
    return metadataRecord('partition', recordVersions.partition(FEATURES), {
      topicId,
      partitionId,
      replicas: [...replicas],
      isr,
      addingReplicas: [...addingReplicas],
      removingReplicas: [...removingReplicas],
      leader: NO_LEADER,
      leaderRecoveryState: state?.leaderRecoveryState ?? 0,
      leaderEpoch: state?.leaderEpoch ?? 0,
      partitionEpoch: state?.partitionEpoch ?? 0,
      directories: replicas.map(() => UNASSIGNED_DIRECTORY),
    })
  })
  return [metadataRecord('topic', 0, { name, topicId }), ...records]
}

export function toTopicSettings({ name: topic, settings }: StoredTopic, findings: Findings): MetadataRecord[] {
  const subject = `topic ${topic}`
  if (/^0\.(8|9|10)\b/.test(settings.get('message.format.version') ?? '')) {
    findings.note(subject, 'its records in the old message format stay readable; new ones are stored in format 2')
  }
  if (settings.get('remote.storage.enable')?.toLowerCase() === 'true') {
    findings.note(subject, 'it has records in remote storage; check the store with ottla tiered verify')
  }
  return keepUsable(subject, [...settings], (name) => topicDefinition.settings.get(name), findings).map(
    ([name, value]) =>
      metadataRecord('config', 0, { resourceType: ConfigResourceType.TOPIC, resourceName: topic, name, value }),
  )
}

export function toBrokerSettings(
  id: string,
  settings: ReadonlyMap<string, string>,
  findings: Findings,
): MetadataRecord[] {
  const subject = id === '' ? 'all brokers' : `broker ${id}`
  const dynamicSettingOf = (name: string) => {
    const setting = brokerSettingOf(name)?.setting
    return setting?.updateMode === 'read-only' ? undefined : setting
  }
  const staying = [...settings].filter(([name, text]) => !movesToFile(name, text))
  return keepUsable(subject, staying, dynamicSettingOf, findings).map(([name, value]) =>
    metadataRecord('config', 0, { resourceType: ConfigResourceType.BROKER, resourceName: id, name, value }),
  )
}

/** Returns the settings that Ottla can read, and reports the others. */
function keepUsable(
  subject: string,
  settings: readonly (readonly [string, string])[],
  settingOf: (name: string) => Setting | undefined,
  findings: Findings,
): (readonly [string, string])[] {
  const kept = settings.filter(([name, text]) => {
    const setting = settingOf(name)
    if (setting === undefined) findings.loss(subject, `Ottla has no dynamic setting ${name}`)
    else if (setting.refusal?.when(text)) findings.obstacle(subject, `${name}=${text}: ${setting.refusal.because}`)
    else if (setting.type.read(text) === UNREADABLE) findings.loss(subject, `${name} is not ${setting.type.expected}`)
    else return true
    return false
  })
  for (const [name, text] of kept) {
    const { type } = settingOf(name)!
    if ('value' in type.parse(text)) continue
    findings.note(subject, `${name} stays in force, but the next change of settings requires it to be ${type.expected}`)
  }
  for (const { message, settings: names } of supportWarnings(
    kept.map(([name]) => name),
    (name) => settingOf(name)?.support,
  )) {
    findings.note(subject, `${message}: ${names.join(', ')}`)
  }
  return kept
}
