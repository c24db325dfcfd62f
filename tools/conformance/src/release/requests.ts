import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { chooseFeatures, formatCluster, releaseByName } from '@ottla/broker/format'
import { type DiskBroker, listenerSettings } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { NodeDisk, NodeRandom } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import { initProducerIdApi } from '@ottla/protocol/messages'
import { differencesOf } from '../compare/difference.ts'
import { readLines, Tally } from '../operating/recorded-lines.ts'
import { addressOf, apisByKey, Caller, startSecured, WITH_AUTHORIZER } from '../security/secured-broker.ts'
import { configure } from './settings.ts'

interface Line {
  readonly case: string
  readonly connection: string
  readonly api: string
  readonly version: number
  readonly request: object
  readonly response: object
}

const CLUSTER_ID = 'gE9_NdKpRQWKdg3jcDqcUA'
const TOPIC_ID = 'VKscc6wySGOBZMxLPclDmQ'
/** Fields that describe the recorded machine, that `release` compares, or whose words are not part of the protocol. */
const UNCOMPARED = /^(errorMessage|statusDetail|apiKeys|finalizedFeaturesEpoch|port|clientId)$/
const UNORDERED = /^(results|supportedFeatures|finalizedFeatures)$/
const FAILING_PLUG_IN = /set-fails|get-fail/

/** Replays the requests that are new in Kafka 4.4, on brokers that are prepared like the recorded ones. */
export async function replayRequests(file: string): Promise<boolean> {
  const tally = new Tally()
  for (const isOld of [false, true]) {
    const lines = readLines<Line>(file).filter(({ connection }) => connection.includes('metadata.version 30') === isOld)
    const directory = mkdtempSync(join(tmpdir(), 'ottla-requests-'))
    const disk = await start(directory, isOld)
    try {
      await using client = await connect({ bootstrapServers: disk.bootstrap })
      const topicId = await prepare(client, isOld)
      for (const line of lines) {
        if (line.case === 'no Read on the topic') await allow(client, 'group', 'simple')
        const text = JSON.stringify(line)
          .replaceAll(TOPIC_ID, topicId)
          .replace('generationIdOrMemberEpoch', 'generationId')
        const known = FAILING_PLUG_IN.test(text) ? 'Ottla has no plug-in that could fail' : undefined
        tally.add(`${line.api} ${line.version}: ${line.case}`, await play(JSON.parse(text), disk), known)
      }
    } finally {
      await disk.stop()
      rmSync(directory, { recursive: true })
    }
  }
  return tally.finish()
}

async function start(directory: string, isOld: boolean): Promise<DiskBroker> {
  const { levels: features } = chooseFeatures({ release: releaseByName(isOld ? '4.3' : '4.4'), features: new Map() })
  const platform = { disk: new NodeDisk(), random: new NodeRandom(), nowMs: Date.now() }
  await formatCluster({
    ...platform,
    directories: [directory],
    nodeId: 1,
    clusterId: CLUSTER_ID,
    formatted: 'skip',
    features,
  })
  const settings = {
    ...listenerSettings({ MAIN: 'PLAINTEXT', SASL: 'SASL_PLAINTEXT' }),
    ...WITH_AUTHORIZER,
    'super.users': 'User:ANONYMOUS',
    'group.streams.initial.rebalance.delay.ms': '600000',
    'group.streams.topology.description.enable': String(!isOld),
  }
  return startSecured(settings, {}, directory)
}

/** Returns the id of the topic. */
async function prepare(client: Client, isOld: boolean): Promise<string> {
  const { topics, groups } = client.admin
  succeeded(await topics.create([{ name: 'orders', partitions: 2 }]))
  for (const name of isOld ? [] : ['app', 'app-v0', 'tags']) {
    const set = {
      'streams.initial.rebalance.delay.ms': '0',
      ...(name === 'tags' && { 'streams.rack.aware.assignment.tags': 'zone' }),
    }
    await configure(client, { type: 'group', name }, set)
  }
  await allow(client, 'transactional-id', 'tx')
  await groups.committed('simple')
  await client.retrying(async () => {
    const { connection } = await client.cluster.coordinator('transaction', 'tx')
    const { errorCode } = await connection.send(initProducerIdApi, {
      transactionalId: 'tx',
      transactionTimeoutMs: 600_000,
    })
    if (errorCode !== 0) throw KafkaError.fromCode(errorCode)
  })
  return (await client.topic('orders')).id!
}

async function allow(client: Client, resourceType: 'group' | 'transactional-id', resourceName: string): Promise<void> {
  succeeded(
    await client.admin.acls.create([
      { resourceType, resourceName, principal: 'User:ann', operation: 'all', permission: 'allow' },
    ]),
  )
}

async function play(
  { connection, api: name, version, request, response }: Line,
  disk: DiskBroker,
): Promise<string | undefined> {
  const api = [...apisByKey.values()].find((one) => one.name === name)!
  const user = /User:(\w+)/.exec(connection)?.[1]
  const listener = user || connection.includes('SASL') ? 'SASL' : 'MAIN'
  const caller = await Caller.open(addressOf(disk, connection.startsWith('controller') ? 'CONTROLLER' : listener), user)
  const seen = await caller.ask(api, request, version)
  caller.raw.close()
  const differences = differencesOf(comparable(api.response.create(response)), comparable(seen ?? 'closed'))
  return differences.length === 0 ? undefined : JSON.stringify(differences)
}

function comparable(response: unknown) {
  const value = JSON.parse(JSON.stringify(response), (name, field) => {
    if (UNCOMPARED.test(name)) return undefined
    return UNORDERED.test(name) ? field.map((one: object) => JSON.stringify(one)).sort() : field
  })
  return { kind: 'answer', value } as const
}
