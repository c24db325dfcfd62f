import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { streamsGroupHeartbeatApi, streamsGroupTopologyDescriptionUpdateApi } from '@ottla/protocol/messages'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { program } from '../../program/all-commands.ts'
import { captured } from '../../testing/run-ottla.ts'
import { runTool } from '../tool-list.ts'

let disk: DiskBroker
let client: Client

beforeAll(async () => {
  const settings = { 'group.streams.initial.rebalance.delay.ms': '0', 'group.streams.session.timeout.ms': '60000' }
  disk = await startDiskBroker({ settings })
  client = await connect({ bootstrapServers: disk.bootstrap })
})

afterAll(async () => {
  await client.close()
  await disk.stop()
})

function tool(line: string) {
  const [name = '', ...args] = line.split(' ')
  return captured(() => runTool([name, '--bootstrap-server', disk.bootstrap, ...args]))
}

const ottla = (line: string) =>
  captured(async () => void (await program().parseAsync([...line.split(' '), '-b', disk.bootstrap], { from: 'user' })))
const topicsOf = async (groupId: string) =>
  (await client.admin.topics.list())
    .map(({ name }) => name)
    .filter((name) => name.startsWith(groupId))
    .sort()

/**
 * Joins a streams group with two input topics of different sizes, the smaller of which is also a changelog. Returns a
 * function that leaves the group.
 */
async function start(groupId: string): Promise<() => Promise<unknown>> {
  const [wide, narrow, changelog] = [`${groupId}-wide`, `${groupId}-narrow`, `${groupId}-store-changelog`]
  for (const name of [wide, narrow, changelog])
    await client.admin.createTopic({ name, partitions: name === narrow ? 1 : 2 })
  await client.produce(wide, [{ value: 'v', partition: 1 }])
  await client.admin.groups.commit(groupId, [{ topic: wide, partition: 1, offset: 1 }])
  const subtopologies = [
    { subtopologyId: '0', sourceTopics: [wide, narrow], stateChangelogTopics: [{ name: narrow }, { name: changelog }] },
  ]
  const joined = await client.send(streamsGroupHeartbeatApi, {
    groupId,
    memberId: 'm',
    processId: 'p',
    rebalanceTimeoutMs: 60_000,
    topology: { subtopologies },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  })
  expect(joined.activeTasks).toMatchObject([{ partitions: [0, 1] }])
  return () => client.send(streamsGroupHeartbeatApi, { groupId, memberId: 'm', memberEpoch: -1 })
}

test('ottla groups shows the partitions and the tasks of a streams group', async () => {
  await start('shown')
  expect(JSON.parse((await ottla('groups describe shown -o json')).out)).toMatchObject([
    { topic: 'shown-narrow', partition: 0, consumerId: 'm', lag: null },
    { topic: 'shown-wide', partition: 0, consumerId: 'm', lag: null },
    { topic: 'shown-wide', partition: 1, consumerId: 'm', lag: 0 },
  ])
  expect((await ottla('groups describe shown --members')).out).toMatch(/shown +m +p +\S+ +ACTIVE: 0:\[0,1\];/)
})

test("prints a topology and the state of an empty group in the layout of Kafka 4.4's tool", async () => {
  const leave = await start('drawn')
  const source = { name: 'in', nodeType: 1, sourceTopics: ['t'], successors: ['out'] }
  const nodes = [source, { name: 'out', nodeType: 3, sinkTopic: 'u' }]
  const topologyDescription = {
    subtopologies: ['0', '1'].map((subtopologyId) => ({ subtopologyId, nodes })),
    globalStores: [{ source, processor: { name: 'out', nodeType: 2, stores: ['\x1b[2J'] } }],
  }
  await client.send(streamsGroupTopologyDescriptionUpdateApi, { groupId: 'drawn', memberId: 'm', topologyDescription })
  await leave()
  const read = '    Source: in (topics: [t])\n      --> out'
  expect((await tool('kafka-streams-groups --describe --group drawn --topology')).out).toBe(`Topologies:
   Sub-topology: 0
${read}
    Sink: out (topic: u)
      <-- in

   Sub-topology: 1
${read}
    Sink: out (topic: u)
      <-- in

   Sub-topology: 2 for global store (will not generate tasks)
${read}
    Processor: out (stores: [\\x1b[2J])
      --> none
      <-- in


`)
  expect((await tool('kafka-streams-groups --describe --group drawn --state')).out).toMatch(
    /^\nError: Streams group 'drawn' has no active members.\nGROUP/,
  )
})

test('no tool deletes or resets anything while the application is running', async () => {
  await start('live')
  const lines = [
    'kafka-streams-groups --delete --group live --delete-all-internal-topics',
    'kafka-streams-groups --reset-offsets --group live --all-input-topics --to-earliest --execute --delete-all-internal-topics',
    'kafka-streams-application-reset --application-id live',
    'kafka-streams-application-reset --application-id live --force',
  ]
  for (const line of lines) {
    const { out, err } = await tool(line)
    expect(out + err, line).toMatch(/error/i)
  }
  expect(await topicsOf('live')).toHaveLength(3)
  expect(await client.admin.groups.committed('live')).toMatchObject([{ offset: 1 }])
})

test('a reset deletes internal topics, and never an input topic', async () => {
  await (await start('done'))()
  const reset = 'kafka-streams-groups --reset-offsets --group done --input-topic done-wide:1 --to-earliest --execute'
  expect((await tool(`${reset} --delete-internal-topic done-narrow`)).out).toContain('Check done-narrow.')
  expect(await client.admin.groups.committed('done')).toMatchObject([{ offset: 1 }])
  await tool(`${reset} --delete-all-internal-topics`)
  expect(await client.admin.groups.committed('done')).toMatchObject([{ offset: 0 }])
  expect(await topicsOf('done')).toEqual(['done-narrow', 'done-wide'])
  const deleted = await tool('kafka-streams-groups --delete --group done --delete-all-internal-topics')
  expect(deleted).toMatchObject({ code: 0, out: expect.stringContaining("groups ('done') was successful") })
})
