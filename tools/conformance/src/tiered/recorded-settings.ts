import { type Client, connect } from '@ottla/client'
import { alterConfigsApi, createTopicsApi, incrementalAlterConfigsApi } from '@ottla/protocol/messages'
import { BrokerProcess, ottla } from '@ottla/rig'
import { until } from '../cluster/broker-cluster.ts'
import { readLines } from '../operating/recorded-lines.ts'
import type { OnStep } from './recording.ts'

interface Change {
  readonly systemEnabled: boolean
  readonly api: string
  readonly before?: Readonly<Record<string, string>>
  readonly settings: Readonly<Record<string, string>>
  readonly errorCode: number
}

const METADATA_TOPIC = '__remote_log_metadata'
const [TOPIC, BROKER] = [2, 4]
const [SET, DELETE, APPEND] = [0, 1, 2]
const TIERING = {
  'remote.log.storage.url': 'store',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
}

/** Replays topic creations and setting changes, and compares the error codes. Ottla words its own messages. */
export async function replaySettings(file: string, onStep: OnStep): Promise<void> {
  for (const isOn of [false, true]) {
    const changes = readLines<Change>(file).filter(({ systemEnabled }) => systemEnabled === isOn)
    const broker = await BrokerProcess.launch(ottla(), { settings: isOn ? TIERING : {} })
    const client = await connect({ bootstrapServers: broker.bootstrap, logger: false })
    try {
      await until('the metadata topic exists', async () => {
        const exists = (await client.admin.topics.list()).some(({ name }) => name === METADATA_TOPIC)
        return exists === isOn ? [] : [METADATA_TOPIC]
      })
      const problems: string[] = []
      for (const [index, change] of changes.entries()) {
        const { errorCode, errorMessage } = await apply(client, change, `topic-${index}`)
        if (errorCode !== change.errorCode) problems.push(`${errorCode} ${errorMessage} for ${JSON.stringify(change)}`)
      }
      onStep('settings', `${changes.length} changes with tiered storage ${isOn ? 'on' : 'off'}`, problems)
    } finally {
      await client.close()
      await broker.dispose()
    }
  }
}

async function apply(client: Client, { api, before, settings }: Change, topic: string) {
  const listOf = (texts: Change['settings']) => Object.entries(texts).map(([name, value]) => ({ name, value }))
  const create = async (texts: Change['settings'], validateOnly: boolean) => {
    const topics = [{ name: topic, numPartitions: 1, replicationFactor: 1, configs: listOf(texts) }]
    return (await client.send(createTopicsApi, { topics, validateOnly, timeoutMs: 10_000 })).topics[0]!
  }
  if (api === 'CreateTopics') return create(settings, true)
  if (before !== undefined) await create(before, false)
  const resource = api.endsWith('of a broker')
    ? { resourceType: BROKER, resourceName: '' }
    : { resourceType: TOPIC, resourceName: api.endsWith(METADATA_TOPIC) ? METADATA_TOPIC : topic }
  if (api === 'AlterConfigs') {
    const resources = [{ ...resource, configs: listOf(settings) }]
    return (await client.send(alterConfigsApi, { resources, validateOnly: true })).responses[0]!
  }
  const configs = listOf(settings).map(({ name, value }) => {
    if (value === 'DELETE') return { name, value: null, configOperation: DELETE }
    return { name, value: value.replace(/^APPEND:/, ''), configOperation: value.startsWith('APPEND:') ? APPEND : SET }
  })
  const resources = [{ ...resource, configs }]
  return (await client.send(incrementalAlterConfigsApi, { resources, validateOnly: true })).responses[0]!
}
